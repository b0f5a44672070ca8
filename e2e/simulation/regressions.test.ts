import { expect, test } from "vitest";
import { runScenario } from "./run-scenario.ts";
import type { Scenario, Step } from "./scenario.ts";
import type { Setup } from "./world/world.ts";

const step = (after: Step["after"], action: string, parameters: object = {}): Step => ({
  after,
  action,
  node: 0,
  count: 1,
  component: 0,
  ...parameters,
});
const loseGpu = step(0, "loseGpu");

function scenario(steps: readonly Step[], setup: Partial<Setup> = {}): Scenario {
  const cluster = {
    nodes: 4,
    servers: 1,
    names: "exact",
    replicationLagSeconds: 0.01,
    hasRebootCommand: false,
  } as const;
  return { setup: { ...cluster, recovery: { gpu_lost: "repair" }, ...setup }, steps, tailSeconds: 400 };
}

/** Each with an entry that its timeline must have. */
const cases: Record<string, readonly [Scenario, string]> = {
  "a fault on a second node just after the first has cleared": [
    scenario([loseGpu, step("notification", "recover", { index: 0 }), step(5, "loseGpu", { node: 1 })]),
    "critical gpu_lost gpu-b",
  ],
  "a fault and a leader crash while Alertmanager is failing": [
    scenario(
      [
        step(0, "receiverOutage", { receiver: "alertmanager", mode: "refuses", seconds: 600 }),
        loseGpu,
        step(20, "crashLeader", { how: "silent", seconds: 20 }),
        step(700, "recover", { index: 0 }),
      ],
      { servers: 3, recovery: {} },
    ),
    "standby",
  ],
  "a pause between a reboot's approval and its request, and a leader crash": [
    scenario(
      [
        loseGpu,
        step("approval", "pause"),
        step(5, "crashLeader", { how: "silent", seconds: 20 }),
        step(700, "resume"),
      ],
      { servers: 3 },
    ),
    "undrain of gpu-a",
  ],
  "a manual repair during a pause and a silence, and a leader crash": [
    scenario(
      [
        step(0, "pause"),
        step(0, "silence", { by: "rack", seconds: 1200 }),
        loseGpu,
        step(20, "repair"),
        step(0, "crashLeader", { how: "silent", seconds: 20 }),
      ],
      { servers: 3 },
    ),
    "undrain of gpu-a",
  ],
  "three of four nodes shut down": [scenario([step(0, "shutDownRack")]), "critical nodes_down_together"],
  "a memory error just before a repair's reboot, and a leader crash": [
    scenario(
      [
        loseGpu,
        step("reboot", "fault", { fault: "portDown", node: 3 }),
        step(14, "hardwareError"),
        step(0, "crashLeader", { how: "silent", seconds: 20 }),
      ],
      { servers: 3, replicationLagSeconds: 2 },
    ),
    "inspection_required gpu-a",
  ],
  "a graceful stop during a notification": [
    scenario([loseGpu, step("notification", "stopLeader", { seconds: 20 })]),
    "critical gpu_lost",
  ],
  "a repair of an overloaded node, whose first reboot request is refused": [
    {
      ...scenario([step(0, "overload", { seconds: 90 }), loseGpu], { hasRebootCommand: true }),
      tailSeconds: 1500,
    },
    "undrain of gpu-a",
  ],
  "a graceful stop between the approval and the reboot": [
    scenario([loseGpu, step("approval", "stopLeader", { seconds: 20 })]),
    "undrain of gpu-a",
  ],
  "a crash of the only server that loses its reboot request": [
    scenario([loseGpu, step("reboot", "crashLeader", { how: "killed", seconds: 20 })]),
    "validation of gpu-a",
  ],
  "a crash of the only server after it has saved its reboot request": [
    scenario([loseGpu, step("reboot", "unsilence"), step(2, "crashLeader", { how: "killed", seconds: 20 })]),
    "validation of gpu-a",
  ],
  "a server restart while a node is off": [
    scenario([step(0, "shutDown", { seconds: 200 }), step(15, "stopLeader", { seconds: 20 })]),
    "boot of gpu-a",
  ],
  "a fault on a host with the short name of a departed node": [
    scenario([step(0, "depart", { node: 1, seconds: 1200 }), step(90, "loseGpu")], { names: "lookalike" }),
    "critical gpu_lost gpu-b.lab",
  ],
  "a departed node that boots with its saved fault": [
    scenario([step(0, "hardwareError"), step(30, "depart", { seconds: 700 }), step(600, "unsilence")], {
      recovery: { hardware_error: "act" },
    }),
    "boot of gpu-a",
  ],
};

test.each(Object.entries(cases))("the guarantees hold for %s", async (_, [steps, entry]) => {
  const { violation, timeline } = await runScenario(steps);
  expect(violation, timeline.join("\n")).toBeNull();
  expect(timeline.join("\n")).toContain(entry);
});

test("a scenario has the same outcome each time", async () => {
  const crash = scenario([loseGpu, step("reboot", "crashLeader", { how: "killed", seconds: 20 })], {
    servers: 3,
  });
  expect(await runScenario(crash)).toEqual(await runScenario(crash));
});

test.each([
  [60, ["gpu_lost"], true],
  [400, ["gpu_lost", "repair_failed"], false],
])(
  "a node that is unresponsive for %i s during its validation notifies only %j",
  async (seconds, kinds, returns) => {
    const steps = [loseGpu, step("validation", "disconnect", { how: "silent", seconds })];
    const { violation, timeline } = await runScenario({ ...scenario(steps), tailSeconds: 380 });
    const text = timeline.join("\n");
    expect(violation, text).toBeFalsy();
    expect([...new Set(text.match(/gpu_lost|node_down|repair_failed/g))], text).toEqual(kinds);
    expect(text.includes("undrain of gpu-a"), text).toBe(returns);
  },
);

const fillDisks = (after: number, count: number): Step =>
  step(after, "fillDisks", { count, seconds: 86_400 });

test.each([
  ["two full disks", [fillDisks(0, 2)], 1],
  ["three full disks", [fillDisks(0, 3), step(60, "loseGpu")], 0],
  ["a successor whose disk fills up too", [fillDisks(0, 1), fillDisks(60, 1), step(450, "loseGpu")], 2],
])("leaders hand over as guaranteed with %s", async (_, steps, handovers) => {
  const setup = { servers: 3, replicationLagSeconds: 2 };
  const { violation, timeline, exercised } = await runScenario({
    ...scenario(steps, setup),
    tailSeconds: 200,
  });
  expect(violation, timeline.join("\n")).toBeNull();
  expect(exercised.get("7 Storage handover: handovers") ?? 0).toBe(handovers);
});

test.each([
  ["training", "recovered", ["STUCK", "RESUMED"]],
  ["failed", "failed", ["STUCK", "FAILED"]],
  ["restart", "restarted", ["STUCK", "RESTARTED"]],
  ["canceled", "ended", ["STUCK", "ENDED"]],
  ["resumeAndFail", "failed", ["STUCK", "RESUMED", "FAILED"]],
])("a hang followed by %s closes as %s, despite a server restart", async (end, resolution, toOwner) => {
  const steps = [
    step(0, "train", { problem: "hung", seconds: 200, end }),
    step("ownerNotification", "stopLeader", { seconds: 3 }),
  ];
  const { violation, timeline } = await runScenario({ ...scenario(steps), tailSeconds: 300 });
  const text = timeline.join("\n");
  expect(violation, text).toBeNull();
  expect(text.match(/(?<=webhook \(\w+\): )\w+/g), text).toEqual(["critical", resolution]);
  expect(text.match(/(?<=to user0: )\w+/g), text).toEqual(toOwner);
});

test.each([
  ["slow", "failed", 3, ["warning", "failed"], ["SLOW", "FAILED"]],
  ["slow", "training", 1, ["warning", "recovered"], ["SLOW", "RESUMED"]],
])(
  "a %s job that ends as %s is notified once, despite a restart of 1 of %i servers",
  async (problem, end, servers, toOperator, toOwner) => {
    const steps = [step(0, "train", { problem, seconds: 200, end }), step(540, "stopLeader", { seconds: 3 })];
    const { violation, timeline } = await runScenario({ ...scenario(steps, { servers }), tailSeconds: 650 });
    const text = timeline.join("\n");
    expect(violation, text).toBeNull();
    expect(text.match(/(?<=webhook \(\w+\): )\w+/g), text).toEqual(toOperator);
    expect(text.match(/(?<=to user0: )\w+/g), text).toEqual(toOwner);
    expect(text).not.toContain("drain");
  },
);

test("jobs that wait for data together share one notification", async () => {
  const slow = (node: number): Step =>
    step(20, "train", { node, problem: "slow", seconds: 200, end: "training" });
  const { timeline } = await runScenario({ ...scenario([0, 1, 2].map(slow)), tailSeconds: 600 });
  const text = timeline.join("\n");
  expect(text.match(/webhook \(new\)/g), text).toHaveLength(1);
  expect(text).toContain("to user1: SLOW");
});

const failSwitch = (fields: object = {}): Step =>
  step(0, "failSwitch", { gap: 0, seconds: 500, broken: 0, ...fields });
const [incident, port] = ["shared_fault", "port_down"];
const [drain, reboot, undrain] = ["drain of gpu-a", "reboot of gpu-a", "undrain of gpu-a"];

test.each<[string, Step[], string[]]>([
  ["at once", [failSwitch()], [incident]],
  ["during planned work", [step(0, "silence", { by: "rack", seconds: 1200 }), failSwitch()], []],
  ["with one silenced node", [step(0, "silence", { by: "node", seconds: 1200 }), failSwitch()], [incident]],
  [
    "before a leader crash",
    [failSwitch(), step(90, "crashLeader", { how: "killed", seconds: 20 })],
    [incident],
  ],
  ["and one node stays broken", [failSwitch({ broken: 1 })], [incident, port, drain, reboot]],
  [
    "port by port",
    [failSwitch({ gap: 130 })],
    [port, drain, port, "drain of gpu-b", incident, undrain, "undrain of gpu-b"],
  ],
  [
    "and a node loses a GPU",
    [failSwitch({ seconds: 1800 }), step(90, "loseGpu")],
    // The validation waits for the port, so the repair stalls.
    [incident, "gpu_lost", "gpu_lost", drain, reboot, undrain],
  ],
])("a rack's switch fails %s", async (_, steps, expected) => {
  const setup = { nodes: 20, recovery: { port_down: "repair", gpu_lost: "repair" } } as const;
  const tailSeconds = expected.includes("gpu_lost") ? 2100 : 950;
  const { violation, timeline } = await runScenario({ ...scenario(steps, setup), tailSeconds });
  const text = timeline.join("\n");
  expect(violation, text).toBeNull();
  const effects = text.match(/(?<=webhook \((?:new|grown)\): \w+ )\w+|(?:\w*drain|reboot) of \S+/g) ?? [];
  expect(effects.toSorted(), text).toEqual(expected.toSorted());
});
