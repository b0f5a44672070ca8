import type { Drain } from "@ringrift/protocol";
import type { SchedulableNode } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import { schedulingText } from "./scheduler-state.ts";

const open = (node: string, state: SchedulableNode["state"] = "evicted"): SchedulableNode => ({
  node,
  state,
  scheduler: "slurm",
});
const drain: Drain = {
  node: "a",
  scheduler: "slurm",
  by: "ops",
  reason: "fans",
  since: null,
  alert: null,
  jobs: 0,
  jobIds: [],
};

it.each([
  [["a"], [], [], ""],
  [["a"], [], [open("b")], ""],
  [["a"], [], [open("a")], "Unhealthy, not drained: Slurm can still schedule jobs here."],
  [["a"], [], [open("a", "degraded")], "Not drained: Slurm can still schedule jobs here."],
  [["a"], [drain], [open("a")], "Drained by ops in Slurm: fans. No jobs are running on it."],
  [
    ["a", "b"],
    [],
    [open("a"), open("b")],
    "Unhealthy, not drained: Slurm can still schedule jobs on all 2 nodes.",
  ],
  [
    ["a", "b", "c"],
    [drain],
    [open("b")],
    "1 of them is drained. No jobs are running on it. Unhealthy, not drained: Slurm can still schedule jobs on 1 of the 3 nodes.",
  ],
])("states only what the scheduler reported (case %#)", (nodes, drains, schedulable, text) => {
  expect(schedulingText(nodes, { drains, schedulable }, String)).toBe(text);
});
