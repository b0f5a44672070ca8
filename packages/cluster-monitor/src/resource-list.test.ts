import { runningJobs } from "@ringrift/jobs";
import type { GpuStatus, NodeHealth, NodeJob } from "@ringrift/protocol";
import { resourceListSchema } from "@ringrift/protocol/internal";
import { node } from "@ringrift/protocol/test-kit";
import { describe, expect, it } from "vitest";
import { composeResources } from "./resource-list.ts";

const now = 10_000;

function gpu(busId: string, fields: Partial<GpuStatus> = {}): GpuStatus {
  const values = { memoryUsedBytes: 0, memoryTotalBytes: 80e9, temperatureCelsius: 40, powerWatts: 90 };
  return {
    index: 0,
    uuid: busId,
    busId,
    name: "H100",
    state: "healthy",
    reason: "",
    utilizationRatio: 0,
    ...values,
    ...fields,
  };
}

function job(...gpus: readonly string[]): NodeJob {
  const processes = gpus.map((busId, pid) => ({ pid, gpu: busId, memoryBytes: 1, command: "train.py" }));
  return {
    kind: "slurm",
    id: "7",
    name: "train",
    user: "ann",
    startedAt: 0,
    processes,
    omittedProcesses: 0,
  };
}

const use = (cores: number, cpu: number, memory = 0.5) => ({
  cpuCores: cores,
  cpuUtilizationRatio: cpu,
  memoryUsedRatio: memory,
  gpuUtilizationRatio: null,
});

const resources = (nodes: readonly NodeHealth[], drained: readonly string[] = []) =>
  resourceListSchema.parse(
    composeResources({
      nodes,
      drained: new Set(drained),
      running: runningJobs(nodes, now),
      nowSeconds: now,
      wallSeconds: now,
    }),
  );

describe("the resources of a cluster", () => {
  it("tells busy GPUs from idle ones, and counts neither a broken GPU nor a drained node as usable", () => {
    const gpus = [gpu("a"), gpu("b"), gpu("c", { utilizationRatio: 0.9 }), gpu("d", { state: "unhealthy" })];
    const [all] = resources(
      [
        node({ id: "gpu-1", gpus, jobs: [job("a")], resources: use(64, 0.25) }),
        node({ id: "gpu-2", gpus: [gpu("a")], jobs: [], resources: use(64, 0) }),
        node({ id: "gpu-3", gpus: [gpu("a")], jobs: [], state: "offline", link: "down" }),
      ],
      ["gpu-2"],
    ).groups;
    expect(all).toMatchObject({
      by: "all",
      nodes: { total: 3, usable: 1 },
      gpus: { total: 6, usable: 3, busy: 2, idle: 1 },
      cpuCores: { total: 128, usable: 64, busy: 16, idle: 48 },
    });
  });

  it("are grouped by model, provider and label, the largest group first", () => {
    const a100 = gpu("a", { name: "A100" });
    const { groups, omittedGroups } = resources([
      node({ id: "gpu-1", gpus: [a100], provider: "lambda", labels: { rack: "r1" } }),
      node({ id: "gpu-2", gpus: [gpu("a"), gpu("b")], labels: { rack: "r2" } }),
    ]);
    expect(groups.map(({ by, name, gpus }) => [by, name, gpus.total])).toEqual([
      ["all", "", 3],
      ["model", "H100", 2],
      ["label", "rack=r2", 2],
      ["model", "A100", 1],
      ["provider", "lambda", 1],
      ["label", "rack=r1", 1],
    ]);
    expect(omittedGroups).toBe(0);
  });

  it("stay a short answer where each node has a label of its own", () => {
    const nodes = Array.from({ length: 600 }, (_, index) =>
      node({ id: `n${index}`, labels: { host: `n${index}` } }),
    );
    const { groups, omittedGroups } = resources(nodes);
    expect([groups.length, omittedGroups]).toEqual([501, 100]);
  });

  it("call neither busy nor idle what is not known", () => {
    const unseen = gpu("a", { utilizationRatio: null });
    const { groups, idleNodes, unknownNodes } = resources([
      node({ id: "gpu-1", gpus: [unseen], jobs: null }),
      node({ id: "orin-1", gpus: [unseen], jobs: [] }),
      node({ id: "gpu-2", gpus: null, expectedGpus: 8 }),
    ]);
    expect(groups[0]?.gpus).toEqual({ total: 10, usable: 2, busy: 0, idle: 0 });
    expect(idleNodes).toEqual([]);
    expect(unknownNodes).toEqual(["gpu-2"]);
  });
});

describe("the nodes that idle or have too much to do", () => {
  it("are those whose GPUs nobody uses, and those without GPUs whose processor rests", () => {
    const { idleNodes } = resources([
      node({ id: "gpu-1", gpus: [gpu("a"), gpu("b")], jobs: [], resources: use(8, 0.99) }),
      node({ id: "gpu-2", gpus: [gpu("a")], jobs: [job("a")], resources: use(8, 0.01) }),
      node({ id: "cpu-1", gpus: [], jobs: [], resources: use(8, 0.04) }),
    ]);
    expect(idleNodes).toEqual([
      { node: "gpu-1", gpus: 2, reason: "2 GPUs unused" },
      { node: "cpu-1", gpus: 0, reason: "CPU utilization is 4%" },
    ]);
  });

  it("are also those whose only job holds its GPUs and lets them rest", () => {
    const { processes: _, omittedProcesses: __, ...owner } = job("a");
    const rank = {
      pid: 0,
      rank: 0,
      gpu: "a",
      process: "running",
      processAt: 0,
      load: { kind: "idle", at: now - 7200, usualWatts: null },
      progress: null,
    } as const;
    const run = { ...owner, command: "train.py", seenAt: now, world: null, ranks: [rank] };
    const { idleNodes } = resources([node({ gpus: [gpu("a")], jobs: [job("a")], runs: [run] })]);
    expect(idleNodes).toEqual([{ node: "gpu-1", gpus: 1, reason: "1 GPU held by job 7, idle for 2 h" }]);
  });

  it("have too little processor or memory left, whatever their GPUs do", () => {
    const busy = gpu("a", { utilizationRatio: 1 });
    const { overloadedNodes } = resources([
      node({ id: "gpu-1", gpus: [busy], resources: use(8, 0.5, 0.97) }),
      node({ id: "gpu-2", gpus: [busy], resources: use(8, 0.5) }),
    ]);
    expect(overloadedNodes).toEqual([{ node: "gpu-1", gpus: 1, reason: "memory utilization is 97%" }]);
  });
});
