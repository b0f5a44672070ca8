import type { GpuStatus, JobOwner } from "@ringrift/protocol";
import type { UsageMessage } from "@ringrift/protocol/internal";
import type { SampledNode } from "./sample/sample-nodes.ts";
import { BufferedBlocks } from "./store/buffered-blocks.ts";
import { UsageReplication } from "./store/replication.ts";
import type { UsageStore } from "./store/usage-store.ts";

export { createMemoryFile } from "./store/memory-file.test.kit.ts";

/** An uninstrumented job with one process on each of the node's first GPUs. `weak` is how a hang looks. */
export interface Workload {
  readonly job: JobOwner;
  readonly gpus: number;
  readonly load: "idle" | "full" | "weak";
  readonly since: number;
}

const busIds = Array.from({ length: 8 }, (_, index) => `0000:1${index}:00.0`);

/** A healthy 8-GPU node. */
export function reportedNode(id: string, now: number, workloads: readonly Workload[] = []): SampledNode {
  const gpus = busIds.map(
    (busId, index): GpuStatus => ({
      index,
      busId,
      uuid: "",
      name: "H100",
      state: "healthy",
      reason: "",
      utilizationRatio: Number(workloads.some(({ gpus, load }) => index < gpus && load !== "idle")),
      memoryUsedBytes: null,
      memoryTotalBytes: null,
      temperatureCelsius: null,
      powerWatts: null,
    }),
  );
  const jobs = workloads.map(({ job, gpus }) => ({
    ...job,
    startedAt: null,
    omittedProcesses: 0,
    processes: busIds.slice(0, gpus).map((gpu, pid) => ({ pid, gpu, memoryBytes: 1, command: "train" })),
  }));
  const runs = workloads.map(({ job, gpus, load, since }) => ({
    ...job,
    command: "train",
    seenAt: now,
    startedAt: null,
    world: null,
    ranks: busIds.slice(0, gpus).map((gpu, pid) => ({
      pid,
      gpu,
      rank: pid,
      process: "running" as const,
      processAt: since,
      progress: null,
      load: { kind: load, at: since, usualWatts: 600 },
    })),
  }));
  return {
    id,
    role: "agent",
    retired: null,
    link: "alive",
    status: "healthy",
    labels: {},
    pendingChecks: [],
    expectedGpus: null,
    faults: [],
    gpuErrors: [],
    gpus,
    jobs,
    runs,
  };
}

/** One round of replication. @param deliver Returns false to drop the message. */
export async function replicate(
  stores: readonly (UsageStore | BufferedBlocks)[],
  now: number,
  deliver: (message: UsageMessage) => boolean = () => true,
  roomBytes: number = 0,
): Promise<void> {
  const queue: (() => Promise<void>)[] = [];
  let elapsed = 0;
  const servers: UsageReplication[] = stores.map((store, from) => {
    const send = (message: UsageMessage, to?: string): void => {
      for (const [index, peer] of servers.entries())
        if (index !== from && Number(to ?? index) === index && deliver(message))
          queue.push(() => peer.receive(String(from), message));
    };
    return new UsageReplication({
      store: store instanceof BufferedBlocks ? store : new BufferedBlocks(store),
      roomBytes: () => roomBytes,
      send,
      nowSeconds: () => elapsed,
      wallSeconds: () => now,
    });
  });
  for (const server of servers) await server.announce();
  do {
    while (queue.length > 0) await queue.shift()?.();
    elapsed += 1;
    for (const server of servers) server.tick();
  } while (servers.some((server) => server.missing().length > 0));
}
export type { Sample } from "./sample/sample.ts";
