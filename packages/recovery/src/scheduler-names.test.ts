import type { Drain } from "@ringrift/protocol";
import { describe, expect, it, vi } from "vitest";
import { SchedulableNodes } from "./schedulable-nodes.ts";
import { findNode, listDrains } from "./schedulers.ts";
import type { WorkScheduler } from "./work-scheduler.ts";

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
    inService: async (asked) => asked.filter((name) => names.includes(name)),
    look: async (asked) => {
      const name = names.find((each) => each.toLowerCase() === asked.toLowerCase());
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
    for (const id of ids) expect((await findNode([schedulerWith(names)], id, ids))?.name).toBe(expected[id]);
  });

  it.each(names)("in the list of drains, with %s drained", async (name) => {
    const drains = await listDrains([schedulerWith(names, [name])], ids);
    expect(drains.map(({ node }) => node)).toEqual(ids.filter((id) => expected[id] === name));
  });

  it.each(ids)("in the warning that %s still accepts jobs", async (node) => {
    const found = await new SchedulableNodes(() => ids).among(
      [{ node, state: "unhealthy" }],
      [schedulerWith(names)],
      0,
    );
    expect(found).toHaveLength(Number(node in expected));
  });
});

it("another agent's name is not used when the scheduler cannot list its nodes", async () => {
  const scheduler = { ...schedulerWith(["a"]), nodeNames: () => Promise.reject(new Error("timed out")) };
  expect(await findNode([scheduler], "a.x", ["a", "a.x"])).toBeNull();
  expect(await findNode([scheduler], "a.x", ["a.x"])).toMatchObject({ name: "a" });
});

it("a drain remains listed when its name becomes ambiguous", async () => {
  const schedulers = [schedulerWith(["a"])];
  const before = await listDrains(schedulers, ["a.x"]);
  expect(await listDrains(schedulers, ["a.x", "a.y"], before)).toMatchObject([{ node: "a.x" }]);
});

it("polling reuses the list of names, and an action reads it again", async () => {
  const scheduler = schedulerWith(["a"]);
  for (let poll = 0; poll < 3; poll += 1) await listDrains([scheduler], ["a.x"]);
  expect(scheduler.nodeNames).toHaveBeenCalledTimes(1);
  await findNode([scheduler], "a.x");
  expect(scheduler.nodeNames).toHaveBeenCalledTimes(2);
});
