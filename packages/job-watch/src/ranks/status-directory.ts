import { chmodSync, mkdirSync, opendirSync, readdirSync, statSync } from "node:fs";
import { dirname, join } from "node:path";
import { followLinks } from "@ringrift/probe-kit/internal";
import { statusFileName } from "./status-files.ts";

/**
 * Every user can create files, but only the agent can list them. Their names are random, so this also hides the
 * world-readable files of older ringrift.py copies, from the moment they are created.
 */
const dropBoxMode = 0o1733;
const listable = 0o044;
const systemDirectories = ["tmp", "var/tmp", "dev/shm", "run/lock"];

/** Creates the directory of the status files or makes an existing one private, and returns its path below `hostRoot`. */
export function openStatusDirectory(hostRoot: string, path: string, warn: (message: string) => void): string {
  const resolve = (name: string): string => followLinks(hostRoot, join(hostRoot, name));
  const directory = resolve(path);
  const isDedicated = (): boolean =>
    directory.endsWith("/ringrift/runs") ||
    (!systemDirectories.map(resolve).includes(directory) &&
      readdirSync(directory).every((name) => statusFileName.test(name)));
  try {
    const created = mkdirSync(directory, { recursive: true });
    // Overrides the agent's umask.
    for (
      let parent = dirname(directory);
      parent.length >= (created ?? directory).length;
      parent = dirname(parent)
    )
      chmodSync(parent, 0o755);
    const { uid, mode } = statSync(directory);
    // Docker and the kubelet create a missing mount source for root alone. Other write permissions were chosen.
    const isMountSource = uid === 0 && (mode & 0o7777) === 0o755;
    if (created !== undefined || (isMountSource && isDedicated())) chmodSync(directory, dropBoxMode);
    else if (isShared(mode) && isDedicated()) chmodSync(directory, mode & 0o7777 & ~listable);
  } catch {
    // Without the directory, ringrift.py does nothing.
  }
  const problem = problemOf(directory);
  if (problem !== null)
    warn(`${path}: ${problem}. Use a dedicated directory with mode 1733 that the agent's user owns.`);
  return directory;
}

function isShared(mode: number): boolean {
  return (mode & 0o022) !== 0 && (mode & listable) !== 0;
}

function problemOf(directory: string): string | null {
  try {
    opendirSync(directory).closeSync();
    return isShared(statSync(directory).mode)
      ? "other users can read the files of older ringrift.py copies"
      : null;
  } catch (error) {
    const isDenied = (error as NodeJS.ErrnoException).code === "EACCES";
    return isDenied ? "permission denied, so ringrift.py reports no progress" : null;
  }
}
