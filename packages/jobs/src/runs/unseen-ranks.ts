// core: pure
import { type JobRun, phaseOf } from "./placed-rank.ts";

/** The ranks of a run that no agent sees. */
export interface UnseenRanks {
  readonly first: number;
  readonly count: number;
  /** False where they may run unseen: on a node without an agent, or in another pod. */
  readonly areMissing: boolean;
}

/** Whether its processes wait for one another. Slurm names a number of tasks also to a script that starts one. */
export function hasPeers({ world, meeting, ranks }: JobRun): boolean {
  const meets = meeting !== undefined || ranks.some(({ pod }) => pod !== undefined);
  return (world ?? 0) > 1 && (meets || ranks.filter(phaseOf).length > 1);
}

/** Null for none, and where a rank has no number. */
export function unseenRanks(run: JobRun): UnseenRanks | null {
  const { world, ranks, meeting = "", kind } = run;
  const seen = new Set(ranks.flatMap(({ rank }) => rank ?? []));
  const count = (world ?? 0) - seen.size;
  if (count <= 0 || !hasPeers(run) || ranks.some((one) => one.rank === null && phaseOf(one))) return null;
  let first = 0;
  while (seen.has(first)) first += 1;
  const ofNode = Math.max(
    ...[...Map.groupBy(ranks, ({ node }) => node).values()].map(({ length }) => length),
  );
  const isOnOneNode = /^(?:localhost|127\.|\[?::1\]?:)/.test(meeting);
  const isOwnPart = kind === "kubernetes" || kind === "container";
  // Rank 0 prepares the data in most trainings. A whole node that is missing with it may be doing that.
  return { first, count, areMissing: isOnOneNode || (!isOwnPart && (first > 0 || count % ofNode !== 0)) };
}
