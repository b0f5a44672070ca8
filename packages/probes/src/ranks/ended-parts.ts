// core: pure
import type { NodeRun } from "@ringrift/protocol";
import type { KnownRank } from "./known-rank.ts";
import { keepEndedSeconds, toNodeRuns } from "./next-ranks.ts";

const mostKept = 4;

/**
 * The runs that have ended here and have ranks elsewhere. A launcher ends all ranks of its node or pod when one fails, and
 * those of the other nodes then wait for them.
 *
 * @param ended The runs that have just ended.
 */
export function endedParts(
  before: readonly NodeRun[],
  ended: readonly (readonly KnownRank[])[],
  running: readonly NodeRun[],
  now: number,
): readonly NodeRun[] {
  const meets = ({ meeting, status }: KnownRank): boolean => meeting !== undefined || !!status?.isInGroup;
  const fresh = toNodeRuns(ended.filter((group) => group.some(meets)).flat(), now).filter(
    ({ world, ranks }) => ranks.length < (world ?? 0),
  );
  const isIn = (runs: readonly NodeRun[], { kind, id }: NodeRun): boolean =>
    runs.some((run) => run.kind === kind && run.id === id);
  return [...before.filter((run) => !isIn(fresh, run)), ...fresh]
    .filter((run) => !isIn(running, run) && run.ranks.some((rank) => now - rank.processAt < keepEndedSeconds))
    .slice(-mostKept)
    .map((run) => ({ ...run, seenAt: now, isOver: true }));
}
