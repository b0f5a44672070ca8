import type { Drain } from "@ringrift/protocol";
import { describe, expect, it, vi } from "vitest";
import type { WorkScheduler } from "./adapter.ts";
import { type NodeRef, SchedulerInventory } from "./inventory.ts";

const inventoryOf = (
  scheduler: WorkScheduler,
  ids: readonly string[],
  nowSeconds = () => 0,
): SchedulerInventory =>
  new SchedulerInventory({ adapters: () => [scheduler], agentIds: () => ids, nowSeconds });

function schedulerWith(names: readonly string[], drained: readonly string[] = names): WorkScheduler {
  const drainOf = (node: string): Drain => ({
    node,
    scheduler: "slurm",
    alert: null,
    by: "",
    reason: "",
    since: 0,
    jobs: 0,
    jobIds: [],
  });
  return {
    scheduler: "slurm",
    access: vi.fn(),
    drain: vi.fn(),
    undrain: vi.fn(),
    nodeNames: vi.fn(async () => names),
    drains: async () => drained.map(drainOf),
    inService: async (wanted) => wanted.filter((name) => names.includes(name)),
    look: async (wanted) => {
      const name = names.find((each) => each.toLowerCase() === wanted.toLowerCase());
      return name === undefined ? null : { name, drain: null, isDown: false };
    },
  };
}

describe.each<[string[], string[], Record<string, string>]>([
  [["a"], ["a.x"], { "a.x": "a" }],
  [["a.x"], ["A"], { A: "a.x" }],
  [["a"], ["a", "a.x"], { a: "a" }],
  [["a"], ["a", "A"], { a: "a" }],
  [["a", "a.x"], ["a.x"], { "a.x": "a.x" }],
  [["a"], ["a.x", "a.y"], {}],
  [["a.x", "a.y"], ["a"], {}],
  [["a.x"], ["a.y"], {}],
])("the scheduler names %j and the agents %j match as %j", (names, ids, expected) => {
  it("for actions", async () => {
    for (const id of ids)
      expect((await inventoryOf(schedulerWith(names), ids).read(id))?.name).toBe(expected[id]);
  });

  it.each(names)("in the list of drains, with %s drained", async (name) => {
    const scheduler = schedulerWith(names, [name]);
    const drains = await inventoryOf(scheduler, ids).drains(scheduler);
    expect(drains.map(({ node }) => node)).toEqual(ids.filter((id) => expected[id] === name));
  });

  it.each(ids)("in the warning that %s still accepts jobs", async (node) => {
    const scheduler = schedulerWith(names);
    const found = await inventoryOf(scheduler, ids).inService([node], [scheduler]);
    expect(found).toHaveLength(Number(node in expected));
  });
});

it("another agent's name is not used when the scheduler cannot list its nodes", async () => {
  const scheduler = { ...schedulerWith(["a"]), nodeNames: () => Promise.reject(new Error("timed out")) };
  expect(await inventoryOf(scheduler, ["a", "a.x"]).read("a.x")).toBeNull();
  expect(await inventoryOf(scheduler, ["a.x"]).read("a.x")).toMatchObject({ name: "a" });
});

it("a drain remains listed when its name becomes ambiguous", async () => {
  const scheduler = schedulerWith(["a"]);
  const before = await inventoryOf(scheduler, ["a.x"]).drains(scheduler);
  expect(await inventoryOf(scheduler, ["a.x", "a.y"]).drains(scheduler, { before })).toMatchObject([
    { node: "a.x" },
  ]);
});

it("polling reuses the list of names, and an action reads it again", async () => {
  const scheduler = schedulerWith(["a"]);
  const inventory = inventoryOf(scheduler, ["a.x"]);
  for (let poll = 0; poll < 3; poll += 1) await inventory.drains(scheduler);
  expect(scheduler.nodeNames).toHaveBeenCalledTimes(1);
  await inventory.read("a.x");
  expect(scheduler.nodeNames).toHaveBeenCalledTimes(2);
});

describe.each(["drain", "undrain", "reboot"] as const)("%s", (action) => {
  it.each([
    ["a fresh reference", true],
    ["an old reference to an unchanged node", true],
    ["an old reference to a node with a new job", action !== "reboot"],
    ["an old reference to a node with another drain", false],
    ["an old reference to a name that is now ambiguous", false],
    ["a copy of a reference", false],
  ])("with %s reaches the scheduler: %s", async (name, isApplied) => {
    const base = schedulerWith(["a"]);
    let drain = (await base.drains())[0] ?? expect.fail();
    let now = 0;
    const look: WorkScheduler["look"] = async (name) =>
      name === "a" ? { name, drain, isDown: false } : null;
    const scheduler = { ...base, look, reboot: vi.fn() };
    const ids = ["a.x"];
    const inventory = inventoryOf(scheduler, ids, () => now);
    const node = (await inventory.read("a.x")) ?? expect.fail();
    if (name.includes("old")) now += 1;
    if (name.includes("job")) drain = { ...drain, jobs: 1 };
    if (name.includes("another")) drain = { ...drain, reason: "fans" };
    if (name.includes("ambiguous")) ids.push("a.y");
    const [result] = await Promise.allSettled([
      inventory[action](name.includes("copy") ? { ...node } : node, drain as never),
    ]);
    expect(result.status).toBe(isApplied ? "fulfilled" : "rejected");
    expect(scheduler[action]).toHaveBeenCalledTimes(Number(isApplied));
  });
});

it("refuses a change that was decided before another one, and reads after a change in progress", async () => {
  const scheduler = schedulerWith(["a"]);
  const { promise, resolve } = Promise.withResolvers<void>();
  vi.mocked(scheduler.drain).mockReturnValue(promise);
  const inventory = inventoryOf(scheduler, ["a"]);
  const read = async (): Promise<NodeRef> => (await inventory.read("a")) ?? expect.fail();
  const order = { alert: null, by: "", reason: "hold" };
  const [first, second] = [await read(), await read()];
  const change = inventory.drain(first, order);
  await expect(inventory.drain(second, order)).rejects.toMatchObject({ code: "NODE_CHANGED" });
  const look = vi.spyOn(scheduler, "look");
  const later = read();
  expect(look).not.toHaveBeenCalled();
  resolve();
  await change;
  await inventory.undrain(await later);
  expect([scheduler.drain, scheduler.undrain].map((call) => vi.mocked(call).mock.calls.length)).toEqual([
    1, 1,
  ]);
});
