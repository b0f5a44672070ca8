import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Fault } from "@ringrift/protocol";
import { catalogEntry } from "@ringrift/protocol/internal";

/** The uptime by which a host's ports, mounts and services must be up. */
export const bootSeconds = 300;

/** Whether a healthy host can show this fault because a component has not started yet. */
export function isStartupFault({ kind }: Fault): boolean {
  return catalogEntry(kind)?.expectedDuring === "boot";
}

/** Returns a test for the boot grace period. A host whose uptime is unreadable gets none. */
export function createBootCheck(procRoot: string): () => boolean {
  let isBooting = true;
  return () => {
    try {
      isBooting &&= Number.parseFloat(readFileSync(join(procRoot, "uptime"), "utf8")) < bootSeconds;
    } catch {
      isBooting = false;
    }
    return isBooting;
  };
}
