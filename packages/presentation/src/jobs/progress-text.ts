// core: pure

import type { EventDataByName, JobOwner, JobProgress, NodeRun } from "@ringrift/protocol";
import {
  durationText,
  type JobHang,
  type JobMotion,
  type RankPlace,
  type StateTone,
} from "@ringrift/protocol/internal";
import { figureText } from "../figure-text.ts";

export const motionTones: Readonly<Record<JobMotion, StateTone>> = {
  starting: "ok",
  moving: "ok",
  checkpoint: "ok",
  evaluation: "ok",
  idle: "unknown",
  may_be_stuck: "warning",
  stuck: "critical",
  unknown: "unknown",
};

/** "rank 37", or "process 23136" if the rank is unknown. */
export function rankText({ rank, pid }: Pick<RankPlace, "rank" | "pid">): string {
  return rank === null ? `process ${pid}` : `rank ${rank}`;
}

/** With its pod, as in "rank 1 in pod mixtral-1". */
function rankInPodText(rank: Pick<RankPlace, "rank" | "pid" | "pod">): string {
  return rankText(rank) + (rank.pod === undefined ? "" : ` in pod ${rank.pod}`);
}

/** "rank 37 on gpu-05 is blocked in the data loader". A missing rank has no node. */
export function stalledRankText(
  held: Pick<RankPlace, "rank" | "pid" | "pod" | "node"> & { readonly why: string },
): string {
  // Pod names are long, and a narrow screen truncates the end.
  if (held.pod !== undefined) return `${rankInPodText(held)} ${held.why} (on ${held.node})`;
  return `${rankText(held)}${held.node === "" ? "" : ` on ${held.node}`} ${held.why}`;
}

/** "11.3 steps/min", in the unit of all tables and charts. Empty if unknown. */
export function rateText(stepsPerMinute: number | null): string {
  if (stepsPerMinute === null) return "";
  const steps = figureText(stepsPerMinute);
  return `${steps} ${steps === "1" ? "step" : "steps"}/min`;
}

/** A short progress summary: "stuck for 3 min: rank 37 is stopped". */
export function motionText(progress: JobProgress, timestamp: number): string {
  const { motion, since, heldUpBy, work } = progress;
  const lasting = since === null ? "" : ` for ${durationText(Math.max(0, timestamp - since))}`;
  if (work !== undefined)
    return `${motion === "moving" ? "" : "may be stuck: "}busy, no step completed${lasting}`;
  switch (motion) {
    case "stuck":
    case "may_be_stuck": {
      const who =
        heldUpBy === null ? "no stalled rank identified" : `${rankInPodText(heldUpBy)} ${heldUpBy.why}`;
      return `${motion === "stuck" ? "stuck" : "may be stuck"}${lasting}: ${who}`;
    }
    case "checkpoint":
      return `saving a checkpoint${lasting}`;
    case "evaluation":
      return `evaluating${lasting}`;
    case "idle":
      return `idle${lasting}`;
    case "starting":
      return `starting${lasting}`;
    case "unknown":
      return "progress not reported";
    case "moving":
      return stepText(progress);
  }
}

/** "step 400, 90 steps/min (usually 120 steps/min)". Empty if the step and epoch are unknown. */
export function stepText({ step, stepsPerMinute, log, speed }: JobProgress): string {
  if (step === null) return log?.epoch == null ? "" : `epoch ${log.epoch}`;
  const usual = speed === undefined ? "" : ` (usually ${rateText(speed.usualStepsPerMinute)})`;
  const rate = stepsPerMinute === null ? "" : `, ${rateText(stepsPerMinute)}${usual}`;
  return `${log?.epoch == null ? "" : `epoch ${log.epoch}, `}step ${step}${rate}`;
}

/** After this long without a step, and at least three step times, the last rate is no longer current. */
const minOverdueSeconds = 30;

/** "step 400, 90 steps/min, loss 1.93": a job's progress on one node. Empty if unknown. */
export function runText(runs: readonly NodeRun[], { kind, id }: Pick<JobOwner, "kind" | "id">): string {
  const { ranks = [], log, seenAt = 0 } = runs.find((run) => run.kind === kind && run.id === id) ?? {};
  const reported = ranks.flatMap((rank) => rank.progress ?? []);
  const logged =
    reported.length === 0 && log?.step != null ? { ...log, step: log.step, stepSeconds: null } : null;
  const progress = logged === null ? reported : [logged];
  if (progress.length === 0) return "";
  const slowest = Math.max(...progress.map(({ stepSeconds }) => stepSeconds ?? 0));
  const age = Math.max(0, seenAt - Math.min(...progress.map(({ stepAt }) => stepAt ?? seenAt)));
  const isOverdue = age > Math.max(minOverdueSeconds, 3 * slowest);
  const own = reported.flatMap((rank) => rank.loss ?? []);
  const loss =
    own.find((one) => typeof one === "string") ?? own[0] ?? log?.loss ?? log?.unconfirmedLoss ?? null;
  return [
    `step ${Math.min(...progress.map(({ step }) => step))}`,
    rateText(slowest > 0 && !isOverdue ? 60 / slowest : null),
    loss === null ? "" : `loss ${figureText(loss)}`,
    logged === null ? "" : "from log",
    logged?.stepAt != null || isOverdue ? `${durationText(age)} ago` : "",
  ]
    .filter((text) => text !== "")
    .join(", ");
}

/** "rank 2 exited first: killed by the kernel". Empty if nothing is known. */
export function jobEndText(
  { first, reason = "" }: Pick<EventDataByName["JOB_ENDED"], "failed" | "first" | "reason">,
  node: string | null = null,
): string {
  const place = first === null ? "" : `${rankText(first)}${node === null ? "" : ` on ${node}`}`;
  const cause = first === null || first.how === "" ? "" : `${place} exited first: ${first.how}`;
  return [cause, reason].filter((text) => text !== "").join("; ");
}

/** "rank 1 on gpu-07 is blocked in the data loader". */
export function hangText({ stalled, nodeId }: JobHang): string {
  if (stalled === null) return "no stalled rank identified";
  return stalledRankText({ ...stalled, node: stalled.state === "missing" ? "" : nodeId });
}
