import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { type Hunt, sourceOf } from "./hunt-mutants.ts";
import { filesOf, mutants, mutate } from "./mutants.ts";

const script = fileURLToPath(new URL("./hunt-mutants.ts", import.meta.url));

test.each(mutants)("the core can still have this bug: $name", (mutant) => {
  for (const file of filesOf(mutant)) {
    const source = readFileSync(sourceOf(file), "utf8");
    expect(mutate(source, mutant, file)).not.toBe(source);
  }
});

// A system test hunts all of them, with `pnpm sim --mutants`.
test("a bug is explained with a trace, and a schedule that shows it can be repeated", () => {
  const names = ["two votes in one term", "a lease that one answer renews"];
  const hunts: Hunt[] = JSON.parse(
    execFileSync(process.execPath, [script, "60", ...names], { encoding: "utf8" }),
  );
  const [searched, scheduled] = hunts.map(({ caught }) => caught);
  expect(hunts.map(({ mutant }) => mutant)).toEqual(names);
  expect(searched?.explanation.split("\n").length).toBeGreaterThan(2);
  expect(searched?.explanation).toContain(searched?.invariant);
  const [, seed, nodes] = /^seed (\d+), (\d) voters$/.exec(scheduled?.by ?? "") ?? [];
  const lines = scheduled?.explanation.split("\n") ?? [];
  expect(lines[0]).toContain(`Seed ${seed} with ${nodes} voters breaks "${scheduled?.invariant}"`);
  expect(lines.at(-1)).toBe(`Repeat: pnpm sim --from ${seed} --seeds 1 --nodes ${nodes}`);
});
