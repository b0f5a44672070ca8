import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import type { BusyPartition } from "./busy-partition.ts";
import { type PlainJob, startPlainJob } from "./plain-job.ts";
import type { RequeueCluster } from "./requeue-cluster.ts";

/** The job's changes by the servers, as scontrol commands. */
export function changesOf(cluster: RequeueCluster, job: string): { requeues: number; reservations: number } {
  const count = (command: RegExp): number => cluster.commands().filter((line) => command.test(line)).length;
  return {
    requeues: count(new RegExp(`^requeue (.* )?${job}$`)),
    reservations: count(new RegExp(`^create reservation .*ringrift-${job}-`)),
  };
}

export async function reservationsOf(cluster: RequeueCluster, job: string): Promise<readonly string[]> {
  const output = await cluster.slurm.ask("scontrol", "--oneliner", "show", "reservation");
  assert.match(output, /^(ReservationName=|No reservations)/);
  return output.split("\n").filter((line) => line.startsWith(`ReservationName=ringrift-${job}-`));
}

/** Such as `RUNNING 1`. */
export async function stateAndRestarts(cluster: RequeueCluster, job: string): Promise<string> {
  return (await cluster.field(job, "State,RestartCnt")).replace(/\s+/, " ");
}

/** Queues competing jobs, and verifies that the first one would win. */
export async function queueBehind(
  { cluster, queue }: BusyPartition,
  job: string,
  nodeCount: number,
): Promise<readonly [string, string]> {
  const waiting = await queue(nodeCount);
  const priority = async (id: string): Promise<number> => Number(await cluster.field(id, "PriorityLong"));
  assert((await priority(waiting[0])) > (await priority(job)), "No waiting job has a higher priority.");
  return waiting;
}

export interface HangOutcome {
  readonly job: string;
  /** Whether the job runs again on all of its nodes, and the other jobs are still waiting. */
  readonly hasNodesBack: boolean;
}

/** An instrumented job fills the partition and hangs, while one-node jobs are waiting. Ends when any job starts. */
export async function hangOnFullPartition(partition: BusyPartition): Promise<HangOutcome> {
  const { cluster, nodes } = partition;
  const job = await partition.start("srun ./python /usr/bin/python3 interrupted.py hang", nodes.length);
  const waiting = await queueBehind(partition, job, 1);
  const deadline = Date.now() + 400_000;
  while (Date.now() < deadline) {
    await sleep(3000);
    const isRestarted = (await stateAndRestarts(cluster, job)) === "RUNNING 1";
    const states = await Promise.all(waiting.map((id) => cluster.field(id, "State")));
    const isOvertaken = states.some((state) => state !== "PENDING");
    if (isRestarted || isOvertaken) return { job, hasNodesBack: !isOvertaken };
  }
  throw new Error(`Job ${job} was not restarted: ${JSON.stringify(await cluster.records(job))}`);
}

export interface GpuLossOutcome {
  readonly job: PlainJob;
  readonly waiting: readonly string[];
  readonly faultyNode: string;
  /** Those of the next attempt, sorted. */
  readonly nodes: readonly string[];
  /** From the loss until all ranks of the next attempt have started. */
  readonly seconds: number;
}

/** An unmodified job runs on all nodes but one, loses a GPU and hangs. The waiting jobs need as many nodes. */
export async function loseGpuWithOneSpare(partition: BusyPartition): Promise<GpuLossOutcome> {
  const nodeCount = partition.nodes.length - 1;
  const job = await startPlainJob(partition, nodeCount);
  const waiting = await queueBehind(partition, job.id, nodeCount);
  const faultyNode = (await job.warmUp(0)).nodes.at(-1) ?? "";
  const lostAt = job.inject(0, "lost");
  const { nodes, startedAt } = await job.attempt(1);
  return { job, waiting, faultyNode, nodes: [...new Set(nodes)].sort(), seconds: startedAt - lostAt };
}
