// core: pure

import type { Alert, JobOwner } from "@ringrift/protocol";
import type { RequeueCoverage, RequeueIntent, RequeueRecord, StateTone } from "@ringrift/protocol/internal";

/** Without the leading slash. Null for a job that is never restarted automatically. */
export function requeuePath({ kind, id }: JobOwner): string | null {
  return kind === "slurm" && /^\d+$/.test(id) ? `v1/jobs/${id}/requeue` : null;
}

/** Shown if that request fails. */
export const unknownCoverage: RequeueCoverage = {
  state: "unknown",
  text: "Unknown. The request failed. Check `squeue` before you restart the job.",
  advice: [],
};

export const coverageTones: Readonly<Record<RequeueCoverage["state"], StateTone>> = {
  covered: "ok",
  not_covered: "unknown",
  off: "unknown",
  unknown: "unknown",
};

/** Whether Slurm has accepted our requeue. */
export function isRequeued(record: RequeueRecord | null | undefined): boolean {
  return ["held", "stalled", "released", "abandoned"].includes(record?.state ?? "");
}

/** The automatic restart that began during a job's alert. */
export function restartOf(
  { subject, since }: Pick<Alert, "subject" | "since">,
  intents: readonly RequeueIntent[],
): RequeueIntent | undefined {
  return intents.findLast(({ job, at }) => subject === `job:${job.kind}:${job.id}` && at >= since);
}
