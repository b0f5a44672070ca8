// core: pure
import type { RunningJob } from "@ringrift/jobs";
import { isHung, stillSince } from "@ringrift/jobs/internal";

/** The shortest time without progress that is a hang. */
const stallSeconds = 60;

export interface HangVerdict extends Pick<RunningJob["judged"], "heldUpBy" | "evidence"> {
  readonly stalledRanks: number;
  /** When one of those ranks first resumed or exited. */
  readonly changedAt?: number;
}

/**
 * The diagnosis of a hang. Nodes report at different times, so while a job resumes or shuts down, the last ranks to
 * report look like the cause. The confirmed diagnosis therefore stands until they have had time to stall by themselves.
 */
export function hangVerdict(before: HangVerdict | null, job: RunningJob, now: number): HangVerdict | null {
  if (!isHung(job.judged)) return null;
  const stalledRanks = job.run.ranks.filter(
    (rank) => rank.process !== "ended" && (rank.progress === null || now - stillSince(rank) >= stallSeconds),
  ).length;
  const changedAt = before?.changedAt ?? now;
  if (before !== null && stalledRanks < before.stalledRanks && now - changedAt <= stallSeconds)
    return { ...before, changedAt };
  return { heldUpBy: job.judged.heldUpBy, evidence: job.judged.evidence, stalledRanks };
}
