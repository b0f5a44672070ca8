// core: pure
import type { FinishedJob } from "@ringrift/protocol/internal";
import { lastSuccessAt, latestFirst, type RecentJobs, workloadOf } from "./recent-jobs.ts";

const streakLimits = {
  minFailures: 6,
  /** The failures of one workload have a common cause, so further ones add no evidence. */
  failuresPerWorkload: 3,
  /** One user's scripts can share a broken environment. 2 suffice if one of them succeeds elsewhere. */
  unprovenScripts: 3,
  /** More nodes than this are blamed only if one of their workloads succeeds elsewhere at the same time. */
  unprovenNodes: 2,
  /** How many such streaks may be expected by chance, given the failures of the other nodes. */
  maxChance: 0.01,
  /** Failures on other nodes are related if they end at most this long before a streak. */
  relatedSeconds: 600,
} as const;

export type Verdict =
  /** `failures`: those that count against the node, the latest first. `peerJobs`: the same workloads elsewhere. */
  | { readonly type: "failing"; readonly failures: Jobs; readonly peerJobs: Jobs }
  | { readonly type: "widespread" | "unproven" };

type Jobs = readonly FinishedJob[];

interface Peers {
  readonly byWorkload: ReadonlyMap<string, Jobs>;
  /** The number of pairs of a node and a workload, and the share of them whose latest job failed. */
  readonly trials: number;
  readonly failureRatio: number;
}

/** Judges each node with a long enough streak: failures since its last successful job. */
export function judgeStreaks(history: RecentJobs, nodeCount: number): ReadonlyMap<string, Verdict> {
  const streaks = findStreaks(history);
  // Otherwise two bad nodes would excuse each other.
  const peers = peersOf(
    [...history].flatMap(([node, jobs]) => (streaks.has(node) ? [] : [jobs])),
    streaks,
  );
  const ends = Array.from(streaks.values(), (streak) => spanOf(streak)[1]);
  const maxNodes = Math.min(streakLimits.unprovenNodes, nodeCount - 1);
  return new Map(
    Array.from(streaks, ([node, streak]) => {
      const related = ends.filter((end) => end >= spanOf(streak)[0] - streakLimits.relatedSeconds);
      return [node, judge(streak, peers, related.length > maxNodes)];
    }),
  );
}

function findStreaks(history: RecentJobs): ReadonlyMap<string, Jobs> {
  const successAt = new Map(Array.from(history, ([node, jobs]) => [node, lastSuccessAt(jobs)]));
  // A multi-node job counts against a node once all its other nodes have run a job successfully.
  const isOwn = (node: string, { nodes, endedAt }: FinishedJob): boolean =>
    nodes.every((other) => (other === node) === endedAt > (successAt.get(other) ?? 0));
  const streaks = Array.from(
    history,
    ([node, jobs]) => [node, jobs.filter((job) => job.hasFailed && isOwn(node, job))] as const,
  );
  return new Map(streaks.filter(([, streak]) => isEnough(Map.groupBy(streak, workloadOf).values())));
}

function peersOf(ofNodes: readonly Jobs[], streaks: ReadonlyMap<string, Jobs>): Peers {
  const suspected = new Set([...streaks.values()].flat());
  const own = ofNodes.map((jobs) => jobs.filter((job) => !suspected.has(job)));
  const latest = own.flatMap((jobs) => Array.from(Map.groupBy(jobs, workloadOf).values(), ([job]) => job));
  return {
    byWorkload: Map.groupBy(new Set(own.flat()), workloadOf),
    trials: latest.length,
    // The 2 keeps a single failure elsewhere from explaining any streak.
    failureRatio: latest.filter((job) => job?.hasFailed).length / (latest.length + 2),
  };
}

function judge(streak: Jobs, peers: Peers, isAmongMany: boolean): Verdict {
  const [first, last] = spanOf(streak);
  const workloads = [...Map.groupBy(streak, workloadOf)].flatMap(([workload, jobs]) => {
    const elsewhere = peers.byWorkload.get(workload) ?? [];
    const failed = elsewhere.filter(
      ({ hasFailed, endedAt }) => hasFailed && endedAt >= first - streakLimits.relatedSeconds,
    );
    const succeeded = elsewhere.filter(({ hasFailed }) => !hasFailed);
    // A success before or after a cluster-wide failure says nothing about it.
    const concurrent = succeeded.filter(({ startedAt }) => startedAt > first && startedAt <= last).length;
    const isBroken = 2 * failed.length > concurrent;
    return isBroken ? [] : { workload, jobs, elsewhere, concurrent, isProven: succeeded.length > 0 };
  });
  if (isAmongMany && !workloads.some(({ concurrent }) => concurrent > 0)) return { type: "widespread" };
  // A sweep can generate a script for each job, so a user's single-use scripts count as one.
  const groups = Array.from(
    Map.groupBy(workloads, ({ workload, jobs, isProven }) =>
      jobs.length > 1 || isProven ? workload : jobs[0]?.user,
    ).values(),
    (group) => group.flatMap(({ jobs }) => jobs),
  );
  const failures = groups.flat().sort(latestFirst);
  const proven = workloads.flatMap(({ jobs, isProven }) => (isProven ? jobs : []));
  const isDiverse =
    new Set(failures.map(({ user }) => user)).size > 1 ||
    proven.length > 0 ||
    groups.length >= streakLimits.unprovenScripts;
  const chance = peers.trials * peers.failureRatio ** Math.max(weightOf(groups), proven.length);
  if (isEnough(groups) && isDiverse && chance <= streakLimits.maxChance)
    return { type: "failing", failures, peerJobs: workloads.flatMap(({ elsewhere }) => elsewhere) };
  return { type: "unproven" };
}

function weightOf(groups: Iterable<Jobs>): number {
  return [...groups].reduce((sum, { length }) => sum + Math.min(length, streakLimits.failuresPerWorkload), 0);
}

function isEnough(groups: Iterable<Jobs>): boolean {
  return weightOf(groups) >= streakLimits.minFailures;
}

function spanOf(streak: Jobs): readonly [firstEnd: number, lastEnd: number] {
  return [streak.at(-1)?.endedAt ?? 0, streak[0]?.endedAt ?? 0];
}
