// core: pure
import { isAlive, type PlacedRank } from "./runs/placed-rank.ts";

/** A pod may fail at its start while the others still fetch their image. */
const startSeconds = 600;

/**
 * The ranks without those that have ended or are silent, and no longer belong to the run: another process has taken their place, or the
 * whole run has started again. Only a server sees that where it happens on another node.
 *
 * @param mayBeOld Whether such a rank is in question.
 * @param world The size of the run, where a rank with a higher number is of an earlier one.
 */
export function presentRanks(
  ranks: readonly PlacedRank[],
  mayBeOld: (rank: PlacedRank) => boolean,
  world: number | null = null,
): readonly PlacedRank[] {
  const isInQuestion = (rank: PlacedRank): boolean => !isAlive(rank) && mayBeOld(rank);
  if (!ranks.some(isInQuestion)) return ranks;
  const byNumber = Map.groupBy(ranks, ({ rank }) => rank);
  const running = ranks.filter(isAlive);
  const firstStart = running.reduce((first, { startedAt = 0 }) => Math.min(first, startedAt), Infinity);
  const isOld = ({ rank, startedAt = 0, progress, processAt }: PlacedRank): boolean => {
    if (rank !== null && world !== null && rank >= world) return true;
    const lastStep = progress?.stepAt ?? null;
    const follows = ({ startedAt: next = 0 }: PlacedRank): boolean =>
      next > Math.max(startedAt, (lastStep ?? 0) - 1);
    const isReplaced = rank !== null && byNumber.get(rank)?.some(follows) === true;
    return isReplaced || (running.length > 0 && firstStart > (lastStep ?? processAt + startSeconds));
  };
  return ranks.filter((rank) => !isInQuestion(rank) || !isOld(rank));
}
