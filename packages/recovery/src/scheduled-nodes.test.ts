import type { Presence, WorkScheduler } from "@ringrift/scheduler/internal";
import { expect, it } from "vitest";
import { type SavedScheduledNodes, ScheduledNodes } from "./scheduled-nodes.ts";

function setUp(saved: SavedScheduledNodes["nodes"] = []) {
  const nodes = new Map<string, Presence>([["gpu-1", "present"]]);
  const state = { now: 6000, fails: false, queries: 0, warnings: [] as string[] };
  const respond = async <T>(value: T): Promise<T> =>
    state.fails ? Promise.reject(new Error("Timeout.")) : value;
  const scheduler: Partial<WorkScheduler> = {
    scheduler: "kubernetes",
    nodeNames: () => respond([...nodes.keys()]),
    presence: (names) => {
      state.queries += 1;
      return respond(new Map(names.map((name) => [name, nodes.get(name) ?? "deleted"])));
    },
  };
  const scheduled = new ScheduledNodes({
    scheduler: scheduler as WorkScheduler,
    saved,
    nowSeconds: () => state.now,
    onChange: () => undefined,
    warn: (text) => state.warnings.push(text),
  });
  /** The departures during the given time, in which all agents are either connected or silent. */
  async function run(seconds: number, isSilent: boolean): Promise<string[]> {
    const agents = ["GPU-1.example", "unmanaged"];
    const found = new Set<string>();
    for (let second = 0; second < seconds; second += 1) {
      state.now += 1;
      const disconnected = isSilent ? agents.map((id) => ({ id, lastSeenSeconds: second + 0.5 })) : [];
      await scheduled.refresh(agents, disconnected);
      for (const id of (await scheduled.departures(disconnected)).keys()) found.add(id);
    }
    return [...found];
  }
  return { nodes, state, scheduled, run };
}

it("reports a leaving node as soon as its agent disconnects, and not before", async () => {
  const { nodes, run } = setUp();
  expect(await run(1, true)).toEqual([]);
  nodes.set("gpu-1", "leaving");
  expect(await run(1, false)).toEqual([]);
  expect(await run(1, true)).toEqual(["GPU-1.example"]);
});

it("reports a dead node once it is deleted, and never one that the scheduler did not manage", async () => {
  const { nodes, state, run } = setUp();
  expect(await run(3600, true)).toEqual([]);
  expect(state.queries).toBeLessThan(100);
  nodes.clear();
  expect(await run(5, true)).toEqual(["GPU-1.example"]);
});

it("reports nothing while queries fail, and warns once", async () => {
  const { nodes, state, run } = setUp();
  await run(1, false);
  nodes.clear();
  state.fails = true;
  expect(await run(3600, true)).toEqual([]);
  expect(state.warnings).toEqual(["Cannot detect planned departures in Kubernetes. Timeout."]);
  state.fails = false;
  expect(await run(10, true)).toEqual(["GPU-1.example"]);
});

it("detects a deletion that happened while the server was stopped", async () => {
  const before = setUp();
  await before.run(1, false);
  const { nodes, run } = setUp(before.scheduled.toSave());
  nodes.clear();
  expect(await run(1, true)).toEqual(["GPU-1.example"]);
});

it("does not hide the failure of a host that kept running after its deletion", async () => {
  const { nodes, run } = setUp();
  await run(1, false);
  nodes.clear();
  await run(1000, false);
  expect(await run(10, true)).toEqual([]);
});

it.each([false, true])(
  "a departure is possible only until the scheduler has responded (failure: %s)",
  async (fails) => {
    const { state, scheduled, run } = setUp();
    await run(1, false);
    const { now } = state;
    expect(["GPU-1.example", "unmanaged"].map((id) => scheduled.mayHaveLeft(id, now))).toEqual([true, false]);
    state.fails = fails;
    await run(1, true);
    expect(scheduled.mayHaveLeft("GPU-1.example", now)).toBe(false);
  },
);

it("a crash under a job is not a planned departure until the node is deleted", async () => {
  const { nodes, state, scheduled, run } = setUp();
  await run(1, false);
  const crashed = [{ id: "GPU-1.example", lastSeenSeconds: 1, hasCrashed: true }];
  nodes.set("gpu-1", "leaving");
  expect(await scheduled.departures(crashed)).toHaveLength(0);
  expect(scheduled.mayHaveLeft("GPU-1.example", state.now)).toBe(false);
  nodes.clear();
  state.now += 60;
  expect(await scheduled.departures(crashed)).toHaveLength(1);
});

it.each([
  ["keeps its name from another host", [], ["gpu-1"]],
  ["passes its name to its renamed agent", [{ id: "gpu-1", lastSeenSeconds: 5 }], []],
])("a forgotten node %s, also across a restart", async (_, disconnected, reserved) => {
  const before = setUp().scheduled;
  await before.refresh(["gpu-1", "gpu-1.lab"], disconnected);
  const { scheduled } = setUp(before.toSave());
  await scheduled.refresh(["gpu-1.lab"], []);
  expect(scheduled.reservedIds()).toEqual(reserved);
  expect(scheduled.toSave().map(({ id }) => id)).toEqual([reserved[0] ?? "gpu-1.lab"]);
  await scheduled.refresh(["other"], []);
  expect(scheduled.toSave()).toEqual([]);
});
