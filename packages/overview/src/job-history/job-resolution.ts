// core: pure
import type { RunningJob } from "@ringrift/jobs";
import type { Alert, PastJob } from "@ringrift/protocol";
import type { Resolution } from "@ringrift/protocol/internal";
import type { StoredJob } from "./job-records.ts";

/** A hang, invalid loss, slowdown or crash loop. `since` is a Unix timestamp. */
export type JobProblem = Pick<Alert, "kind" | "subject" | "since">;

export interface JobResolution extends Resolution {
  /** More evidence may arrive within seconds. */
  readonly isProvisional: boolean;
}

export interface JobFacts {
  readonly running: RunningJob | undefined;
  /** Those that ended after the problem began, newest first. */
  readonly attempts: readonly StoredJob[];
  /** The leader has requeued the job since then. The attempt's record waits for the epilog. */
  readonly isRequeued?: boolean;
  /** By the clock of `running`. */
  readonly now: number;
  readonly wallSeconds: number;
}

const clockSlackSeconds = 2;
const recentStepSeconds = 20;

/** What became of a job whose problem is no longer detected. Only evidence of further work counts as a recovery. */
export function jobResolution(problem: JobProblem, facts: JobFacts): JobResolution {
  const { running, attempts, now, wallSeconds } = facts;
  const began = problem.since + clockSlackSeconds;
  const isLoop = problem.kind === "job_crash_loop";
  const affected = isLoop ? undefined : attempts.findLast(({ job }) => (job.startedAt ?? 0) <= began);
  const alive = running?.run.ranks.filter(({ process, isHeard }) => process !== "ended" && isHeard) ?? [];
  if (running === undefined || alive.length === 0) return ofStoppedJob(facts, affected);
  const isNewAttempt = alive.every(
    ({ startedAt = running.run.startedAt }) => startedAt !== null && startedAt + wallSeconds - now > began,
  );
  if (isNewAttempt && !isLoop) return restarted(affected);
  if (isLoop && running.judged.motion === "starting") return restarted(attempts[0]);
  // One user's other runs have the same job ID.
  return affected === undefined
    ? ofRunningJob({ ...problem, since: problem.since - wallSeconds + now }, running, now)
    : ofEnd(affected);
}

function ofStoppedJob(
  { running, attempts: [last], isRequeued }: JobFacts,
  affected?: StoredJob,
): JobResolution {
  if (running?.run.ranks.some(({ isHeard }) => !isHeard) && last?.job.failed !== true)
    return provisional("removed", "The job's state is unknown, because its nodes are not reporting.");
  if (last === undefined && isRequeued) return provisional("restarted", "The job was requeued.");
  if (last === undefined)
    return provisional("ended", "The job is no longer running. Its outcome is unknown.");
  return affected === undefined || affected === last || last.job.failed ? ofEnd(last) : restarted(affected);
}

function ofEnd(attempt: StoredJob): JobResolution {
  const { job, stoppedAs } = attempt;
  if (job.isRequeued) return final("restarted", `The job was requeued.${causeText(job)}`);
  if (stoppedAs !== undefined)
    return final(
      "ended",
      `The job was ${stoppedAs === "cancelled" ? "canceled" : stoppedAs}.${causeText(job)}`,
    );
  if (job.failed === true) return final("failed", `The job failed.${causeText(job)}`);
  if (job.failed === false) return final("ended", "The job completed.");
  return provisional("ended", `The job is no longer running. Its outcome is unknown.${causeText(job)}`);
}

function restarted(previous: StoredJob | undefined): JobResolution {
  const reason = "The job was restarted.";
  return previous ? final("restarted", reason + causeText(previous.job)) : provisional("restarted", reason);
}

/** @param since By the clock of `now`. */
function ofRunningJob({ kind, since }: JobProblem, job: RunningJob, now: number): JobResolution {
  const { owner, run, judged } = job;
  const { motion, stepAt, loss } = judged;
  if (motion === "stuck" || motion === "may_be_stuck")
    return final("removed", "The job is stalled, and another alert covers it.");
  if (kind === "loss_invalid" && typeof loss === "string")
    return final("removed", "The loss is still invalid, and another alert covers the job.");
  if (kind === "loss_invalid" && loss === null)
    return provisional("removed", "The job's loss is no longer known.");
  const isIntact = run.ranks.every(({ end, isHeard }) => end === undefined && isHeard);
  const hasStepped = stepAt !== null && now - stepAt <= recentStepSeconds;
  const hasExits = run.ranks.some(({ process }) => process === "ended");
  if (!isIntact || motion === "idle" || (hasExits && !hasStepped))
    return provisional(
      "removed",
      "The job has not resumed: some ranks are idle, have exited or are not reporting.",
    );
  if (kind === "job_slow") return ofSlowJob(job, since);
  const reason = kind === "loss_invalid" ? "The loss is finite again." : "The job resumed.";
  // Activity alone can be a job that is shutting down.
  return (hasStepped && !hasExits && owner.kind !== "user" ? final : provisional)("recovered", reason);
}

function ofSlowJob({ slowdown, recoveredAt }: RunningJob, since: number): JobResolution {
  if (slowdown?.cause) return final("removed", "The job is still slow, and another alert covers it.");
  if (slowdown) return final("removed", "The job is still slow, but the cause is no longer detected.");
  return (recoveredAt ?? 0) > since
    ? final("recovered", "The job is back at its usual speed.")
    : provisional("removed", "The job's speed can no longer be compared with its earlier speed.");
}

function causeText({ why, diagnosis }: PastJob): string {
  const verdict = diagnosis === undefined ? "" : ` Verdict: ${diagnosis.verdict}.`;
  return why === "" ? verdict : `${verdict} Cause: ${why.replace(/\.$/, "").slice(0, 400)}.`;
}

function final(resolution: Resolution["resolution"], resolutionReason: string): JobResolution {
  return { resolution, resolutionReason, isProvisional: false };
}

function provisional(resolution: Resolution["resolution"], resolutionReason: string): JobResolution {
  return { resolution, resolutionReason, isProvisional: true };
}
