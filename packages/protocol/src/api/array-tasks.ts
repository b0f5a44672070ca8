// core: pure
import type { JobOwner } from "../messages/node-job.ts";

/** In display order. */
export const arrayOutcomes = [
  "failed",
  "stuck",
  "preempted",
  "canceled",
  "unknown",
  "running",
  "completed",
] as const;

export type ArrayOutcome = (typeof arrayOutcomes)[number];

/** The ID of the array that a task belongs to. */
export function arrayIdOf({ arrayId }: Pick<JobOwner, "arrayId">): string | undefined {
  return arrayId?.split("_")[0];
}

/** The ID that selects only this job. One task of an array shares its job ID with the array. */
export function singleJobId(job: Pick<JobOwner, "id" | "arrayId">): string {
  return (arrayIdOf(job) === job.id ? job.arrayId : undefined) ?? job.id;
}
