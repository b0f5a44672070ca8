// core: pure
import type { RunningJob } from "./running-jobs.ts";
import { isProgressing } from "./runs/motion-by-steps.ts";
import { isLost, type PlacedRank } from "./runs/placed-rank.ts";

type Doubt = "stale" | "rank_stopped" | "invalid_loss" | "progressing" | "rank_failed" | "finished";

/** Ranks that report over HTTP have no PID, and any client can claim their job. */
export function isObservedHang({ judged, run }: RunningJob): boolean {
  return judged.motion === "stuck" && run.ranks.every(({ pid }) => pid > 0);
}

/** Why restarting a stuck job could destroy work or repeat an error. Null for a plain hang. */
export function hangDoubt({ run: { ranks }, judged }: RunningJob, now: number): Doubt | null {
  if (ranks.some(({ isHeard }) => !isHeard)) return "stale";
  if (ranks.some(({ process }) => process === "stopped")) return "rank_stopped";
  if ([judged, ...ranks.map(({ progress }) => progress)].some((each) => typeof each?.loss === "string"))
    return "invalid_loss";
  // One allocation can hold several runs. The ranks of one run stall a few seconds apart.
  if (ranks.some((rank) => rank.process !== "ended" && isProgressing(rank, now + 30))) return "progressing";
  if (ranks.some(isLost)) return "rank_failed";
  return hasFinished(ranks) ? "finished" : null;
}

/** Whether ranks have left their loop, and none waits for them in it. The others may save or evaluate the final model. */
function hasFinished(ranks: readonly PlacedRank[]): boolean {
  const all = ranks.flatMap(({ progress }) => progress ?? []);
  const lastStep = Math.max(...all.flatMap(({ phase, step }) => (phase === "done" ? step : [])));
  return (
    Number.isFinite(lastStep) &&
    !ranks.some(({ opensLoader }) => opensLoader) &&
    all.every(
      ({ phase, step }) =>
        phase === "done" || ((phase === "checkpoint" || phase === "evaluation") && step >= lastStep),
    )
  );
}
