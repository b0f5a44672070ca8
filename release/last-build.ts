import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";

const root = join(import.meta.dirname, "..");
const record = join(root, "node_modules/.cache/last-build");
const manual = ["README.md", "CHANGELOG.md", "LICENSE", "docs", "deploy"];
const sources = [
  "release",
  "packages",
  "apps",
  "clients/python/ringrift.py",
  "package.json",
  "pnpm-lock.yaml",
  "tsconfig.base.json",
  ...manual,
];
const results = ["dist"];
/** Names that do not reach the programs. */
const noSource = /^(?:\..*|node_modules|dist|testdata)$|\.test\.(?!yml$)/;

/** Joins the programs in `dist/` anew where they are not those of today's sources. */
export function keepProgramsCurrent(): void {
  if (existsSync(record) && readFileSync(record, "utf8") === `${stateOfSources()} ${stateOf(results)}`)
    return;
  console.error("Building the programs.");
  // Scripts read what a command writes to standard output.
  execFileSync(process.execPath, [join(root, "release/build.ts")], { stdio: ["ignore", 2, 2] });
}

/** Changes with each source that is written, added or removed. */
export function stateOfSources(): string {
  return stateOf(sources);
}

/** @param sourcesBefore From before the build, so that a file that was saved meanwhile counts as a change. */
export function recordBuild(sourcesBefore: string): void {
  mkdirSync(dirname(record), { recursive: true });
  writeFileSync(record, `${sourcesBefore} ${stateOf(results)}`);
}

function stateOf(paths: readonly string[]): string {
  const hash = createHash("sha256");
  const add = (path: string): void => {
    const found = statSync(join(root, path), { throwIfNoEntry: false });
    if (found?.isDirectory() !== true) hash.update(`${path} ${found?.size} ${found?.mtimeMs}\n`);
    else for (const name of readdirSync(join(root, path))) if (!noSource.test(name)) add(join(path, name));
  };
  paths.forEach(add);
  return hash.digest("hex");
}
