import { linkSync, rmSync, writeFileSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { textOf } from "./changes.ts";
import { isRoot } from "./install-paths.ts";

/**
 * Waits for any other `up` or `down` of this user to finish. The lock of a killed process is removed.
 *
 * @returns a function that releases the lock, which also happens on exit
 */
export async function lockHost(): Promise<() => void> {
  const path = isRoot() ? "/run/ringrift-up.pid" : join(homedir(), ".ringrift-up.pid");
  const pid = String(process.pid);
  for (let hasLogged = false; !acquire(path, pid); await delay(200)) {
    const holder = textOf(path);
    if (holder === pid || !textOf(`/proc/${holder}/cmdline`)?.includes("ringrift")) {
      if (holder !== null && textOf(path) === holder) rmSync(path, { force: true });
      continue;
    }
    if (!hasLogged) console.error(`Waiting for process ${holder} to release the installation lock.`);
    hasLogged = true;
  }
  const release = (): void => {
    if (textOf(path) === pid) rmSync(path, { force: true });
  };
  process.once("exit", release);
  return release;
}

/** Uses a hard link, so that the file never exists without its PID. */
function acquire(path: string, pid: string): boolean {
  const temporary = `${path}.${pid}`;
  try {
    writeFileSync(temporary, pid, { flag: "wx" });
    linkSync(temporary, path);
    return true;
  } catch (error) {
    // If the lock file cannot be created, proceed without locking.
    return !(error instanceof Error && "code" in error && error.code === "EEXIST");
  } finally {
    rmSync(temporary, { force: true });
  }
}
