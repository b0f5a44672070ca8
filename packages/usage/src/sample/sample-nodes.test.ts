import {
  createFault,
  type FaultKind,
  type GpuStatus,
  type JobOwner,
  type OpenFault,
} from "@ringrift/protocol";
import { type NodeAllocations, usageClasses } from "@ringrift/protocol/internal";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { reportedNode, type Workload } from "../index.test.kit.ts";
import { addInterval, intervalOf } from "../ledger/add-sample.ts";
import { emptyBlock } from "../ledger/block.ts";
import { gpuSeconds, type Rows, sumOf } from "../ledger/rows.ts";
import { slurmJob } from "../ledger.test.kit.ts";
import { type SampledNode, sampleNodes } from "./sample-nodes.ts";

const now = 1000;
const job = slurmJob(1);
const runs = (
  gpus: number,
  load: Workload["load"] = "full",
  owner: JobOwner = job,
  since: number = 0,
): SampledNode => reportedNode("n", now, [{ job: owner, gpus, load, since }]);
const pod = (id: string): JobOwner => ({ kind: "kubernetes", id, name: id, user: null });
const empty = reportedNode("n", now);
const fault = (kind: FaultKind, subject: string = "node"): OpenFault[] => [
  { ...createFault(kind, subject, "text"), ageSeconds: 0 },
];
const withLastGpu = (node: SampledNode, fields: Partial<GpuStatus>): SampledNode => ({
  ...node,
  gpus: node.gpus?.map((gpu) => (gpu.index === 7 ? { ...gpu, ...fields } : gpu)) ?? null,
});
const lost = { state: "unhealthy", utilizationRatio: null } as const;
const silent: SampledNode = { ...runs(8), gpus: null, link: "down" };
const holds = (gpus: number, fields: Partial<NodeAllocations> = {}): NodeAllocations => ({
  jobs: gpus === 0 ? [] : [{ job, gpus }],
  isComplete: true,
  outage: null,
  ...fields,
});
const drained = { outage: "drained" } as const;

/** One second of a node that had 8 GPUs before. */
function account(node: SampledNode, scheduled: NodeAllocations | null): Rows {
  const nodes = sampleNodes({
    nodes: [node],
    allocations: new Map(scheduled && [["n", scheduled]]),
    drains: [],
    now,
    wall: now,
  });
  const block = emptyBlock(0, now - 1);
  block.state = { ...block.state, nodes: [["n", 8, null]] };
  addInterval(block, intervalOf({ at: now, maxGapSeconds: 1, nodes, schedulerProblem: null }, block));
  return block.rows;
}

const cases: [string, SampledNode, NodeAllocations | null, Record<string, number>][] = [
  [
    "a GPU that is drained individually",
    withLastGpu(empty, { state: "degraded", isDrained: true }),
    holds(0),
    { free: 7, unavailable: 1 },
  ],
  [
    "a pod whose job the agent names differently",
    runs(1, "full", pod("ml/head:1")),
    holds(0, { jobs: [{ job: pod("ml/trainer"), gpus: 1 }] }),
    { inUse: 1, free: 7 },
  ],
  ["no scheduler", runs(2), null, { inUse: 2, free: 6 }],
  ["an allocation without processes", empty, holds(3), { idle: 3, free: 5 }],
  ["a partly used allocation", runs(1), holds(4), { inUse: 1, idle: 3, free: 4 }],
  ["a failed scheduler query", runs(2), holds(0, { isComplete: false }), { inUse: 2, unknown: 6 }],
  ["idle processes", runs(8, "idle"), holds(8), { idle: 8 }],
  ["a brief pause", runs(8, "idle", job, now - 30), holds(8), { inUse: 8 }],
  ["an uninstrumented hang", runs(4, "weak"), holds(6), { hung: 6, free: 2 }],
  ["a drain with a running job", runs(2), holds(2, drained), { inUse: 2, unavailable: 6 }],
  ["a drain with a validation's load", { ...runs(8), jobs: [] }, holds(0, drained), { unavailable: 8 }],
  ["load without a visible process", { ...runs(2), jobs: null }, null, { inUse: 2, unknown: 6 }],
  ["a lost GPU whose process remains", withLastGpu(runs(8), lost), holds(8), { inUse: 7, unavailable: 1 }],
  [
    "a lost GPU in a smaller allocation",
    withLastGpu(runs(3), lost),
    holds(4),
    { inUse: 3, unavailable: 1, free: 4 },
  ],
  ["a faulty GPU that a job uses", withLastGpu(runs(8), { state: "unhealthy" }), holds(8), { inUse: 8 }],
  ["an unreadable GPU", withLastGpu(empty, { ...lost, state: "unknown" }), holds(0), { unknown: 1, free: 7 }],
  ["missing GPUs", { ...empty, gpus: [], expectedGpus: 8 }, null, { unavailable: 8 }],
  ["a full disk but no drain", { ...empty, faults: fault("disk_full") }, holds(0), { free: 8 }],
  ["an outage", { ...silent, faults: fault("node_down") }, holds(4), { unavailable: 8 }],
  ["a stopped agent", { ...runs(8), link: "down", faults: fault("agent_stopped") }, holds(8), { unknown: 8 }],
  ["a late heartbeat", { ...runs(8), link: "suspect" }, holds(8), { inUse: 8 }],
  ["no GPU report yet", { ...empty, gpus: null }, holds(0), { unknown: 8 }],
  ["an outage that only the scheduler reports", silent, holds(2, { outage: "down" }), { unavailable: 8 }],
  [
    "an outage during a drain",
    { ...silent, faults: fault("node_down") },
    holds(2, drained),
    { unavailable: 8 },
  ],
  ["a stopped agent and a drain", silent, holds(2, drained), { unknown: 2, unavailable: 6 }],
  [
    "the owner's SSH session",
    runs(2, "full", { ...job, kind: "user", id: "ada" }),
    holds(2),
    { inUse: 2, free: 6 },
  ],
  [
    "another user's process",
    runs(2, "full", { kind: "user", id: "x", name: "", user: "x" }),
    holds(2),
    { inUse: 2, idle: 2, free: 4 },
  ],
];

it.each(cases)("classifies a node with %s", (_, node, scheduled, expected) => {
  const row = account(node, scheduled).cluster();
  expect(
    Object.fromEntries(usageClasses.filter((name) => row[name] !== 0).map((name) => [name, row[name]])),
  ).toEqual(expected);
});

it("gives a retired node no capacity", () => {
  const retired = { reason: "RMA", at: 0 };
  expect(gpuSeconds(account({ ...empty, retired }, null).cluster())).toBe(0);
});

it("dates a hang by the wall clock, and finds the cause of each agent's outage", () => {
  const nodes: SampledNode[] = [
    runs(4, "weak", job, 100),
    { ...empty, id: "drained" },
    { ...empty, id: "down", link: "down", faults: fault("node_down") },
    { ...empty, id: "server", role: "server" },
  ];
  const samples = sampleNodes({
    nodes,
    allocations: new Map([["n", holds(4)]]),
    drains: [{ node: "drained" }],
    now,
    wall: now + 5000,
  });
  expect(samples.map(({ cause, hasScheduler }) => [cause?.name, hasScheduler])).toEqual([
    [undefined, true],
    ["Drained", false],
    ["Node down", false],
  ]);
  expect(samples[0]?.shares[0]?.hang?.since).toBe(5100);
});

it("does not charge a drain to a drill", () => {
  const faults = fault("drill", "drill:1").map((each) => ({ ...each, severity: "critical" as const }));
  const rows = account({ ...empty, faults }, holds(0, drained));
  expect([...rows.of("fault").values()]).toMatchObject([{ label: "Drained", unavailable: 8 }]);
});

it("splits a shared GPU between its jobs", () => {
  const workloads = [1, 2].map((id): Workload => ({ job: slurmJob(id), gpus: 1, load: "full", since: 0 }));
  expect([
    ...account(reportedNode("n", now, workloads), null)
      .of("job")
      .values(),
  ]).toMatchObject([{ inUse: 0.5 }, { inUse: 0.5 }]);
});

it("counts every GPU once, whatever the agent and the scheduler report", async () => {
  const scheduled = fc.record({
    jobs: fc.array(
      fc.record({
        job: fc.nat(3).map((id) => slurmJob(id)),
        gpus: fc.nat(70).map((sevenths) => sevenths / 7),
      }),
      { maxLength: 4 },
    ),
    isComplete: fc.boolean(),
    outage: fc.constantFrom(null, "drained", "down"),
  });
  await fc.assert(
    fc.property(fc.constantFrom(...cases.map(([, node]) => node)), scheduled, (node, allocations) => {
      const rows = account(node, allocations);
      const total = rows.cluster();
      expect(gpuSeconds(total)).toBeCloseTo(8);
      expect(sumOf([...rows.of("fault").values()]).unavailable).toBeCloseTo(total.unavailable);
      const { inUse, idle, hung } = sumOf([...rows.of("job").values()]);
      expect(inUse + idle + hung).toBeCloseTo(total.inUse + total.idle + total.hung);
    }),
    { seed: 83, numRuns: 300 },
  );
});
