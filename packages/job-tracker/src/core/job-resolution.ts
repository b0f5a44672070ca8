// core: pure
import type { RunningJob } from "@ringrift/jobs";
import type { Alert, PastJob } from "@ringrift/protocol";
import type { Resolution } from "@ringrift/protocol/internal";
import {
  clockSlackSeconds,
  type EndedAttempt,
  type JobFacts,
  startedAfter,
  type TrackedJob,
} from "./attempt.ts";
import { restartStatus } from "./restart-status.ts";

/** A hang, invalid loss, slowdown or crash loop. `since` is a Unix timestamp. */
export type JobProblem = Pick<Alert, "kind" | "subject" | "since">;

export interface JobResolution extends Resolution {
  /** More evidence may arrive within seconds. */
  readonly isProvisional: boolean;
}

const recentStepSeconds = 20;
/** A restart decision dates the same problem up to this much earlier. */
const reportSeconds = 10;

/** What became of a job whose problem is no longer detected. Only evidence of further work counts as a recovery. */
export function jobResolution(
  problem: JobProblem,
  { ended, live }: TrackedJob,
  facts: JobFacts,
): JobResolution {
  const { kind, since } = problem;
  const { running, now, aheadSeconds } = facts;
  const isLoop = kind === "job_crash_loop";
  // A crash loop begins at the rounded end of an attempt.
  const attempts = ended.filter(
    ({ record }) => record.job.endedAt >= since - (isLoop ? clockSlackSeconds : 0),
  );
  const last = attempts.at(-1);
  const affected = isLoop ? undefined : attempts.find((attempt) => !startedAfter(attempt, since));
  if (!running?.run.ranks.some(({ process, isHeard }) => process !== "ended" && isHeard))
    return ofStoppedJob(since, affected, last, facts);
  // One user's other runs have the same job ID.
  if (affected !== undefined) return ofFollowed(affected);
  if (isLoop && running.judged.motion === "starting") return restarted(last);
  if (!isLoop && startedAfter(live, since)) return restarted(undefined);
  return ofRunningJob({ ...problem, since: since - aheadSeconds }, running, now);
}

function ofStoppedJob(
  since: number,
  affected: EndedAttempt | undefined,
  last: EndedAttempt | undefined,
  facts: JobFacts,
): JobResolution {
  const hasFailed = last?.record.job.failed === true;
  if (facts.running?.run.ranks.some(({ isHeard }) => !isHeard) && !hasFailed)
    return provisional("removed", "The job's state is unknown, because its nodes are not reporting.");
  if (last !== undefined)
    return affected && affected !== last && !hasFailed ? ofFollowed(affected) : ofEnd(last);
  // The attempt's record waits for the epilog.
  return restartStatus({ startedAt: since - reportSeconds }, [], facts).restart === "requeued"
    ? provisional("restarted", "The job was requeued.")
    : provisional("ended", "The job is no longer running. Its outcome is unknown.");
}

function ofFollowed(attempt: EndedAttempt): JobResolution {
  return attempt.restart === "none" ? ofEnd(attempt) : restarted(attempt);
}

function ofEnd({ restart, record: { job, stoppedAs } }: EndedAttempt): JobResolution {
  const isCanceled = stoppedAs === "cancelled" && !job.isRequeued;
  if (restart === "requeued" && !isCanceled)
    return final("restarted", `The job was requeued.${causeText(job)}`);
  if (stoppedAs !== undefined)
    return final(
      "ended",
      `The job was ${stoppedAs === "cancelled" ? "canceled" : stoppedAs}.${causeText(job)}`,
    );
  if (job.failed === true) return final("failed", `The job failed.${causeText(job)}`);
  if (job.failed === false) return final("ended", "The job completed.");
  return provisional("ended", `The job is no longer running. Its outcome is unknown.${causeText(job)}`);
}

/** A lost node's record is revised to a failure seconds after the restart, and that failure reports it. */
function restarted(previous: EndedAttempt | undefined): JobResolution {
  const job = previous?.record.job;
  const reason = `The job was restarted.${job ? causeText(job) : ""}`;
  return (job && job.failed !== null ? final : provisional)("restarted", reason);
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
