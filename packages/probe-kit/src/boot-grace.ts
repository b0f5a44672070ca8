import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Fault, FaultKind } from "@ringrift/protocol";

/** The uptime by which a host's ports, mounts and services must be up. */
export const bootSeconds = 300;

const startupKinds: ReadonlySet<string> = new Set<FaultKind>([
  "port_down",
  "port_not_ready",
  "port_slow",
  "port_flapping",
  "drive_missing",
  "mount_missing",
  "network_mount_down",
  "service_down",
  "container_runtime_down",
  "process_missing",
  "clock_wrong",
  "clock_not_synchronized",
  "nvlink_down",
  "nvlink_fabric_error",
  "gpu_unlicensed",
]);

/** Whether a healthy host can show this fault because a component has not started yet. */
export function isStartupFault({ kind }: Fault): boolean {
  return startupKinds.has(kind);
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
