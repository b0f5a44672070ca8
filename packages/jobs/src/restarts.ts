// core: pure
import { createFault, type JobOwner, type OpenFault, type PastJob } from "@ringrift/protocol";
import { advise, jobText, jobUser, shellWord } from "@ringrift/protocol/internal";
import { lostGpuHoursOf } from "./past-jobs.ts";

export const crashLoopRestarts = 3;
/** An attempt that reports no steps is assumed to have made progress after this time. */
export const productiveSeconds = 600;
/** Twice the longest backoff of Kubernetes. Slower retries, other than requeues, are manual. */
const retrySeconds = 600;
/** Slurm delays a requeued job by 2 minutes. */
const minHoldSeconds = 150;
/** After a longer pause, it is another job with the same key. */
const maxGapSeconds: Readonly<Record<JobOwner["kind"], number>> = {
  slurm: 7 * 86_400,
  kubernetes: 3600,
  container: 3600,
  user: 60,
  unknown: 0,
};
/** An exit can be noticed after the next launch. */
const overlapSeconds = 15;

/** An ended attempt, with what the next one inherits. */
export interface RecordedAttempt {
  readonly job: PastJob;
  readonly command?: string | undefined;
  /** True if all its nodes went down, so that nobody saw it end. */
  readonly isLost: boolean;
  /** Whether the scheduler ended it, so that the next attempt may have to queue. */
  readonly leftAllocation?: boolean | undefined;
  /** The highest step of the attempts before it. */
  readonly bestStep?: number | undefined;
  /** The pause before it. */
  readonly gapSeconds?: number | undefined;
}

/** A running or ended attempt, in wall clock time. */
export interface Launch extends Pick<PastJob, "startedAt" | "nodes" | "step" | "checkpoint" | "log"> {
  readonly command?: string | undefined;
}

/**
 * The attempt that `next` retries, if any.
 *
 * @param earlier Attempts of the same job, by the time of their end.
 */
export function restartedAttempt<Item extends RecordedAttempt>(
  earlier: readonly Item[],
  next: Omit<Launch, "step" | "checkpoint">,
): Item | undefined {
  const { startedAt } = next;
  if (startedAt === null) return undefined;
  const last = earlier.findLast(
    ({ job, command }) =>
      (job.startedAt ?? 0) < startedAt - 0.9 &&
      job.endedAt <= startedAt + overlapSeconds &&
      (!command || !next.command || command === next.command) &&
      (job.kind !== "user" || job.nodes.some((node) => next.nodes.includes(node))),
  );
  if (last === undefined || startedAt - last.job.endedAt > maxGapSeconds[last.job.kind]) return undefined;
  return last.job.diagnosis !== undefined || last.isLost ? last : undefined;
}

/** Whether `next` has got further than the attempts before it. */
export function hasProgressed(
  before: RecordedAttempt,
  { step, checkpoint, startedAt, log }: Launch,
  until: number,
): boolean {
  const hasLasted = until - (startedAt ?? 0) >= productiveSeconds;
  // A step from a log can be stale or restart in each epoch, so it can only prove progress.
  if (step === null || (log !== undefined && hasLasted)) return hasLasted;
  if ((log?.epoch ?? 0) > (before.job.log?.epoch ?? Number.POSITIVE_INFINITY)) return true;
  // A script can count from 0 after it resumes, so any other checkpoint is a new one.
  if (checkpoint !== null && checkpoint.step !== before.job.checkpoint?.step) return true;
  // Ranks are stopped up to one step apart.
  return step > bestStepOf(before) + 1;
}

function bestStepOf({ bestStep = 0, job }: RecordedAttempt): number {
  return Math.max(bestStep, job.step ?? 0);
}

function hasCrashed({ failed, diagnosis }: PastJob): boolean {
  return failed === true && diagnosis?.verdict !== "scheduler";
}

/** Adds the restart counts and the checkpoint that an attempt inherits. */
export function withRestarts<Item extends RecordedAttempt>(
  attempt: Item,
  earlier: readonly RecordedAttempt[],
): Item {
  const { job, command } = attempt;
  const before = restartedAttempt(earlier, { ...job, command });
  if (before === undefined) return attempt;
  const gapSeconds = Math.max(0, (job.startedAt ?? 0) - before.job.endedAt);
  const isAutomatic =
    gapSeconds <= retrySeconds || before.leftAllocation || before.job.nodes.join() !== job.nodes.join();
  const isFutile =
    isAutomatic &&
    hasCrashed(before.job) &&
    hasCrashed(job) &&
    !hasProgressed(before, job, job.hungSince ?? job.endedAt);
  // A short attempt can fall between two GPU checks.
  const gpus = job.gpus || before.job.gpus;
  const checkpoint = job.checkpoint ?? before.job.checkpoint;
  return {
    ...attempt,
    bestStep: bestStepOf(before),
    gapSeconds,
    job: {
      ...job,
      gpus,
      checkpoint,
      lostGpuHours: job.lostGpuHours || lostGpuHoursOf({ ...job, gpus, checkpoint }),
      restarts: (before.job.restarts ?? 0) + 1,
      ...(isFutile && { restartsWithoutProgress: (before.job.restartsWithoutProgress ?? 0) + 1 }),
    },
  };
}

export function isInCrashLoop({ job }: RecordedAttempt): boolean {
  return (job.restartsWithoutProgress ?? 0) >= crashLoopRestarts;
}

/** Until when a crash loop is expected to launch again. Backoffs double. */
export function nextLaunchDeadline({ job, gapSeconds = 0 }: RecordedAttempt): number {
  return job.endedAt + minHoldSeconds + Math.min(retrySeconds, 2 * gapSeconds);
}

export function crashLoopFault({ job }: RecordedAttempt, wallSeconds: number): OpenFault {
  const { kind, id, arrayId, restartsWithoutProgress, diagnosis, endedAt } = job;
  const user = jobUser(job);
  const summary = `${jobText(job)} is in a crash loop: ${restartsWithoutProgress} restarts without progress`;
  return {
    ...createFault("job_crash_loop", `job:${kind}:${id}`, summary, {
      evidence: `Last failure: ${diagnosis?.summary} (verdict: ${diagnosis?.verdict})`,
      remedy: [
        advise.task(
          "Stop the job, and fix the cause of its failures:",
          `ringrift job ${shellWord(arrayId ?? id)}`,
        ),
      ],
    }),
    ...(user !== null && { user }),
    ageSeconds: Math.max(0, Math.round(wallSeconds - endedAt)),
  };
}
