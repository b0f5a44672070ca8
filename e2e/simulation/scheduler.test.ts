import { expect, test } from "vitest";
import { runScenario } from "./run-scenario.ts";
import type { Step } from "./scenario.ts";
import { plannedReason } from "./world/service-log.ts";
import type { Setup } from "./world/world.ts";

const cluster: Setup = {
  ...{ nodes: 8, servers: 1, names: "qualified", replicationLagSeconds: 0.1, hasRebootCommand: false },
  recovery: {},
};
const remove = (node: number, count: number = 1, after: number = 0): Step => ({
  ...{ after, action: "removeNodes" },
  ...{ node, count, gap: 0 },
});
const resume = (after: number, count: number = 20): Step => ({
  after,
  action: "resumeNodes",
  node: 0,
  count,
});
const outage = (after: number, seconds: number): Step => ({
  ...{ after, action: "schedulerOutage" },
  ...{ mode: "timesOut", seconds },
});
const crashLeader = (after: number): Step => ({ after, action: "crashLeader", how: "killed", seconds: 20 });
const foreign = (count: number): Step => ({
  after: 0,
  action: "foreignDrain",
  node: 0,
  count,
  reason: "NHC: no /scratch",
});
const elections: Step = { after: 0, action: "repeatElections", how: "left", gap: 100, times: 8 };
const [one, many] = ["node_out_of_service", "nodes_out_of_service"];

test.each<[string, Step[], string[], Partial<Setup>?]>([
  ["a short outage and a short removal", [outage(0, 120), remove(0, 8, 130), resume(120)], []],
  [
    "an outage across a leader change",
    [outage(0, 600), crashLeader(300), { after: 200, action: "resume" }],
    ["critical scheduler_unresponsive", "recovered scheduler_unresponsive"],
    { servers: 3 },
  ],
  [
    "nodes that are removed over a minute, and resumed one by one",
    [{ ...remove(0, 4), gap: 20 }, resume(450, 2), resume(25)],
    [`critical ${many}`, `recovered ${many}`],
  ],
  [
    "removals across a server restart during an outage",
    [remove(0, 3), outage(350, 150), crashLeader(30)],
    [`critical ${many}`],
  ],
  ["the only node", [remove(0)], [`critical ${many}`], { nodes: 1 }],
  [
    "more removals after an acknowledgement",
    [remove(0, 3), { after: 350, action: "acknowledge", index: 0 }, remove(3, 4, 10)],
    [`critical ${many}`, `warning ${one}`, `critical ${many}`],
  ],
  [
    "a node that stays down after its crash",
    [{ after: 0, action: "crashNode", node: 0, seconds: 90 }],
    ["critical node_down", "recovered node_down", `warning ${one}`],
  ],
  [
    "a removal that an operator declares as planned",
    [remove(0), { after: 300, action: "scontrol", node: 0, reason: plannedReason }],
    [`warning ${one}`, `removed ${one}`],
  ],
  [
    "nodes that are removed just after each other",
    [{ ...remove(0, 2), gap: 30 }],
    [`warning ${one}`, `warning ${one}`],
    { nodes: 20 },
  ],
  [
    "a drain of all nodes, two of which share an incident",
    [
      ...[0, 1].map((node) => ({ after: 0, action: "loseGpu", node, component: 0 })),
      { ...foreign(4), after: 20 },
      { after: 200, action: "resume" },
    ],
    ["critical gpu_lost", `critical ${many}`],
    { nodes: 4 },
  ],
  ["a health checker's drain of 1 node in 20", [foreign(1)], [`warning ${one}`], { nodes: 20 }],
  [
    "a health checker's drain of all nodes across elections",
    [elections, foreign(20)],
    [`critical ${many}`],
    { servers: 3 },
  ],
  ["an operator's drains", [{ after: 0, action: "drain", node: 0, count: 3, reason: "new fans" }], []],
  [
    "a maintenance reservation",
    [{ after: 0, action: "reserveNodes", node: 0, count: 8, seconds: 86_400 }, foreign(8)],
    [],
  ],
  [
    "a node that is shut down",
    [
      { after: 0, action: "shutDown", node: 0, count: 1, seconds: 86_400 },
      { after: 900, action: "resume" },
    ],
    [`warning ${one}`],
  ],
  [
    "a removal that a fault explains",
    [{ after: 0, action: "loseGpu", node: 0, component: 0 }, remove(0, 1, 5)],
    ["critical gpu_lost"],
  ],
])("the notifications for %s", async (_, steps, expected, setup = {}) => {
  const { violation, timeline } = await runScenario({
    setup: { ...cluster, ...setup },
    steps,
    tailSeconds: 450,
  });
  const notified = timeline.flatMap((line) => /webhook \(\w+\): (\w+ \w+)/.exec(line)?.[1] ?? []);
  expect({ violation, notified }, timeline.join("\n")).toEqual({ violation: null, notified: expected });
});

test("the capacity clock continues when the alert that counted it resolves", async () => {
  const faults = [0, 1].map((node) => ({ after: 0, action: "loseGpu", node, component: 0 }));
  const { timeline } = await runScenario({
    setup: { ...cluster, nodes: 4 },
    steps: [...faults, { ...foreign(2), after: 20 }, { after: 200, action: "recover", index: 0 }],
    tailSeconds: 130,
  });
  expect(timeline.join("\n")).toContain(`pager (new): critical ${many}`);
});
