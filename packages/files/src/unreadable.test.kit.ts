import { mkdtempSync, readlinkSync, renameSync, rmSync, symlinkSync, unlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, vi } from "vitest";

export function scratchDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), "ringrift-files-"));
  onTestFinished(() => rmSync(directory, { recursive: true, maxRetries: 3 }));
  return directory;
}

/**
 * Makes reads of a file or directory fail with ELOOP, even for root, and shortens the 2 s delay of `retryLoad`.
 *
 * @returns a function that undoes it, and throws if the path was replaced or moved in the meantime
 */
export function makeUnreadable(path: string): () => void {
  const original = setTimeout;
  const shortened = (callback: () => void, ms: number, ...rest: []) =>
    original(callback, ms === 2000 && new Error().stack?.includes("retryLoad") ? 5 : ms, ...rest);
  vi.stubGlobal("setTimeout", shortened);
  onTestFinished(() => void vi.stubGlobal("setTimeout", original));
  renameSync(path, `${path}.intact`);
  symlinkSync(path, path);
  return () => {
    expect(readlinkSync(path)).toBe(path);
    try {
      renameSync(`${path}.intact`, path);
    } catch {
      // A directory cannot replace a symlink atomically.
      unlinkSync(path);
      renameSync(`${path}.intact`, path);
    }
  };
}
