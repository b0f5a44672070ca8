import { createFault, type FaultKind, type OpenFault } from "@ringrift/protocol";
import {
  type NodeAllocations,
  type Reliability,
  type Repair,
  reliabilitySchema,
} from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import { reportedNode } from "../index.test.kit.ts";
import { HourOutcomes } from "../ledger/outcomes.ts";
import { previousPeriod } from "../ledger/periods.ts";
import { at, endedJob, memoryStore, node, queryAt, record, report } from "../ledger.test.kit.ts";
import { UsageRecorder } from "../recorder.ts";
import { type SampledNode, sampleNodes } from "../sample/sample-nodes.ts";
import type { UsageStore } from "../store/usage-store.ts";
import { type ReliabilityQuery, reliabilityReport } from "./reliability-report.ts";

/** How gpu-1 differs from a healthy, schedulable node. */
interface State extends Partial<SampledNode>, Partial<Pick<NodeAllocations, "outage" | "isFailure">> {
  readonly repair?: Repair;
  readonly isDrained?: boolean;
}

const fault = (
  kind: FaultKind,
  subject: string = "node",
  severity: OpenFault["severity"] = "critical",
): OpenFault => ({
  ...createFault(kind, subject, kind),
  severity,
  ageSeconds: 0,
});
const healthy: State = {};
const drained: State = { outage: "drained" };
const down: State = { link: "down", gpus: null, status: "unhealthy", faults: [fault("node_down")] };
const portDown: State = { status: "unhealthy", faults: [fault("port_down", "port:mlx5_0")] };
const faulty: State = { ...portDown, ...drained };
const repair = (state: Repair["state"], hour: number, fields: Partial<Repair> = {}): Repair => ({
  node: "gpu-1",
  alert: "a",
  kind: null,
  state,
  steps: [{ step: "validate", state: state === "failed" ? "failed" : "done", at: at(hour), detail: "" }],
  ...fields,
});

/** Each state lasts for the hour before its sample, and is recorded by a new leader. gpu-2 is always healthy. */
async function recordStates(
  states: readonly State[],
  store: UsageStore = memoryStore(),
  start: number = 0,
): Promise<UsageStore> {
  for (const [index, { outage = null, isFailure, isDrained, repair, ...fields }] of states.entries()) {
    const now = at(start + index);
    const nodes = sampleNodes({
      nodes: [
        { ...reportedNode("gpu-1", now), labels: { rack: "r1" }, ...fields },
        { ...reportedNode("gpu-2", now), labels: { rack: "r2" } },
      ],
      allocations: new Map([
        ["gpu-1", { jobs: [], isComplete: true, outage, ...(isFailure && { isFailure }) }],
      ]),
      drains: isDrained ? [{ node: "gpu-1" }] : [],
      repairs: repair && [repair],
      now,
      wall: now,
    });
    await record(store, [start + index], nodes, 1);
  }
  return store;
}

async function reliability(
  store: UsageStore,
  hours: number,
  fields: Partial<ReliabilityQuery> = {},
): Promise<Reliability> {
  const query = { ...queryAt(hours + 0.01), currentProfile: () => null, ...fields };
  return reliabilitySchema.parse(await reliabilityReport(store, query));
}

async function outcomeOf(...states: readonly State[]): Promise<object> {
  const { current, by } = await reliability(
    await recordStates([healthy, ...states, healthy]),
    states.length + 1,
  );
  return {
    faults: Object.fromEntries(
      by.fault.rows.filter(({ faults }) => faults > 0).map(({ name, faults }) => [name, faults]),
    ),
    returns: current?.returns,
    automatic: current?.automaticReturns,
    planned: current?.plannedOutages,
    downHours: (current?.gpuHours.down ?? 0) / 8,
    plannedHours: (current?.gpuHours.planned ?? 0) / 8,
  };
}

const port = { "Network port down": 1 };
const xid79: State = {
  ...drained,
  faults: [fault("gpu_lost", "gpu:a")],
  gpuErrors: [{ gpu: "a", xid: 79, severity: "critical" } as SampledNode["gpuErrors"][number]],
};

it.each<[string, State[], object]>([
  [
    "a fault lasts through its drain and reboot",
    [faulty, down, drained],
    { faults: port, returns: 1, downHours: 3, planned: 0 },
  ],
  [
    "an unhealthy node that nobody drains has a fault",
    [portDown],
    { faults: port, returns: 1, downHours: 0 },
  ],
  ["an unconfirmed fault does not count", [{ ...portDown, status: "degraded" }], { faults: {}, returns: 0 }],
  [
    "a fault that relapses before its recovery is confirmed is one",
    [portDown, { status: "unhealthy" }, portDown],
    { faults: port },
  ],
  [
    "a fault that a restarted agent finds again is one",
    [portDown, { pendingChecks: ["ports"] }, portDown],
    { faults: port },
  ],
  ["a later diagnosis renames the fault", [down, faulty], { faults: port, returns: 1, downHours: 2 }],
  [
    "a driver upgrade is planned",
    [
      drained,
      { ...drained, faults: [fault("gpu_lost", "gpu:a")] },
      { ...down, outage: "down", isDrained: true },
    ],
    { faults: {}, returns: 0, planned: 1, plannedHours: 3, downHours: 0 },
  ],
  [
    "an Xid during planned work is a fault",
    [drained, xid79],
    { faults: { "Xid 79": 1 }, planned: 1, plannedHours: 1, downHours: 1 },
  ],
  [
    "a fault that outlasts the work is not planned",
    [drained, { ...faulty, faults: [{ ...fault("port_down"), ageSeconds: 3600 }] }],
    { faults: port },
  ],
  ["a node that is down after its undrain has a fault", [drained, down], { faults: { "Node down": 1 } }],
  [
    "an Xid that only needs a reset names its fault",
    [{ ...xid79, gpuErrors: [{ gpu: "a", xid: 48, severity: "error" } as never] }],
    { faults: { "Xid 48": 1 } },
  ],
  [
    "a clean shutdown is planned",
    [{ link: "left", gpus: null, outage: "down" }, { outage: "down" }],
    { faults: {}, planned: 1 },
  ],
  [
    "Slurm's own drain is a fault",
    [{ ...drained, isFailure: true }],
    { faults: { "Drained by the scheduler": 1 } },
  ],
  [
    "a drain for a warning is a fault",
    [{ ...drained, faults: [fault("gpu_needs_reset", "node", "warning")] }],
    { returns: 1, planned: 0 },
  ],
  [
    "an automatic repair resolves a fault",
    [faulty, { repair: repair("completed", 1.5) }],
    { returns: 1, automatic: 1 },
  ],
  [
    "an earlier repair does not",
    [healthy, faulty, { repair: repair("completed", 0.5) }],
    { returns: 1, automatic: 0 },
  ],
  [
    "a manual repair does not",
    [faulty, { repair: repair("completed", 1.5, { manual: { by: "ada", keepsDrain: false } }) }],
    { automatic: 0 },
  ],
  [
    "a repair that failed first does not",
    [{ ...faulty, repair: repair("failed", 0.5) }, { repair: repair("completed", 1.5) }],
    { returns: 1, automatic: 0 },
  ],
])("%s", async (_, states, expected) => {
  const outcome = await outcomeOf(...states);
  for (const [name, value] of Object.entries(expected)) expect(outcome).toHaveProperty(name, value);
});

const outagesOf = (...hours: readonly number[]): State[] => [
  healthy,
  ...hours.flatMap((length) => [...Array.from({ length }, () => faulty), healthy]),
];

it("gives rates and durations from 5 faults, without planned and unmonitored time", async () => {
  const silent: State = { link: "down", gpus: null };
  const states = [...outagesOf(1, 1, 2, 3, 8, 1), drained, drained, healthy, silent, healthy];
  const store = await recordStates(states);
  const { current, by, series, openOutages } = await reliability(store, states.length - 1);
  const inServiceHours = 2 * 27 - 16 - 2 - 1;
  expect(current).toMatchObject({
    gpuHours: { inService: 8 * inServiceHours, down: 8 * 16, planned: 8 * 2, unmonitored: 8 },
    availability: inServiceHours / (inServiceHours + 16),
    faults: 6,
    faultyNodes: 1,
    faultsPer1000NodeDays: 6000 / (inServiceHours / 24),
    mtbfSeconds: (inServiceHours * 3600) / 6,
    medianReturnSeconds: 1.5 * 3600,
    meanReturnSeconds: (16 * 3600) / 6,
    automaticShare: 0,
  });
  expect(by.rack.rows.map(({ name, faults, availability }) => [name, faults, availability])).toEqual([
    ["r1", 6, 8 / 24],
    ["r2", 0, 1],
  ]);
  expect(by.node.rows.map(({ name, faults }) => [name, faults])).toEqual([["gpu-1", 6]]);
  expect(by.model.rows.map(({ name, faults }) => [name, faults])).toEqual([["H100", 6]]);
  expect(series.slice(0, 2).map(({ availability }) => availability)).toEqual([0.5, 1]);
  expect(series[22]?.availability).toBe(1);
  expect(series.reduce((sum, { faults }) => sum + (faults ?? 0), 0)).toBe(6);
  expect(openOutages).toBe(0);
  const { rows } = await report(store, 27.1, { by: "fault" });
  expect(rows.find(({ name }) => name === "Network port down")?.incidents).toBe(6);
});

it("averages nothing from 4 faults, and counts the outage that is still open", async () => {
  const states = [...outagesOf(4, 4, 4), ...Array.from({ length: 9 }, () => faulty)];
  const { current, openOutages } = await reliability(await recordStates(states), states.length - 1);
  expect(current).toMatchObject({ faults: 4, returns: 3, faultsPer1000NodeDays: null, mtbfSeconds: null });
  expect(current).toMatchObject({ medianReturnSeconds: null, meanReturnSeconds: null, automaticShare: null });
  expect(openOutages).toBe(1);
  expect((await reliability(await recordStates(outagesOf(1)), 2)).current?.availability).toBeNull();
});

it("gives no duration to an outage whose start or end was not observed", async () => {
  const store = await recordStates([faulty, faulty, healthy, faulty]);
  await recordStates([healthy], store, 9);
  expect((await reliability(store, 9)).current).toMatchObject({ faults: 2, returns: 0 });
});

it("compares with the previous period, and says that its records are partial", async () => {
  const store = await recordStates([...outagesOf(1, 1), ...outagesOf(1, 1, 1)]);
  const { current, previous, notes } = await reliability(store, 11, { from: at(5) });
  expect([current?.faults, previous?.faults]).toEqual([3, 2]);
  expect(notes.map(({ code }) => code)).toEqual(["partial_previous"]);
  expect((await reliability(store, 11)).previous).toBeNull();
  expect(await reliability(memoryStore(), 11)).toMatchObject({
    current: null,
    notes: [{ code: "no_data" }],
  });
});

it("compares calendar months with calendar months", () => {
  const [from, to] = [Date.UTC(2027, 2) / 1000, Date.UTC(2027, 3) / 1000];
  expect(previousPeriod({ from, to })).toEqual({ from: Date.UTC(2027, 1) / 1000, to: from });
  expect(previousPeriod({ from, to: from + 7200 })).toEqual({ from: from - 7200, to: from });
});

it("counts interruptions by their cause, and those that were restarted", async () => {
  const store = await recordStates([healthy, healthy, faulty, healthy]);
  const outcomes = new HourOutcomes();
  for (const [id, verdict] of (
    ["node", "node", "node", "network", "storage", "job", "unknown", null] as const
  ).entries())
    outcomes.add(endedJob(id, 1.5, verdict), false, id < 2 || verdict === "job");
  const recorder = new UsageRecorder(store);
  await recorder.setOutcomes(at(1), outcomes);
  await recorder.flush();
  const { current, by } = await reliability(store, 3);
  expect(current).toMatchObject({
    interruptions: 5,
    undiagnosedFailures: 1,
    restarts: 2,
    otherRestarts: 1,
    restartShare: 0.4,
  });
  expect(by.rack).toMatchObject({ rows: [{ name: "r1", interruptions: 3 }, {}], otherInterruptions: 2 });
  expect(by.fault.rows).toMatchObject([{ name: "Network port down", interruptions: 3 }]);
});

it("reports records without profiles by the nodes' current rack, and says what they lack", async () => {
  const store = memoryStore();
  const broken = node("gpu-1", { rest: "unavailable", cause: { name: "Xid 79", isDiagnosed: true } });
  await record(store, [0, 24], [broken, node("gone")]);
  const currentProfile: ReliabilityQuery["currentProfile"] = (id) =>
    id === "gpu-1" ? { rack: "r7", model: "", gpus: 8 } : null;
  const { current, by, notes } = await reliability(store, 24, { currentProfile });
  expect(current).toMatchObject({ availability: 0.5, faults: 1, nodeDays: 1, returns: 0 });
  expect(by.rack.rows.map(({ name }) => name)).toEqual(["r7", "(no rack label)"]);
  expect(notes.map(({ code }) => code)).toContain("older_records");
});
