// core: pure
import type { RankProgress } from "../messages/node-run.ts";

/** The last checkpoint that is known to precede the first invalid loss of any rank. Null without such a loss. */
export function checkpointBeforeInvalidLoss(ranks: readonly RankProgress[]): RankProgress["checkpoint"] {
  const invalid = ranks.filter(({ loss }) => typeof loss === "string");
  if (invalid.length === 0) return null;
  const since = Math.min(...invalid.map(({ invalidLossSince }) => invalidLossSince ?? 0));
  // Older clients, and ranks that save but report no loss, know only their latest checkpoint.
  const tracking = ranks.filter((rank) => rank.validCheckpoint !== undefined && rank.checkpoint !== null);
  const candidates =
    tracking.length > 0
      ? tracking.flatMap(({ validCheckpoint }) => validCheckpoint ?? [])
      : ranks.flatMap(({ checkpoint }) => checkpoint ?? []);
  return candidates.filter(({ at }) => at <= since).sort((a, b) => b.at - a.at)[0] ?? null;
}

export function resumeAfterInvalidLoss(step: number | undefined): string {
  const resume =
    step === undefined
      ? "No checkpoint from before the invalid loss is known: resume from one whose weights are finite."
      : `Resume from the checkpoint at step ${step}, the last known one before the invalid loss, and verify that its weights are finite.`;
  return `${resume} Lower the learning rate, or skip the bad data.`;
}
