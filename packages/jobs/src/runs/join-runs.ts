// core: pure

import type { NodeRank, NodeRun } from "@ringrift/protocol";
import { fairShare, maxRanksPerRun, maxRunsPerNode } from "@ringrift/protocol/internal";
import { jobKey } from "../job-key.ts";

/**
 * The runs that the agent sees, with what their trainers report over HTTP. What a rank's own status file says comes first.
 *
 * @param reported Runs without processes: nobody knows which one sent a report.
 */
export function joinRuns(seen: readonly NodeRun[], reported: readonly NodeRun[]): readonly NodeRun[] {
  const ownerOf = (run: NodeRun): string => jobKey(run, "");
  const further = new Map(reported.map((run) => [ownerOf(run), run]));
  const joined = seen.map((run) => {
    const other = further.get(ownerOf(run));
    further.delete(ownerOf(run));
    return other === undefined ? run : joinRun(run, other);
  });
  return fairShare([...joined, ...further.values()], maxRunsPerNode, ({ user }) => user);
}

function joinRun(seen: NodeRun, reported: NodeRun): NodeRun {
  const left = new Map(reported.ranks.map((one) => [one.rank, one]));
  // A single process is the one that reports, also where nothing says its rank.
  const isSingle = seen.ranks.length === 1 && left.size === 1;
  const ranks = seen.ranks.map((one): NodeRank => {
    const number = one.rank ?? (isSingle ? ([...left.keys()][0] ?? null) : null);
    const other = left.get(number);
    left.delete(number);
    if (other === undefined) return one;
    // It may have imported ringrift.py without using it.
    const { isStarting: _, stops: __, ...process } = one;
    return one.progress === null
      ? { ...process, rank: number, progress: other.progress }
      : { ...one, rank: number };
  });
  return {
    ...seen,
    world: seen.world ?? reported.world,
    ranks: [...ranks, ...left.values()].slice(0, maxRanksPerRun),
  };
}
