import type { SchedulerAdapter } from "./adapter.ts";
import { countJobs, type JobCount, unknownJobs } from "./job-count.ts";
import type { SlurmWorker } from "./kubernetes/pod.ts";
import type { Freshness } from "./kubernetes/queries.ts";
import { matchNodes } from "./node-matches.ts";
import { unlessSlow } from "./query-pacing.ts";

/** A poll must still get the count from Slurm if the agent hangs. */
const agentWaitMs = { cached: 2000, fresh: 10_000 } as const;

interface WorkerSources {
  /** Undefined if this host has no Slurm commands. */
  readonly slurm: Pick<SchedulerAdapter, "nodeNames" | "look" | "recheckDrains"> | undefined;
  /** The Slurm jobs that have processes on a Kubernetes node. Null if its agent cannot tell. */
  readonly agentJobs: (node: string) => Promise<readonly string[] | null>;
}

/** The Slurm jobs in a worker pod. It is empty only if Slurm or the agent confirms it, and no source contradicts that. */
export async function countWorkerJobs(
  { slurm, agentJobs }: WorkerSources,
  worker: SlurmWorker,
  freshness: Freshness,
): Promise<JobCount> {
  const [inSlurm, onHost] = await Promise.all([
    slurm && slurmJobs(slurm, worker, freshness),
    unlessSlow(agentJobs(worker.node), agentWaitMs[freshness]).then((ids) => ids && countJobs(ids)),
  ]);
  const counts = [inSlurm, onHost].filter((count) => count != null);
  return counts.find(({ jobs }) => jobs) ?? (worker.isActive ? undefined : counts[0]) ?? unknownJobs;
}

/** Null if this Slurm is unreachable or does not have the worker. A node that is not drained can get a job at any time. */
async function slurmJobs(
  slurm: NonNullable<WorkerSources["slurm"]>,
  { slurmName }: SlurmWorker,
  freshness: Freshness,
): Promise<JobCount | null> {
  const [name] = matchNodes((await slurm.nodeNames?.().catch(() => [])) ?? [], [slurmName]).keys();
  if (name === undefined) return null;
  const drain =
    freshness === "fresh"
      ? (await slurm.look(name))?.drain
      : (await slurm.recheckDrains?.([]))?.find(({ node, state }) => node === name && state === undefined);
  return drain ?? unknownJobs;
}
