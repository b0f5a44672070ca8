// core: pure
import type { SchedulerEnd } from "@ringrift/protocol/internal";

export interface JobEnd {
  /** Null if it was neither a success nor a failure, as for a canceled job. */
  readonly failed: boolean | null;
  readonly reason: string;
  readonly scheduler: SchedulerEnd;
}

/**
 * Why a job whose ranks have exited has no final state:
 *
 * - `ending`: its epilog is running, or Slurm is not responding. Retry soon.
 * - `running`: its batch script continues.
 * - `hidden`: `PrivateData=jobs` hides it from this user.
 * - `requeued`: the job is back in the queue.
 * - `none`: there will be none, because the job was purged, or the scheduler cannot be queried.
 */
export type UnknownEnd = "ending" | "running" | "hidden" | "requeued" | "none";

export function jobEnd(scheduler: SchedulerEnd, reason: string): JobEnd {
  const { state } = scheduler;
  const isNeutral = state === "cancelled" || state === "preempted" || state === "other";
  return { failed: isNeutral ? null : state !== "completed", reason, scheduler };
}
