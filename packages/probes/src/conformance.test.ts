import { globSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { capturePath, useThirdPartyCaptures } from "@ringrift/probe-kit/test-kit";
import { describe, expect, it } from "vitest";

// Runs every test file that reads a capture again, with third-party captures in place of the synthetic ones.
const root = join(import.meta.dirname, "../../..");
const directory = process.env.CONFORMANCE_DATA ?? "";

if (directory === "") {
  it("third-party captures", ({ skip }) => skip("CONFORMANCE_DATA is not set"));
} else {
  useThirdPartyCaptures(resolve(root, directory));
  const files = globSync("{apps,packages}/*/src/**/*.test.ts", { cwd: root })
    .filter((file) => join(root, file) !== import.meta.filename)
    .filter((file) => /\b(?:capturePath|readCapture)\b/.test(readFileSync(join(root, file), "utf8")));

  it("finds test files and gives them the third-party captures", () => {
    expect(files).not.toEqual([]);
    expect(capturePath("xml/v12-mig.xml")).toContain(resolve(root, directory));
  });
  for (const file of files.sort()) describe(file, () => import(join(root, file)));
}
