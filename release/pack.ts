import { execFileSync } from "node:child_process";
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { rewritePackedLinks } from "./packed-links.ts";

/** `node release/pack.ts [FOLDER]` builds the package `ringrift` and writes its tarball there, or to the root of this repository. */
const root = join(import.meta.dirname, "..");
const [destination = root] = process.argv.slice(2);
const folder = mkdtempSync(join(tmpdir(), "ringrift-package-"));
const run = (command: string, ...args: readonly string[]): void =>
  void execFileSync(command, args, { cwd: folder, stdio: "inherit" });

try {
  run(process.execPath, join(root, "release/build.ts"));
  // npm would ask people to allow the scripts, which are of use in this repository only.
  const {
    scripts: _,
    devEngines: __,
    ...manifest
  } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
  writeFileSync(join(folder, "package.json"), `${JSON.stringify(manifest, null, 2)}\n`);
  for (const name of [...manifest.files, "README.md", "LICENSE"])
    cpSync(join(root, name), join(folder, name), { recursive: true });
  rewritePackedLinks(folder, ".");
  run("npm", "pack", "--loglevel=error", "--pack-destination", destination);
} finally {
  rmSync(folder, { recursive: true, force: true });
}
