// core: pure

import type { JobProgress } from "@ringrift/protocol";
import type { JobRun, PlacedLog } from "./placed-rank.ts";
import type { Motion } from "./run-work.ts";
import { valuesOf } from "./values-of.ts";

/** A line takes at most this long from the file to the server. */
const delaySeconds = 60;
/** However rarely a job logs, an older step does not show that it is still training. */
const maxEvidenceSeconds = 600;
/** Early in a job, a waiting GPU is recognized only once its usual power has been learned, which takes 3 minutes. */
const maxGpuLagSeconds = 240;

/** The log that represents the job. Undefined if a rank reports its own steps, which take precedence. */
export function leadingLog({ logs = [], ranks, isOneRun }: JobRun, now: number): PlacedLog | undefined {
  if (logs.length === 0 || ranks.some(({ progress }) => progress !== null)) return undefined;
  const printed = logs.filter((log) => log.step !== null || hasLoss(log));
  const invalid = printed.find(({ loss }) => typeof loss === "string");
  // Independent runs have no common step.
  if (!isOneRun && printed.length > 1) return invalid;
  const advancing = printed.filter((log) => isAdvancing(log, now)).sort((a, b) => (a.node < b.node ? -1 : 1));
  const log =
    invalid ??
    advancing.find(hasLoss) ??
    advancing[0] ??
    printed.sort((a, b) => (b.stepAt ?? 0) - (a.stepAt ?? 0))[0];
  // Megatron prints steps on the last rank and checkpoints on the first.
  const [saved = null] = valuesOf(logs, ({ checkpoint }) => checkpoint).sort((a, b) => b.at - a.at);
  return log && { ...log, checkpoint: saved };
}

function hasLoss({ loss, unconfirmedLoss }: PlacedLog): boolean {
  return loss !== null || unconfirmedLoss !== undefined;
}

type LoggedLoss = Pick<PlacedLog, "loss" | "unconfirmedLoss" | "invalidLossSince" | "validCheckpoint">;

/** The printed loss of a job whose ranks report only their steps. */
export function loggedLoss({ logs = [] }: JobRun): LoggedLoss | undefined {
  const log = logs.find(({ loss }) => typeof loss === "string") ?? logs.find(hasLoss);
  return log && lossOf(log);
}

function lossOf({ loss, unconfirmedLoss, invalidLossSince, validCheckpoint }: PlacedLog): LoggedLoss {
  return {
    loss,
    invalidLossSince,
    validCheckpoint,
    ...(unconfirmedLoss !== undefined && { unconfirmedLoss }),
  };
}

function isAdvancing({ stepAt, advanced, intervalSeconds }: PlacedLog, now: number): boolean {
  return stepAt !== null && advanced > 0 && now - stepAt <= 2 * (intervalSeconds ?? 0) + delaySeconds;
}

/** A recent step overrides what the GPUs suggest. Silence proves nothing, because output is buffered. */
export function motionWithLog(inferred: Motion, log: PlacedLog | undefined, now: number): Motion {
  if (log?.stepAt == null || !isAdvancing(log, now) || now - log.stepAt > maxEvidenceSeconds) return inferred;
  const isNewer = now - log.stepAt <= delaySeconds || log.stepAt > (inferred.since ?? 0) + delaySeconds;
  return isNewer ? { motion: "moving" } : inferred;
}

/** When progress stopped: at the last logged step, if the next was already overdue when the GPUs showed the hang. */
export function stoppedAt(run: JobRun, gpusSince: number, now: number): number {
  const log = leadingLog(run, now);
  if (log?.stepAt == null || log.intervalSeconds === null) return gpusSince;
  const loggedAt = Math.max(log.stepAt, log.checkpoint?.at ?? 0);
  const lagSeconds = gpusSince - loggedAt;
  return lagSeconds > 2 * log.intervalSeconds && lagSeconds <= maxGpuLagSeconds ? loggedAt : gpusSince;
}

type LoggedProgress = Pick<
  JobProgress,
  "step" | "stepAt" | "stepsPerMinute" | "loss" | "checkpoint" | "log"
> &
  LoggedLoss;

export function loggedProgress(log: PlacedLog, { motion }: Motion, now: number): LoggedProgress {
  const { step, stepAt, stepSeconds, epoch, lossAt, checkpoint } = log;
  const hasRate = isAdvancing(log, now) && (motion === "moving" || motion === "unknown");
  return {
    step,
    stepAt,
    stepsPerMinute: hasRate && stepSeconds ? 60 / stepSeconds : null,
    ...lossOf(log),
    checkpoint,
    log: { epoch: epoch ?? null, lossAt },
  };
}

/** Null for a step from a log, which can lag behind the job or restart in each epoch. */
export function reportedStep({ step, log }: JobProgress): number | null {
  return log === undefined ? step : null;
}
