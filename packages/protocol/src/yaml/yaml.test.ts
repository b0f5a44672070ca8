import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as fc from "fast-check";
import { expect, it, onTestFinished } from "vitest";
import { z } from "zod";
import { parseYaml, readYamlText, withSchemaTypes } from "./index.ts";

function read(content: string | Buffer): string {
  const directory = mkdtempSync(join(tmpdir(), "yaml-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  writeFileSync(join(directory, "file"), content);
  return readYamlText(join(directory, "file"));
}

it("limits files to 1 MiB, including those without a size", () => {
  expect(read("#".repeat(2 ** 20))).toHaveLength(2 ** 20);
  expect(() => read("#".repeat(2 ** 20 + 1))).toThrow("larger than 1 MiB");
  expect(() => readYamlText("/dev/zero")).toThrow("larger than 1 MiB");
});

it.each(["utf8", "utf16le"] as const)("reads %s with a byte order mark and any line ending", (encoding) => {
  expect(read(Buffer.from("\ufeffa: é\r\nb: 2\r", encoding))).toBe("a: é\nb: 2\n");
});

it("keeps numeric-looking keys, values and list items as written", async () => {
  await fc.assert(
    fc.property(fc.stringMatching(/^[+-]?(0x|0o|0)?\d{1,20}(\.\d0)?(e\d)?$/), (text) => {
      expect(parseYaml(`${text}: ${text}\nlist: [${text}]`).data).toEqual({ [text]: text, list: [text] });
    }),
    { seed: 1 },
  );
});

it.each([
  ["unique", 2, "a: 1\n'a': 2"],
  ["no-break space", 2, "a:\n\u00a0\u00a0b: 1"],
  ["refers to itself", 1, "a: &x [*x]"],
  ["too many entries", 1, `[${"a,".repeat(80_000)}]`],
  ["more than 2000 aliases", 2, `a: &x 1\nb: [${"*x,".repeat(2001)}]`],
  ["more than 5000 keys", 1, Array.from({ length: 5001 }, (_, key) => `${key}: a`).join("\n")],
])("reports %s at line %d", (message, line, text) => {
  expect(parseYaml(text)).toMatchObject({
    data: null,
    errors: [{ line, message: expect.stringContaining(message) }],
  });
});

it("reads choices in any letter case, and leaves other text alone", () => {
  const schema = z.object({
    signal: z.enum(["SIGTERM"]),
    modes: z.array(z.enum(["on-failure"])),
    name: z.string(),
  });
  const { data } = parseYaml("{ signal: sigterm, modes: [On-Failure, Never], name: Train }");
  expect(withSchemaTypes(data, schema)).toEqual({
    signal: "SIGTERM",
    modes: ["on-failure", "Never"],
    name: "Train",
  });
});

it("converts only the fields whose schema requires it", () => {
  const schema = z.object({
    args: z.array(z.string()),
    codes: z.array(z.int()),
    on: z.boolean(),
    waitSeconds: z.number(),
    count: z.int(),
  });
  const { data } = parseYaml("{ args: &a [07], codes: *a, on: True, waitSeconds: 1h30m, count: 5m }");
  expect(withSchemaTypes(data, schema)).toEqual({
    args: ["07"],
    codes: [7],
    on: true,
    waitSeconds: 5400,
    count: "5m",
  });
});
