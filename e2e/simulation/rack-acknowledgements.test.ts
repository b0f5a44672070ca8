import { expect, test } from "vitest";
import { runScenario } from "./run-scenario.ts";
import type { Step } from "./scenario.ts";

const step = (after: Step["after"], action: string, parameters: object = {}): Step => ({
  after,
  action,
  node: 0,
  count: 1,
  component: 0,
  ...parameters,
});
const failSwitch = (gap = 0): Step => step(0, "failSwitch", { gap, seconds: 300, broken: 1 });
const acknowledgeRack = step(200, "acknowledgeRack");
const crashLeader = step(30, "crashLeader", { how: "killed", seconds: 20 });

/** The other nodes of the rack recover, and gpu-a does not. Returns the timeline. */
async function run(steps: readonly Step[], servers = 1): Promise<string> {
  const { violation, timeline } = await runScenario({
    setup: {
      nodes: 20,
      servers,
      names: "exact",
      replicationLagSeconds: 0.01,
      hasRebootCommand: false,
      recovery: {},
    },
    steps,
    tailSeconds: 650,
  });
  expect(violation, timeline.join("\n")).toBeNull();
  return timeline.join("\n");
}

const notified = (text: string): string[] => text.match(/(?<=webhook \((?:new|grown)\): \w+ )\w+/g) ?? [];

test.each<[string, Step[], number, string[]]>([
  ["a switch failure", [failSwitch(), acknowledgeRack], 1, ["shared_fault", "port_down"]],
  [
    "a switch failure and a leader crash",
    [failSwitch(), acknowledgeRack, crashLeader],
    3,
    ["shared_fault", "port_down"],
  ],
  [
    "a power cut",
    [
      step(0, "cutPower", { seconds: 2000 }),
      step(0, "cutPower", { node: 1, count: 2, seconds: 300 }),
      acknowledgeRack,
    ],
    1,
    ["nodes_down_together", "node_down"],
  ],
])(
  "a node that stays faulty after %s is notified, although its rack was acknowledged",
  async (_, steps, servers, kinds) => {
    const text = await run(steps, servers);
    expect(notified(text), text).toEqual(kinds);
  },
);

test("a node that was acknowledged before the incident stays acknowledged", async () => {
  const text = await run([
    failSwitch(130),
    step(120, "acknowledge", { index: 0 }),
    step(260, "acknowledgeRack"),
  ]);
  expect(text).toMatch(/shared_fault[\s\S]*> acknowledgeRack/);
  expect(notified(text.slice(text.indexOf("> acknowledgeRack"))), text).toEqual([]);
});
