// core: pure
import type { Fault, FaultKind } from "@ringrift/protocol";
import type { JobOutcome, LinkedFault } from "@ringrift/protocol/internal";

/** A check may find a fault this long before or after the exit that it caused. */
export const faultWindowSeconds = 60;

/** The kernel logs an error this soon after the exit that it caused. */
export const kernelDelaySeconds = 10;

/**
 * How a fault can bear on a job:
 *
 * - `hardware` kills the jobs that use the component.
 * - `network` and `storage` kill a job only if it uses the port or mount, which its output must show.
 * - `application` is a GPU error that the job's own code raised.
 * - `related` is listed as evidence, but never decides a verdict.
 */
type FaultRole = "hardware" | "network" | "storage" | "oom" | "application" | "related";

const roles: ReadonlyMap<string, FaultRole> = new Map<FaultKind, FaultRole>([
  ["gpu_lost", "hardware"],
  ["gpu_needs_reset", "hardware"],
  ["gpu_broken", "hardware"],
  ["gpu_memory_errors", "hardware"],
  ["gpu_driver_failed", "hardware"],
  ["gpu_driver_hung", "hardware"],
  ["nvlink_fabric_error", "hardware"],
  ["kernel_fault", "hardware"],
  ["hardware_error", "hardware"],
  ["port_down", "network"],
  ["port_flapping", "network"],
  ["port_hung", "network"],
  ["network_mount_down", "storage"],
  ["disk_hung", "storage"],
  ["drive_missing", "storage"],
  ["disk_full", "storage"],
  ["inodes_low", "storage"],
  ["filesystem_read_only", "storage"],
  ["filesystem_damaged", "storage"],
  ["volume_disconnected", "storage"],
  ["out_of_memory", "oom"],
  ["gpu_program_error", "application"],
  ["gpu_error", "related"],
  ["gpu_overheating", "related"],
  ["gpu_repair_pending", "related"],
  ["nvlink_down", "related"],
  ["nvlink_errors", "related"],
  ["kernel_crashed", "related"],
]);

/** Null for a fault that does not end jobs. */
export function faultRole({ kind, severity }: Pick<Fault, "kind" | "severity">): FaultRole | null {
  const role = roles.get(kind) ?? null;
  return role === "hardware" && severity !== "critical" ? "related" : role;
}

/** Whether the fault began shortly before the first rank exited, or since. */
export function isFresh({ at }: LinkedFault, { firstExitAt }: Pick<JobOutcome, "firstExitAt">): boolean {
  return at >= firstExitAt - faultWindowSeconds;
}

/** Whether no process survives this fault: its own GPU failed, or the kernel killed it. */
export function isFatal(fault: LinkedFault, outcome: Pick<JobOutcome, "firstExitAt">): boolean {
  if (fault.link === "node") return false;
  if (faultRole(fault) === "oom") return fault.link === "pid";
  // A job can run for days on a GPU that needs a reset, but only hang on one that is lost.
  return faultRole(fault) === "hardware" && (isFresh(fault, outcome) || fault.kind === "gpu_lost");
}
