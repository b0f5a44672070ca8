// core: pure
import type { JobProgress, PastJob } from "@ringrift/protocol";
import { durationText } from "@ringrift/protocol/internal";
import { figureText } from "../figure-text.ts";

/** What an interruption cost. A part is null if it is unknown, and absent if it does not apply. */
export interface LostTime {
  /** From the last usable checkpoint until progress stopped. */
  readonly workSeconds: number | null;
  readonly stuckSeconds?: number | null;
  /** `lostGpuHours`, which covers the two parts above. */
  readonly gpuHours: number | null;
  /** Until the next attempt started. */
  readonly waitSeconds?: number | null;
}

export const unknownLoss: LostTime = { workSeconds: null, gpuHours: null };

export function lostByEnded(job: PastJob): LostTime {
  const { endedAt, hungSince, lostGpuHours } = job;
  const total = unsavedSeconds(job);
  const stuckSeconds = Math.min(total ?? Infinity, Math.max(0, endedAt - (hungSince ?? endedAt)));
  return {
    workSeconds: total === null ? null : total - stuckSeconds,
    ...(hungSince !== undefined && { stuckSeconds }),
    gpuHours: lostGpuHours,
  };
}

function unsavedSeconds({
  startedAt,
  endedAt,
  checkpoint,
  gpus,
  lostGpuHours,
  loss,
}: PastJob): number | null {
  if (lostGpuHours === null || checkpoint === null) return null;
  // Checkpoints after an invalid loss save nothing, and only the rounded GPU-hours account for that.
  if (typeof loss === "string") return gpus === 0 ? null : (lostGpuHours * 3600) / gpus;
  return Math.max(0, endedAt - Math.max(checkpoint.at, startedAt ?? 0));
}

/** What a stuck job loses if it is restarted now. */
export function lostByRunning(
  { since, checkpoint, loss }: JobProgress,
  startedAt: number | null,
  now: number,
): LostTime {
  const isKnown = since !== null && checkpoint !== null && typeof loss !== "string";
  return {
    workSeconds: isKnown ? Math.max(0, since - Math.max(checkpoint.at, startedAt ?? 0)) : null,
    stuckSeconds: since === null ? null : Math.max(0, now - since),
    gpuHours: null,
  };
}

/** "4 min of unsaved work and 6 min stuck (1.33 GPU-hours), then 20 s until the next attempt". */
export function lostTimeText({ workSeconds, stuckSeconds, gpuHours, waitSeconds }: LostTime): string {
  const amount = (seconds: number | null, unknown: string): string =>
    seconds === null ? unknown : durationText(Math.round(seconds));
  return [
    `${amount(workSeconds, "an unknown amount")} of unsaved work`,
    stuckSeconds === undefined ? "" : ` and ${amount(stuckSeconds, "an unknown time")} stuck`,
    gpuHours === null ? "" : ` (${figureText(gpuHours)} GPU-hours)`,
    waitSeconds === undefined
      ? ""
      : `, then ${amount(waitSeconds, "an unknown time")} until the next attempt`,
  ].join("");
}
