import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { packWheel } from "./python-wheel.ts";

const read = (path: string): string => readFileSync(join(import.meta.dirname, "..", path), "utf8");

it("the Python package has the product's version and license", () => {
  const { version } = JSON.parse(read("package.json"));
  expect(read("clients/python/pyproject.toml")).toContain(`\nversion = "${version}"\n`);
  expect(read("clients/python/LICENSE")).toBe(read("LICENSE"));
});

it.each([
  ["Python is missing", null, /install python3-pip/],
  ["pip is missing", "exit 1", /install python3-pip/],
  ["pip fails", '[ "$3" = --version ] || { echo no index >&2; exit 1; }', /^pip failed.*\nno index$/],
])("packWheel reports the cause when %s", (_, python, cause) => {
  const directory = mkdtempSync(join(tmpdir(), "ringrift-wheel-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  if (python !== null) writeFileSync(join(directory, "python3"), `#!/bin/sh\n${python}\n`, { mode: 0o755 });
  vi.stubEnv("PATH", directory);
  expect(packWheel(directory)).toMatch(cause);
});
