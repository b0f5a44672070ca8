import { linkSync, rmSync, writeFileSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { textOf } from "./changes.ts";
import { isRoot } from "./install-paths.ts";

/**
 * Waits until no other `up` or `down` of this user changes the host. One that was killed holds nobody up.
 *
 * @returns what lets the next one in; the end of this process does too
 */
export async function lockHost(): Promise<() => void> {
  const path = isRoot() ? "/run/ringrift-up.pid" : join(homedir(), ".ringrift-up.pid");
  const own = String(process.pid);
  for (let isTold = false; !take(path, own); await delay(200)) {
    const other = textOf(path);
    if (other === own || !textOf(`/proc/${other}/cmdline`)?.includes("ringrift")) {
      if (other !== null && textOf(path) === other) rmSync(path, { force: true });
      continue;
    }
    if (!isTold) console.error(`Waiting for process ${other} to release the installation lock.`);
    isTold = true;
  }
  const release = (): void => {
    if (textOf(path) === own) rmSync(path, { force: true });
  };
  process.once("exit", release);
  return release;
}

/** By a link, so that nobody sees the file without its number. */
function take(path: string, own: string): boolean {
  const draft = `${path}.${own}`;
  try {
    writeFileSync(draft, own, { flag: "wx" });
    linkSync(draft, path);
    return true;
  } catch (error) {
    // Where no such file can be made, the work is worth more than the order.
    return !(error instanceof Error && "code" in error && error.code === "EEXIST");
  } finally {
    rmSync(draft, { force: true });
  }
}
