import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";

const unfinished = ".unfinished";

/**
 * Makes a folder hold these texts, by file name, and no other file. Programs may start from it meanwhile: a file is replaced in one
 * step, and only where it differs. A text that begins with `#!` becomes a program.
 */
export function writeFolder(folder: string, files: ReadonlyMap<string, string>): void {
  for (const [name, text] of files) {
    const path = join(folder, name);
    if (existsSync(path) && readFileSync(path, "utf8") === text) continue;
    const draft = `${path}.${process.pid}${unfinished}`;
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(draft, text, { mode: text.startsWith("#!") ? 0o755 : 0o644 });
    renameSync(draft, path);
  }
  const wanted = new Set([...files.keys()].map((name) => join(folder, name)));
  for (const entry of readdirSync(folder, { recursive: true, withFileTypes: true })) {
    const path = join(entry.parentPath, entry.name);
    if (entry.isDirectory() || wanted.has(path) || path.endsWith(unfinished)) continue;
    rmSync(path, { force: true });
  }
}
