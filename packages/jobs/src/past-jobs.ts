// core: pure

import { jobEndText } from "@ringrift/presentation/internal";
import type { PastJob } from "@ringrift/protocol";
import { endOrder, type JobDiagnosis, type JobOutcome } from "@ringrift/protocol/internal";

/** An agent sees within this time that a process is gone. */
const lookSeconds = 10;
/** An end that was noticed later than this happened at an unknown time. */
const noticedSeconds = 120;

/** A rank that was killed has no last word, so its node knows of its end only at the next look. */
function endTime({ first }: JobOutcome): number {
  return (first?.at ?? 0) + (endOrder(first?.how) === 2 ? lookSeconds : 0);
}

export function hasFailed(ends: readonly JobOutcome[]): boolean | null {
  // A node that restarted or is down cannot know how the job ended, if other nodes saw it complete.
  const isCompleted = ends.some(
    ({ scheduler, nodeLoss }) => scheduler?.state === "completed" && nodeLoss === undefined,
  );
  const witnesses = ends.filter(
    ({ nodeLoss }) => nodeLoss === undefined || (nodeLoss === "restarted" && !isCompleted),
  );
  if (witnesses.some((end) => end.failed === true)) return true;
  if (witnesses.length === 0 && ends.every(({ confirmedLoss }) => confirmedLoss !== undefined)) return true;
  return witnesses.length > 0 && witnesses.every((end) => end.failed === false) ? false : null;
}

/** What was wrong with an attempt before it ended. */
interface Condition {
  readonly hungSince?: number | undefined;
  readonly hasInvalidLoss?: boolean;
}

/** Null without a checkpoint: a job that marks none may still have saved some. */
export function lostGpuHoursOf({
  failed,
  checkpoint,
  startedAt,
  endedAt,
  gpus,
}: Pick<PastJob, "failed" | "checkpoint" | "startedAt" | "endedAt" | "gpus">): number | null {
  if (failed !== true || checkpoint === null) return null;
  return Number(((gpus * Math.max(0, endedAt - Math.max(checkpoint.at, startedAt ?? 0))) / 3600).toFixed(2));
}

/** One attempt of a job, from one record for each of its nodes. */
export function composePastJob(
  ends: readonly JobOutcome[],
  diagnose: (ends: readonly JobOutcome[]) => JobDiagnosis,
  { hungSince, hasInvalidLoss = false }: Condition = {},
): PastJob {
  const { job } = ends.find((end) => end.job.name !== "") ?? (ends[0] as JobOutcome);
  const noticed = ends.filter((end) => end.endedAt - end.lastSeenAt <= noticedSeconds);
  const endedAt = Math.max(...(noticed.length > 0 ? noticed : ends).map((end) => end.endedAt));
  const starts = ends.flatMap(({ startedAt }) => startedAt ?? []);
  const startedAt = starts.length === 0 ? null : Math.min(...starts);
  const gpus = ends.reduce((sum, end) => sum + end.gpus, 0);
  const failed = hungSince !== undefined || hasInvalidLoss || hasFailed(ends);
  const isPreempted = ends.some(({ scheduler }) => scheduler?.state === "preempted");
  const diagnosis = failed === true || isPreempted ? diagnose(ends) : undefined;
  const outcome = outcomeOf(ends, failed, diagnosis);
  const progress = finalProgress(ends);
  const { checkpoint } = progress;
  // Checkpoints after an invalid loss save nothing.
  const invalidSince = Math.min(
    ...ends.map(({ firstExitAt, invalidLossSeconds = -Infinity }) => firstExitAt - invalidLossSeconds),
  );
  const usable = checkpoint && { ...checkpoint, at: Math.min(checkpoint.at, invalidSince) };
  return {
    ...job,
    startedAt,
    endedAt,
    nodes: ends.map(({ nodeId }) => nodeId),
    gpus,
    failed,
    ...(outcome && { outcome }),
    why: whyText(ends, failed, diagnosis, { hungSince, hasInvalidLoss }),
    ...progress,
    lostGpuHours: lostGpuHoursOf({ failed, checkpoint: usable, startedAt, endedAt, gpus }),
    ...(hungSince !== undefined && { hungSince }),
    ...(diagnosis && { diagnosis }),
  };
}

/** The scheduler's state, the diagnosis of its message in the output, and the outcome. */
const schedulerStops = [
  ["preempted", "preempted", "preempted"],
  ["timeout", "time_limit", "timed_out"],
  [null, "requeued", "requeued"],
  ["cancelled", "cancelled", "canceled"],
] as const;

/** A job that the scheduler stopped after an error or a hang has failed. */
function outcomeOf(
  ends: readonly JobOutcome[],
  failed: boolean | null,
  diagnosis: JobDiagnosis | undefined,
): PastJob["outcome"] {
  if (failed === true && diagnosis?.verdict !== "scheduler") return "failed";
  // Once Slurm has requeued a job, only its output says how the attempt ended.
  const [rule] = diagnosis?.verdict === "scheduler" ? (diagnosis.kind ?? "").split(":") : [];
  const [, , stop] =
    schedulerStops.find(([state]) => ends.some(({ scheduler }) => scheduler?.state === state)) ??
    schedulerStops.find(([, id]) => id === rule) ??
    [];
  if (stop !== undefined || failed === null) return stop;
  return failed ? "failed" : "completed";
}

/** Reported steps take precedence over those in a log. */
function finalProgress(all: readonly JobOutcome[]): Pick<PastJob, "step" | "loss" | "checkpoint" | "log"> {
  const steps = all.flatMap(({ step }) => step ?? []);
  const ends = all.filter(({ log }) => log === undefined || steps.length === 0);
  const latest = ends.toSorted(
    ({ log: a }, { log: b }) => (b?.epoch ?? 0) - (a?.epoch ?? 0) || (b?.step ?? 0) - (a?.step ?? 0),
  );
  const [log] = latest.flatMap((end) => end.log ?? []);
  const losses = latest.flatMap(({ loss }) => loss ?? []);
  return {
    step: steps.length === 0 ? (log?.step ?? null) : Math.max(...steps),
    loss: losses.find((loss) => typeof loss === "string") ?? losses[0] ?? null,
    checkpoint: ends.flatMap((end) => end.checkpoint ?? []).sort((a, b) => b.step - a.step)[0] ?? null,
    ...(log && { log: { epoch: log.epoch ?? null } }),
  };
}

/** The failing rank's own error where it reported one, and otherwise the diagnosis. */
function whyText(
  ends: readonly JobOutcome[],
  failed: boolean | null,
  diagnosis: JobDiagnosis | undefined,
  { hungSince, hasInvalidLoss }: Condition,
): string {
  const { rank = null, node = null, verdict = "unknown", summary = "" } = diagnosis ?? {};
  // What went first is the cause more often than what followed.
  const [end] = ends
    .filter(({ first, failed: own }) => first !== null && (failed !== true || own === true))
    .filter(({ first }) => rank === null || first?.rank === rank)
    .toSorted((a, b) => endTime(a) - endTime(b));
  const [reason] = [...ends.filter((each) => each.failed === failed), ...ends].flatMap(
    (each) => each.reason ?? [],
  );
  const first = end?.first ?? null;
  const isHung = hungSince !== undefined;
  const isOwnError =
    endOrder(first?.how) === 0 && (verdict === "job" || verdict === "unknown") && !isHung && !hasInvalidLoss;
  const isExplained = verdict !== "unknown" || rank !== null || isHung;
  if (isOwnError || !isExplained) {
    const ofExit = jobEndText({ failed, first, reason }, end?.nodeId);
    // After a kill, the output has only the peers' errors.
    const hasFinding = (first === null || isOwnError) && hasCauseWithoutVerdict(ends, verdict);
    return [hasFinding || ofExit === "" ? summary : "", ofExit].filter(Boolean).join("; ");
  }
  const namesItsRank = isHung && (verdict === "job" || verdict === "unknown");
  const ofScheduler = ends.find(({ scheduler }) => scheduler !== null)?.reason;
  return [namesItsRank ? summary : withPlace(summary, rank, node), ofScheduler].filter(Boolean).join("; ");
}

function withPlace(summary: string, rank: number | null, node: string | null): string {
  const place = [rank === null ? "" : `rank ${rank}`, node ?? ""].filter(Boolean).join(" on ");
  return place === "" ? summary : `${place}: ${summary}`;
}

/** Such as an occupied GPU or a timeout. */
function hasCauseWithoutVerdict(ends: readonly JobOutcome[], verdict: string): boolean {
  return verdict === "unknown" && ends.some(({ logs }) => logs.flat().length > 0);
}
