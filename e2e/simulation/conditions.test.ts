import { expect, test } from "vitest";
import { runScenario } from "./run-scenario.ts";
import type { Step } from "./scenario.ts";
import type { Setup } from "./world/world.ts";

const cluster: Setup = {
  ...{ nodes: 8, servers: 1, names: "exact", replicationLagSeconds: 0.1, hasRebootCommand: false },
  recovery: { gpu_lost: "repair" },
  deadlineSeconds: 3600,
};
const step = (after: Step["after"], action: string, fields: object = {}): Step => ({
  ...{ after, action, node: 0, count: 1, component: 0, index: 0 },
  ...fields,
});
const [loss, broken] = [step(0, "loseGpu"), step(0, "failUnderLoad")];
const elections = step(0, "repeatElections", { how: "killed", gap: 100, times: 8 });
const advised = { recovery: {} };
const [lost, failed] = ["new critical gpu_lost", "new critical repair_failed"];

test.each<[string, Step[], string[], Partial<Setup>?]>([
  ["a repair", [loss], []],
  [
    "a failed repair whose node is drained manually and then resumed",
    [broken, loss, step(400, "drain", { reason: "RMA" }), step(200, "resumeNodes")],
    [failed, "grown critical repair_failed"],
  ],
  [
    "a failed repair that is acknowledged after its node was resumed",
    [broken, loss, step(400, "resumeNodes"), step(60, "acknowledgeNode")],
    [failed],
  ],
  ["a failed manual repair", [broken, step(0, "repair")], []],
  [
    "a failed manual repair whose node is resumed",
    [broken, step(0, "repair"), step(400, "resumeNodes")],
    [failed],
  ],
  [
    "a repair that waits for a silence",
    [step(0, "silence", { by: "node", seconds: 420 }), loss, step(400, "resume")],
    [],
  ],
  ["a repair that fails", [broken, loss], [failed]],
  [
    "a repair that fails after an acknowledgement",
    [broken, loss, step("reboot", "acknowledgeNode")],
    [failed],
  ],
  [
    "a failed repair whose node is resumed",
    [broken, loss, step(400, "acknowledgeNode"), step(10, "resumeNodes")],
    [failed, "grown critical repair_failed"],
  ],
  [
    "a pause after an acknowledgement",
    [step(0, "startJob", { seconds: 1200 }), loss, step(60, "acknowledgeNode"), step(10, "pause")],
    [lost],
  ],
  [
    "a takeover after an acknowledgement",
    [loss, step(15, "acknowledgeNode"), step(5, "drain", { reason: "RMA" })],
    [],
  ],
  [
    "a repair under a new leader",
    [loss, step(5, "stopLeader", { seconds: 20 }), step(400, "resume")],
    [],
    { servers: 3 },
  ],
  [
    "a repair of the only node under a new leader",
    [loss, step(5, "stopLeader", { seconds: 20 }), step(1, "resume")],
    [lost],
    { servers: 3, nodes: 1 },
  ],
  [
    "a repair that elections keep from its reboot",
    [elections, loss, step(300, "resume")],
    [lost],
    { servers: 3 },
  ],
  [
    "a drain that the scheduler prevents",
    [step(0, "schedulerOutage", { mode: "refuses", seconds: 170 }), loss],
    [],
  ],
  ["a boot that the scheduler has forgotten", [loss, step("boot", "crashScheduler", { seconds: 5 })], [lost]],
  [
    "an acknowledged fault on a node that stays in service",
    [loss, step(30, "acknowledgeNode")],
    [lost],
    advised,
  ],
  [
    "an acknowledged fault on a node that returns to service",
    [loss, step(20, "drain", { reason: "RMA" }), step(60, "acknowledgeNode"), step(10, "resumeNodes")],
    [lost, "grown critical gpu_lost"],
    advised,
  ],
  [
    "another GPU in place of one that has recovered",
    [loss, step(0, "loseGpu", { component: 1 }), step(90, "loseGpu", { component: 2 }), step(0, "recover")],
    [lost, "grown critical gpu_lost"],
    advised,
  ],
])("the pages for %s", async (_, steps, expected, setup = {}) => {
  const { violation, timeline } = await runScenario({
    setup: { ...cluster, ...setup },
    steps,
    tailSeconds: 480,
  });
  const pages = timeline.flatMap((line) => /pager \((\w+)\): (\w+ \w+)/.exec(line)?.slice(1).join(" ") ?? []);
  expect({ violation, pages }, timeline.join("\n")).toEqual({ violation: null, pages: expected });
});

test("a repair reboots its node only after a maintenance reservation, and pages nobody", async () => {
  const steps = [step(0, "reserveNodes", { seconds: 500 }), loss];
  const { violation, timeline } = await runScenario({ setup: cluster, steps, tailSeconds: 900 });
  const timeOf = (text: string): number =>
    Number.parseFloat(timeline.find((line) => line.includes(text)) ?? "");
  expect([violation, timeOf("pager (")], timeline.join("\n")).toEqual([null, Number.NaN]);
  expect(timeOf("reboot of") - timeOf("reserveNodes")).toBeGreaterThan(500);
});

test("a further fault on a stranded node does not wait for automation again", async () => {
  const steps = [loss, step(5, "fault", { count: 8, fault: "portDown" }), step(440, "acknowledgeNode")];
  const { violation, timeline } = await runScenario({
    setup: cluster,
    steps: [...steps, step(60, "loseGpu", { component: 1 })],
    tailSeconds: 120,
  });
  expect(violation, timeline.join("\n")).toBeNull();
});

test("a failed repair replaces the PagerDuty incident of its fault, which may be acknowledged there", async () => {
  const { violation, timeline } = await runScenario({
    setup: cluster,
    steps: [broken, loss],
    tailSeconds: 480,
  });
  const events = timeline.flatMap((line) => [...line.matchAll(/pagerduty (\w{6}): (resolved)?/g)]);
  const keys = [...new Set(events.map(([, key]) => key))];
  const actions = events.map(([, key = "", action = "triggered"]) => `${keys.indexOf(key)} ${action}`);
  expect({ violation, actions: actions.slice(0, 3) }, timeline.join("\n")).toEqual({
    violation: null,
    actions: ["0 triggered", "1 triggered", "0 resolved"],
  });
});
