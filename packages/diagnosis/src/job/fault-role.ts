// core: pure
import type { Fault } from "@ringrift/protocol";
import { catalogEntry, type JobEffect, type JobOutcome, type LinkedFault } from "@ringrift/protocol/internal";

/** A check may find a fault this long before or after the exit that it caused. */
export const faultWindowSeconds = 60;

/** A step or an exit can be observed this much later or earlier than a fault that coincided with it. */
export const faultLagSeconds = 15;

/** The kernel logs an error this soon after the exit that it caused. */
export const kernelDelaySeconds = 10;

/** Null for a fault that does not end jobs. */
export function faultRole({
  kind,
  severity,
}: Pick<Fault, "kind" | "severity">): Exclude<JobEffect, "none"> | null {
  const role = catalogEntry(kind)?.jobEffect ?? "none";
  if (role === "none") return null;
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
