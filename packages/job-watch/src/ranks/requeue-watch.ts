import type { NodeRun } from "@ringrift/protocol";
import { type RequeueTarget, readRequeueTarget } from "@ringrift/scheduler/internal/job-ends";
import { isSameRun, type KnownRank } from "./known-rank.ts";
import { requeueOf } from "./run-requeue.ts";

/** Shorter jobs cost Slurm no query. No hang is detected this early. */
const minAgeSeconds = 30;
const retrySeconds = 600;

interface Query {
  readonly at: number;
  target?: RequeueTarget;
}

/** Adds `requeue` to the runs of Slurm jobs. It queries Slurm once per job, in the background. */
export function createRequeueWatch(
  nowSeconds: () => number,
): (runs: readonly NodeRun[], ranks: readonly KnownRank[], signal: AbortSignal) => readonly NodeRun[] {
  const queries = new Map<string, Query>();
  let isQuerying = false;

  function isDue({ id, startedAt, ranks }: NodeRun): boolean {
    // The node of rank 0 queries for all. Otherwise a large job would send one request per node at the same time.
    if (ranks.every(({ rank }) => rank !== null && rank > 0)) return false;
    const last = queries.get(id);
    if (last === undefined) return nowSeconds() - (startedAt ?? 0) >= minAgeSeconds;
    return last.target === undefined && nowSeconds() - last.at >= retrySeconds;
  }

  async function queryAll(jobs: readonly NodeRun[], signal: AbortSignal): Promise<void> {
    isQuerying = true;
    for (const { id } of jobs) {
      const query: Query = { at: nowSeconds() };
      queries.set(id, query);
      query.target = await readRequeueTarget(process.env, id, signal);
    }
    isQuerying = false;
  }

  return (runs, ranks, signal) => {
    const jobs = runs.filter(({ kind }) => kind === "slurm");
    for (const id of queries.keys()) if (!jobs.some((job) => job.id === id)) queries.delete(id);
    if (!isQuerying) void queryAll(jobs.filter(isDue), signal);
    return runs.map((run) => {
      if (run.kind !== "slurm") return run;
      const own = ranks.filter((rank) => isSameRun(rank, { owner: run }));
      const requeue = requeueOf(own, queries.get(run.id)?.target);
      return requeue === undefined ? run : { ...run, requeue };
    });
  };
}
