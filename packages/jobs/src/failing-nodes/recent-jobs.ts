// core: pure
import type { FinishedJob } from "@ringrift/protocol/internal";

/** The recent jobs of each node, the latest first. */
export type RecentJobs = ReadonlyMap<string, readonly FinishedJob[]>;

export const historyLimits = {
  seconds: 21_600,
  perNode: 150,
  /** For each result, so that one array cannot displace the jobs of others. */
  perWorkload: 50,
} as const;

/** One script of one user. Names are ignored, because a sweep varies them. */
export function workloadOf({ user, script }: FinishedJob): string {
  return `${user} ${script}`;
}

/** Adds a listing, which can repeat known jobs. */
export function addJobs(history: RecentJobs, listed: readonly FinishedJob[], now: number): RecentJobs {
  const byNode = new Map(Array.from(history, ([node, jobs]) => [node, [...jobs]]));
  for (const job of listed)
    for (const node of job.nodes) if (!byNode.get(node)?.push(job)) byNode.set(node, [job]);
  for (const [node, jobs] of byNode) {
    const recent = jobs.filter(({ endedAt }) => now - endedAt < historyLimits.seconds);
    const unique = [...new Map(recent.map((job) => [`${job.id} ${job.endedAt}`, job])).values()];
    const groups = Map.groupBy(unique.sort(latestFirst), (job) => `${job.hasFailed} ${workloadOf(job)}`);
    const kept = [...groups.values()].flatMap((group) => group.slice(0, historyLimits.perWorkload));
    if (kept.length === 0) byNode.delete(node);
    else byNode.set(node, kept.sort(latestFirst).slice(0, historyLimits.perNode));
  }
  return byNode;
}

/** When the latest successful job started. Its end proves less: a long job can outlast the start of a problem. */
export function lastSuccessAt(jobs: readonly FinishedJob[] = []): number {
  return Math.max(0, ...jobs.map(({ hasFailed, startedAt }) => (hasFailed ? 0 : startedAt)));
}

export function latestFirst(a: FinishedJob, b: FinishedJob): number {
  return b.endedAt - a.endedAt || Number(b.id) - Number(a.id);
}
