import { execFileSync } from "node:child_process";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { shellWord } from "./shell-word.ts";

const unit = fc.constantFrom(..."q1 -=%'\"`\\$(){}[]*?~#!;&|\n\t\u001b\u202eé😀", "$(echo x)");
const values = (await fc.sample(fc.string({ unit }), { seed: 1, numRuns: 500 })).filter(
  (text) => !text.endsWith("\n"),
);

it.each(["sh", "bash"])("%s reads each quoted value as one unchanged argument", (shell) => {
  const output = execFileSync(shell, ["-c", `printf '%s\\0' ${values.map(shellWord).join(" ")}`]);
  expect(output.toString().split("\0").slice(0, -1)).toEqual(values);
});

it("a quoted value cannot end the command that advice puts between backticks", () => {
  for (const command of values.map((value) => `ringrift job ${shellWord(value)}`)) {
    expect(command).not.toMatch(/[\p{Cc}\p{Cf}]/u);
    expect(command).not.toContain("`");
  }
});

it("leaves ordinary names unquoted", () => {
  for (const name of ["gpu-07.example.org", "ml/trainer-0", "ws://a:8790/mesh"])
    expect(shellWord(name)).toBe(name);
});
