// core: pure

import type { NodeRun } from "@ringrift/protocol";
import { maxRanksPerRun, maxRunsPerNode } from "@ringrift/protocol/internal";
import { isSameRun, type KnownRank } from "./known-rank.ts";
import { keepEndedSeconds, toNodeRuns } from "./next-ranks.ts";
import { requeueOf } from "./run-requeue.ts";

/**
 * The ranks that have ended here, and for which ranks elsewhere may wait. A launcher ends all ranks of its node or pod when
 * one fails, and those of the other nodes do not notice.
 *
 * @param ended The ranks that have ended since.
 */
export function endedParts(
  before: readonly NodeRun[],
  ended: readonly KnownRank[],
  now: number,
): readonly NodeRun[] {
  const fresh = toNodeRuns(ended.filter(mayBeAwaited), now)
    .filter(({ world, ranks }) => world === null || ranks.length < world)
    .map((run) => {
      const own = ended.filter((rank) => isSameRun(rank, { owner: run }));
      return run.kind === "slurm" ? { ...run, requeue: requeueOf(own, undefined) } : run;
    });
  const parts = [...before, ...fresh].filter(({ ranks }) =>
    ranks.some(({ processAt }) => now - processAt < keepEndedSeconds),
  );
  // All of them together make a report no longer than one run does.
  const fits = (_: NodeRun, at: number): boolean =>
    parts.slice(at).reduce((sum, { ranks }) => sum + ranks.length, 0) <= maxRanksPerRun;
  return parts.filter(fits).slice(-maxRunsPerNode);
}

function mayBeAwaited({ world, meeting, status, pod, end }: KnownRank): boolean {
  // Without numbers, as with JAX, its pod may also be a trial of a sweep that has finished.
  if (world === null) return pod !== undefined && Boolean(end);
  return meeting !== undefined || pod !== undefined || status?.isInGroup === true;
}
