import { expect, test } from "vitest";
import { runScenario } from "./run-scenario.ts";
import type { Step } from "./scenario.ts";
import type { Setup } from "./world/world.ts";

const cluster: Setup = {
  ...{ nodes: 4, servers: 3, names: "exact", replicationLagSeconds: 0.1, hasRebootCommand: false },
  ...{ recovery: { gpu_lost: "repair" }, requeue: "act", hangGraceSeconds: 60 },
};
const loseGpu: Step = { after: 0, action: "loseGpu", node: 0, component: 0 };
const crash = (after: Step["after"]): Step => ({ after, action: "crashLeader", how: "killed", seconds: 20 });
const hang = (script: object = {}): Step => ({
  ...{ after: 0, action: "submit", node: 0, count: 1, consent: 3, obstacle: null, problem: "hang" },
  ...{ repeats: false, savesCheckpoints: false, completingSeconds: 5, ...script },
});

test.each<[string, Step[], number, string[], Partial<Setup>?]>([
  ["a repair across a leader crash", [loseGpu, crash("reboot")], 500, []],
  ["a restart across a leader crash", [hang(), crash("notification")], 300, []],
  [
    "a restart after the job's watchdog has fired",
    [hang({ problem: "hangAndFail" })],
    350,
    [],
    { hangGraceSeconds: 300 },
  ],
  [
    "a failed validation across a leader crash",
    [{ after: 0, action: "failUnderLoad", node: 0 }, loseGpu, crash("validation")],
    200,
    ["new repair_failed"],
  ],
  [
    "a missed deadline across two leader crashes",
    [{ after: 0, action: "startJob", node: 0, count: 1, seconds: 1200 }, loseGpu, crash(100), crash(100)],
    200,
    ["new gpu_lost"],
    { deadlineSeconds: 300 },
  ],
  ["a restart that stalls", [hang({ completingSeconds: 400 })], 750, ["new job_stuck", "over job_stuck"]],
  [
    "withdrawn consent",
    [hang(), { after: "notification", action: "owner", command: "withdraw" }],
    90,
    ["new job_stuck"],
  ],
])("the pager's notifications for %s", async (_, steps, tailSeconds, expected, setup = {}) => {
  const { violation, timeline } = await runScenario({ setup: { ...cluster, ...setup }, steps, tailSeconds });
  const pages = timeline.flatMap((line) => /pager \((\w+)\): \w+ (\w+)/.exec(line)?.slice(1).join(" ") ?? []);
  expect({ violation, pages }, timeline.join("\n")).toEqual({ violation: null, pages: expected });
  expect(timeline.join()).toContain("webhook (new): critical");
});

test("an outage names the fault that preceded it", async () => {
  const steps = [loseGpu, { after: 2, action: "cutPower", node: 0, count: 1, seconds: 500 }];
  const { violation, exercised } = await runScenario({ setup: cluster, steps, tailSeconds: 100 });
  expect([violation, exercised.get("1 Delivery: outages after a critical fault")]).toEqual([null, 1]);
});
