import { createFault } from "@ringrift/protocol";
import { expect, it } from "vitest";
import { intervalOf } from "./ledger/add-sample.ts";
import { emptyBlock } from "./ledger/block.ts";
import {
  at,
  endedJob,
  memoryStore,
  node,
  record,
  recordEnded,
  report,
  slurmJob,
  totals,
} from "./ledger.test.kit.ts";
import { UsageRecorder } from "./recorder.ts";
import { faultName } from "./sample/causes.ts";
import type { Hang, NodeSample } from "./sample/sample.ts";
import { readCounters } from "./store/counters.ts";
import { compact } from "./store/retention.ts";

const job = slurmJob(4711);
const busy = (hang?: Hang): NodeSample => node("gpu-2", { shares: [{ job, gpus: 8, class: "inUse", hang }] });
const xid = { name: "Xid 79", isDiagnosed: true };
const faulty = node("gpu-1", { rest: "unavailable", cause: xid });

it("backdates a hang once, across midnight and restarts, without lowering a counter", async () => {
  const store = memoryStore();
  await record(store, [22, 24.5], [busy()]);
  await compact(store, at(24.5));
  await readCounters(store);
  for (const hour of [24.75, 25.5, 26]) await record(store, [hour], [busy({ since: at(23.5), fault: null })]);
  expect(await totals(store, 26)).toEqual({ inUse: 12, hung: 20 });
  for (const by of ["job", "user", "node"] as const)
    expect((await report(store, 26, { by })).rows).toMatchObject([{ hours: { inUse: 12, hung: 20 } }]);
  expect((await report(store, 26)).losses).toMatchObject([
    { text: "Job 4711 was stuck on 8 GPUs for 2.5 hours" },
  ]);
  expect((await readCounters(store)).get("inUse")).toBe(20 * 3600);
  await record(store, [28], [busy()]);
  expect((await readCounters(store)).get("inUse")).toBe(28 * 3600);
});

it("does not take working time for the part of a hang that no server observed", async () => {
  const store = memoryStore();
  await record(store, [0, 0.25], [busy()]);
  await record(store, [0.75], [busy()], 0.1);
  await record(store, [0.875], [busy({ since: at(0.25), fault: null })]);
  expect(await totals(store, 1)).toEqual({ inUse: 2, unknown: 4, hung: 1 });
});

it("counts time without a leader as unknown, except for nodes that departed or joined", async () => {
  const store = memoryStore();
  await record(store, [0, 1], [node("stays"), node("departs")]);
  await record(store, [6], [node("stays", { gpus: null, rest: "unknown" }), node("joins")], 1);
  expect(await totals(store, 6)).toEqual({ free: 16, unknown: 40 });
  expect((await report(store, 6, { by: "node", hasNode: () => false })).rows[1]).toMatchObject({
    name: "departs",
    gpuHours: 8,
    link: null,
  });
});

it("charges the drain and the reboot to the fault, and counts each incident once", async () => {
  const store = memoryStore();
  const drained = { ...faulty, cause: { name: "Drained", isDiagnosed: false } };
  const states = [
    node("gpu-1"),
    faulty,
    node("gpu-1", { gpus: null, rest: "unknown" }),
    { ...drained, gpus: null },
    drained,
  ];
  for (const [hour, state] of [...states, ...states, ...states].entries())
    await record(store, [hour], [state]);
  expect((await report(store, 15, { price: 2.5 })).losses).toMatchObject([
    { text: "gpu-1 cost 72 GPU-hours: Xid 79, three times", cost: 180, link: "/#/nodes/gpu-1" },
  ]);
});

it("adds the hang and the lost work to a fault's cost without counting the hang twice", async () => {
  const store = memoryStore();
  await record(store, [0, 2], [node("gpu-1"), busy()]);
  await record(store, [2.5], [faulty, busy({ since: at(2), fault: { node: "gpu-1", name: xid.name } })]);
  await recordEnded(store, 2, [
    endedJob(4711, 2.5, "node", { checkpoint: { step: 1, at: at(1) }, lostGpuHours: 12 }),
  ]);
  expect((await report(store, 3, { by: "fault" })).rows).toMatchObject([{ name: "Xid 79", gpuHours: 16 }]);
  expect((await report(store, 3)).losses[0]).toMatchObject({
    gpuHours: 16,
    detail: "4 unavailable, 4 in stuck jobs, 8 of lost work",
  });
});

it("replaces the outcomes of an hour, and leaves lost work unknown without a checkpoint", async () => {
  const store = memoryStore();
  await record(store, [0, 1], [busy()]);
  await recordEnded(store, 0, [endedJob(1, 0.5, "unknown", { lostGpuHours: 3 })]);
  const revised = [
    endedJob(1, 0.5, "node", { lostGpuHours: 3 }),
    endedJob(2, 0.6, "job"),
    endedJob(3, 0.7, null),
  ];
  await recordEnded(store, 0, revised);
  const headers = await store.headers();
  await recordEnded(store, 0, revised);
  expect(await store.headers()).toEqual(headers);
  expect(await report(store, 1)).toMatchObject({
    total: { gpuHours: 8, lostWork: { gpuHours: 3, failedJobs: 2, withoutCheckpoint: 1 } },
    lostWork: [
      { verdict: "node", gpuHours: 3 },
      { verdict: "job", gpuHours: null },
    ],
  });
});

it("counts no time twice when the clock is set back", async () => {
  const store = memoryStore();
  await record(store, [0, 2.5, 1.5, 2.25, 3], [busy()]);
  expect(await totals(store, 3)).toEqual({ inUse: 24 });
});

it.each([30, 20_000])("loses nothing when the clock jumps %i hours ahead and back", async (jump) => {
  const store = memoryStore();
  await record(store, [0, 1, jump], [busy()], 1);
  await compact(store, at(jump));
  await record(store, [1.5, 2.5], [busy()], 1);
  expect(await totals(store, 2.5)).toEqual({ inUse: 20 });
});

it.each([
  [35, { observed: 35, recorded: 35 }],
  [36, { observed: 0, recorded: 36 }],
])("with a limit of 35 s, records an interval of %i s as %j", async (seconds, expected) => {
  const store = memoryStore();
  await record(store, [0, seconds / 3600], [busy()], 35 / 3600);
  expect(await store.headers()).toMatchObject([expected]);
});

it("fills a gap of at most 7 days", () => {
  const filledFrom = (time: number): number =>
    intervalOf({ at: time, maxGapSeconds: 35, nodes: [], schedulerProblem: null }, emptyBlock(at(0), at(0)))
      .from;
  expect([at(168), at(168) + 1].map(filledFrom)).toEqual([at(0), at(168) + 1]);
});

it("continues from the other leader's records when it leads again", async () => {
  const store = memoryStore();
  const recorder = new UsageRecorder(store);
  const lead = async (hour: number): Promise<void> => {
    await recorder.addSample({ at: at(hour), maxGapSeconds: 900, nodes: [busy()], schedulerProblem: null });
    await recorder.flush();
  };
  await lead(0);
  await record(store, [0.5], [node("gpu-2")]);
  await lead(0.75);
  expect(await totals(store, 1)).toEqual({ free: 4, inUse: 2 });
});

it("continues a hang on each new leader without reclassifying the work before it", async () => {
  const store = memoryStore();
  const idle = (hang?: Hang): NodeSample =>
    node("gpu-2", { shares: [{ job, gpus: 8, class: "idle", hang }] });
  await record(store, [0, 0.5], [busy()]);
  await record(store, [1.5], [idle()]);
  for (const hour of [1.625, 1.75, 2]) await record(store, [hour], [idle({ since: at(0.75), fault: null })]);
  expect(await totals(store, 2)).toEqual({ inUse: 4, idle: 2, hung: 10 });
  await record(store, [2.5], [busy()]);
  for (const hour of [2.625, 2.75]) await record(store, [hour], [busy({ since: at(2.5), fault: null })]);
  expect(await totals(store, 3)).toEqual({ inUse: 8, idle: 2, hung: 12 });
});

it("continues the outage of a node that never reported its GPUs under the first diagnosis", async () => {
  const store = memoryStore();
  const down = { name: "Node down", isDiagnosed: false };
  for (const [hour, cause] of [down, { ...down, name: "Drained" }, xid, { ...xid, name: "Xid 48" }].entries())
    await record(store, [hour], [{ ...faulty, gpus: null, expectedGpus: 4, cause }]);
  expect((await report(store, 3, { by: "fault" })).rows).toMatchObject([
    { name: "Xid 79", gpuHours: 8 },
    { name: "Node down", gpuHours: 4 },
  ]);
});

it("lists a fault in one row under its current title, also if 0.3.0 recorded a part of it", async () => {
  const store = memoryStore();
  const down = (name: string): NodeSample =>
    node("gpu-1", { rest: "unavailable", cause: { name, isDiagnosed: true } });
  const current = faultName({ faults: [], gpuErrors: [] }, createFault("port_down", "port:a", ""));
  await record(store, [0, 1], [down("Port down")]);
  await record(store, [2], [down(current)]);
  expect((await report(store, 2, { by: "fault" })).rows).toMatchObject([
    { name: "Network port down", gpuHours: 16 },
  ]);
  expect((await report(store, 2)).losses[0]?.text).toContain(": Network port down");
});
