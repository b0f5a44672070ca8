// core: pure
import type { NodeRank, NodeRun } from "@ringrift/protocol";

/** Covers the time that servers take to call a job idle or hung. */
const decisionSeconds = 300;
const overdueSeconds = 20;

/**
 * Whether a rank has recently stopped making progress. Its GPU load then decides whether the job is working, idle or
 * hung, so that load must not come from one old sample.
 */
export function needsFreshGpuSamples(runs: readonly NodeRun[], now: number): boolean {
  return runs.some(({ ranks }) =>
    ranks.some((rank) => {
      const since = pausedSince(rank);
      return since !== null && now >= since && now - since < decisionSeconds;
    }),
  );
}

function pausedSince({ process, progress, load }: NodeRank): number | null {
  if (process === "ended") return null;
  const quietSince = load?.kind === "idle" || load?.kind === "weak" ? load.at : null;
  if (progress === null) return quietSince;
  const overdueAt =
    Math.max(progress.stepAt ?? 0, progress.phaseAt) + overdueSeconds + (progress.stepSeconds ?? 0);
  return Math.max(overdueAt, quietSince ?? 0);
}
