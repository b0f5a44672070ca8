import { execFileSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";

const root = mkdtempSync(join(tmpdir(), "ringrift-last-build-"));
afterAll(() => rmSync(root, { recursive: true }));

function write(file: string, text = "new"): void {
  mkdirSync(dirname(join(root, file)), { recursive: true });
  writeFileSync(join(root, file), text);
}

function joinsAgain(): boolean {
  const call = "(await import('./release/last-build.ts')).keepProgramsCurrent()";
  const command = `"${process.execPath}" --input-type=module --eval "${call}" 2>&1`;
  return execFileSync("sh", ["-c", command], { cwd: root, encoding: "utf8" }).includes("Building");
}

beforeAll(() => {
  write("package.json", '{ "type": "module" }');
  write("packages/a/src/a.ts");
  write(
    "release/build.ts",
    `import { cpSync } from "node:fs";
    import { recordBuild, stateOfSources } from "./last-build.ts";
    const before = stateOfSources();
    cpSync("package.json", "dist/ringrift.js");
    recordBuild(before);`,
  );
  cpSync(join(import.meta.dirname, "last-build.ts"), join(root, "release/last-build.ts"));
  expect(joinsAgain()).toBe(true);
});

it.each([
  ["a source is saved with the same length", () => write("packages/a/src/a.ts", "NEW")],
  ["a source is added", () => write("apps/b/src/page/b.css")],
  ["a source is removed", () => rmSync(join(root, "packages/a/src/a.ts"))],
  ["a page of the manual is saved", () => write("docs/checks/gpu.md")],
  ["the README is saved", () => write("README.md")],
  ["the changelog is saved", () => write("CHANGELOG.md")],
  ["the README of a package is saved", () => write("packages/a/README.md")],
  ["a file that the manual links to is saved", () => write("deploy/prometheus/rules.test.yml")],
  ["the Python client is saved", () => write("clients/python/ringrift.py")],
  ["the lockfile changes", () => write("pnpm-lock.yaml")],
  ["the programs are removed", () => rmSync(join(root, "dist"), { recursive: true })],
])("joins the programs again, once, after %s", (_, change) => {
  change();
  expect([joinsAgain(), joinsAgain()]).toEqual([true, false]);
});

it("leaves the programs alone after a change of tests and built libraries", () => {
  for (const file of ["src/a.test.ts", "dist/index.js", ".turbo/log"]) write(`packages/a/${file}`);
  expect(joinsAgain()).toBe(false);
});
