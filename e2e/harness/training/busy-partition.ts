import { waitFor } from "../cluster/program.ts";
import type { SlurmVersion } from "../services/slurm-installation.ts";
import { competitor, jobOwners, urgentQos } from "../services/slurm-site.ts";
import { type RequeueCluster, type RequeueClusterOptions, startRequeueCluster } from "./requeue-cluster.ts";

/** A partition with its own nodes, job owner and queue, so that scenarios can run side by side. */
export interface BusyPartition {
  readonly cluster: RequeueCluster;
  readonly nodes: readonly string[];
  /** Starts a consenting job on whole nodes, with a time limit of 1 hour unless the options set one. */
  start(script: string, nodeCount: number, ...options: string[]): Promise<string>;
  /** Queues two jobs that need this many nodes. The first has a higher priority than the owner's jobs. */
  queue(nodeCount: number): Promise<readonly [string, string]>;
}

export interface BusyCluster {
  readonly cluster: RequeueCluster;
  partition(name: string): BusyPartition;
}

/** A site that allows reservations and many restarts. @param sizes The number of nodes of each partition. */
export async function startBusyCluster(
  version: SlurmVersion,
  sizes: Readonly<Record<string, number>>,
  options: Pick<RequeueClusterOptions, "servers" | "gpus"> = {},
): Promise<BusyCluster> {
  const nodesOf = (name: string): string[] =>
    Array.from({ length: sizes[name] ?? 0 }, (_, index) => `${name}${index + 1}`);
  const names = Object.keys(sizes);
  const cluster = await startRequeueCluster(version, {
    isSite: true,
    partitions: Object.fromEntries(names.map((name) => [name, nodesOf(name)])),
    graceSeconds: 10,
    clusterRestarts: 100,
    rules: ["requeueReservations: true", "requeueLimit: 50"],
    ...options,
  });
  const partition = (name: string): BusyPartition => {
    const owner = jobOwners[names.indexOf(name)];
    if (owner === undefined) throw new Error(`Partition ${name} has no job owner.`);
    const request = (nodeCount: number): string[] =>
      `--partition=${name} --nodes=${nodeCount} --exclusive --time=60`.split(" ");
    return {
      cluster,
      nodes: nodesOf(name),
      start: async (script, nodeCount, ...own) => {
        const consent = ["--requeue", "--open-mode=append", "--comment=ringrift:requeue=50"];
        const job = await cluster.sbatch(owner, script, [...request(nodeCount), ...consent, ...own]);
        await waitFor(`job ${job} to start`, async () => /RUNNING/.exec(await cluster.field(job, "State")));
        return job;
      },
      queue: async (nodeCount) => [
        await cluster.sbatch(competitor, "sleep 3600", [...request(nodeCount), `--qos=${urgentQos}`]),
        await cluster.sbatch(competitor, "sleep 3600", request(nodeCount)),
      ],
    };
  };
  return { cluster, partition };
}
