// core: pure
// Frameworks run collectives between batches, which their callbacks report as data loading. A phase alone therefore
// does not show whether a rank is the cause of a hang or is waiting for it.
import { isGpuBusy, type PlacedRank, phaseOf, stillSince } from "./placed-rank.ts";

/** Ranks that are moving can differ by the moment at which they were read. */
const stalledSeconds = 10;

export interface BatchGap {
  /** Stalled in the loop, with the fewest batches. Empty unless a rank is ahead. */
  readonly behind: readonly PlacedRank[];
  /** Between batches, after finishing the batch that the others are stalled in. */
  readonly ahead: ReadonlySet<PlacedRank>;
}

export function batchGap(ranks: readonly PlacedRank[], now: number): BatchGap {
  const looping = ranks.filter((rank) => phaseOf(rank) === "step" || phaseOf(rank) === "data");
  const fewest = Math.min(...looping.map(batchesOf));
  const behind = looping.filter(
    (rank) => batchesOf(rank) === fewest && now - stillSince(rank) >= stalledSeconds,
  );
  const step = behind[0]?.progress?.step ?? Infinity;
  const isAhead = (rank: PlacedRank): boolean =>
    phaseOf(rank) !== "step" &&
    phaseOf(rank) !== "done" &&
    batchesOf(rank) > fewest &&
    // Ranks that are further apart count different loops.
    (batchesOf(rank) === fewest + 1 || Math.abs((rank.progress?.step ?? 0) - step) <= 1);
  const ahead = new Set(ranks.filter(isAhead));
  // A majority that is behind may itself be waiting, for a rank that skipped a collective.
  return { behind: ahead.size > 0 && 2 * behind.length <= ranks.length ? behind : [], ahead };
}

/** Whether a rank that reports data loading is in a collective. A rank that waits for data leaves its GPU idle. */
export function isInCollective(rank: PlacedRank, isAnyGpuIdle: boolean): boolean {
  return (
    phaseOf(rank) === "data" && (rank.stack?.state === "communication" || (isAnyGpuIdle && isGpuBusy(rank)))
  );
}

/** The ranks of a stalled job that report data loading, but are waiting for other ranks. */
export function waitingBetweenBatches(ranks: readonly PlacedRank[], now: number): ReadonlySet<PlacedRank> {
  const { ahead } = batchGap(ranks, now);
  const isAnyGpuIdle = ranks.some(({ load }) => load?.kind === "idle");
  return new Set(
    ranks.filter(
      (rank) =>
        rank.process === "running" &&
        phaseOf(rank) === "data" &&
        (ahead.has(rank) || isInCollective(rank, isAnyGpuIdle)),
    ),
  );
}

function batchesOf({ progress }: PlacedRank): number {
  return progress?.steps ?? 0;
}
