// core: pure
import type { KnownRank } from "../ranks/known-rank.ts";
import { withoutHelpers } from "../ranks/rank-helper.ts";

/** What procfs shows of a process whose environment does not name its training. */
export interface Kinship {
  /** Undefined unless it is a Python process. */
  readonly parent: number | undefined;
  /** Whether it has the threads of a PyTorch process group; null if unknown. */
  readonly hasProcessGroup: boolean | null;
}

/**
 * The first and the last of a job's ranks on this node: most frameworks print on the first, and Megatron on the last.
 * Empty if the processes may be independent trainings, whose steps must not be mixed.
 */
export function printingRanks(
  group: readonly KnownRank[],
  kinshipOf: (rank: KnownRank) => Kinship,
): readonly KnownRank[] {
  const ranks = withoutHelpers(group).sort((a, b) => (a.rank ?? 0) - (b.rank ?? 0) || a.pid - b.pid);
  if (ranks.length > 1 && !isOneTraining(ranks, kinshipOf)) return [];
  return ranks.filter((_, index) => index === 0 || index === ranks.length - 1);
}

function isOneTraining(ranks: readonly KnownRank[], kinshipOf: (rank: KnownRank) => Kinship): boolean {
  const meetings = new Set(ranks.flatMap(({ meeting }) => meeting ?? []));
  // Lightning's first process has no rank in its environment.
  const isNumbered = new Set(ranks.map(({ rank }) => rank ?? 0)).size === ranks.length;
  if (meetings.size > 0) return meetings.size === 1 && isNumbered;
  const kin = ranks.map(kinshipOf);
  // The tasks of a sweep are numbered too.
  if (isNumbered) return kin.every(({ hasProcessGroup }) => hasProcessGroup !== false);
  // As after torch.multiprocessing.spawn.
  return kin.every(
    ({ hasProcessGroup, parent }) =>
      hasProcessGroup === true && parent !== undefined && parent === kin[0]?.parent,
  );
}

/** Whether this is known to be neither the first nor the last rank of its job. */
export function isMiddleRank({ rank, world }: KnownRank): boolean {
  return rank !== null && world !== null && rank > 0 && rank < world - 1;
}
