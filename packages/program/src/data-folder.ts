import { mkdir } from "node:fs/promises";
import { dirname } from "node:path";

/**
 * Makes a folder and those above it, for its owner alone; others may make them at the same time. Unlike a recursive `mkdir` it says
 * so when a file system is read-only, and it ends where none can be made, as below /proc.
 */
export async function makeDataFolder(path: string): Promise<void> {
  if (await isThere(path)) return;
  await makeDataFolder(dirname(path));
  if (!(await isThere(path))) throw new Error(`Failed to create a directory in ${dirname(path)}.`);
}

/** False when the folder above is missing. @throws when it cannot be made for another reason */
async function isThere(path: string): Promise<boolean> {
  try {
    await mkdir(path, { mode: 0o700 });
    return true;
  } catch (error) {
    const code = error instanceof Error && "code" in error ? error.code : null;
    if (code === "EEXIST") return true;
    if (code === "ENOENT") return false;
    throw error;
  }
}
