import { describe, expect, test } from "vitest";
import { runScenario } from "./run-scenario.ts";
import type { Step } from "./scenario.ts";
import type { Setup } from "./world/world.ts";

const step = (after: Step["after"], action: string, parameters: object = {}): Step => ({
  after,
  action,
  node: 0,
  count: 1,
  component: 0,
  ...parameters,
});

/** Returns the timeline. */
async function run(steps: readonly Step[], setup: Partial<Setup> = {}, tailSeconds = 700): Promise<string> {
  const { violation, timeline } = await runScenario({
    setup: {
      nodes: 6,
      servers: 1,
      names: "exact",
      replicationLagSeconds: 0.01,
      hasRebootCommand: false,
      recovery: {},
      ...setup,
    },
    steps,
    tailSeconds,
  });
  expect(violation, timeline.join("\n")).toBeNull();
  return timeline.join("\n");
}

const notified = (text: string): string[] =>
  text.match(/(?<=webhook \()\w+\): \w+ \w+/g)?.map((each) => each.replace("):", "")) ?? [];
const pagerKeys = (text: string): Set<string> => new Set(text.match(/(?<=pagerduty )\w+/g));
const drains = (text: string): string[] => text.match(/\b(?:drain|undrain|reboot)(?= of gpu)/g) ?? [];

describe("the ports of a rack", () => {
  const failSwitch = (gap: number, broken = 0): Step => step(0, "failSwitch", { gap, seconds: 300, broken });

  test.each([2, 10, 17])("page once if they fail %i s apart", async (gap) => {
    const text = await run([failSwitch(gap)]);
    expect(notified(text), text).toEqual(["new critical shared_fault", "over recovered shared_fault"]);
    expect(pagerKeys(text).size, text).toBe(1);
  });

  test("page once if only the first node notices the failure early", async () => {
    const port = (after: number, node: number): Step => step(after, "fault", { fault: "portDown", node });
    const text = await run([port(0, 0), port(34, 1), port(0, 2)], {}, 200);
    expect(notified(text), text).toEqual(["new critical shared_fault"]);
  });

  test.each([50, 70, 130])("continue the first node's incident if they fail %i s apart", async (gap) => {
    const text = await run([failSwitch(gap)], {}, 1000);
    expect(
      notified(text).filter((each) => !each.startsWith("grown")),
      text,
    ).toEqual(["new critical port_down", "over recovered shared_fault"]);
    expect(pagerKeys(text).size, text).toBe(1);
    expect(text.match(/pagerduty \w+: resolved/g), text).toHaveLength(1);
  });

  test("continue the incident under the next leader", async () => {
    const crash = step(100, "crashLeader", { how: "killed", seconds: 20 });
    const text = await run([failSwitch(70), crash], { servers: 3 }, 900);
    expect(pagerKeys(text).size, text).toBe(1);
  });

  test("keep the incident open for a first node that stays faulty, and name it again", async () => {
    const text = await run([failSwitch(70, 1), step(300, "acknowledge", { index: 0 })], {}, 800);
    expect(notified(text).slice(-2), text).toEqual([
      "grown critical shared_fault",
      "grown critical port_down",
    ]);
    expect(text).not.toMatch(/pagerduty \w+: resolved/);
  });
});

describe("a node that crashes before its automatic drain", () => {
  const act = { recovery: { hardware_error: "act" } } as const;
  const crash = (after = 20): Step[] => [step(0, "hardwareError"), step(after, "cutPower", { seconds: 40 })];
  const isClosed = (text: string): boolean =>
    /webhook \(over\).*(?:hardware_error|inspection_required)/.test(text);

  test.each([
    ["act", 20],
    ["act", 2],
    ["repair", 20],
  ] as const)("is drained and held under %s, after a crash at %i s", async (policy, after) => {
    const text = await run(crash(after), { recovery: { hardware_error: policy } });
    expect(drains(text), text).toEqual(["drain"]);
    expect(text).toMatch(/webhook \(new\).*inspection_required/);
    expect(isClosed(text), text).toBe(false);
  });

  test("is drained by a new leader", async () => {
    const text = await run([...crash(), step(30, "crashLeader", { how: "killed", seconds: 20 })], {
      ...act,
      servers: 3,
    });
    expect([drains(text), isClosed(text)], text).toEqual([["drain"], false]);
  });

  test("keeps its alert during a pause, and is drained afterward", async () => {
    const text = await run([step(0, "pause"), ...crash(), step(400, "resume")], act);
    expect(drains(text), text).toEqual(["drain"]);
    expect(drains(text.slice(text.indexOf("> resume"))), text).toEqual(["drain"]);
    expect(isClosed(text), text).toBe(false);
  });

  const [drain, undrain] = [step(5, "drain", { reason: "new fans" }), step(100, "undrain")];
  test.each<[string, Step[], string[]]>([
    ["after the automatic drain", [...crash(), undrain], ["drain"]],
    [
      "during a pause",
      [step(0, "pause"), ...crash(), { ...drain, after: 100 }, undrain, step(5, "resume")],
      [],
    ],
    [
      "before the crash",
      [step(0, "hardwareError"), drain, undrain, step(30, "cutPower", { seconds: 40 })],
      [],
    ],
  ])("is released by an operator's undrain %s", async (_, steps, expected) => {
    const text = await run(steps, act);
    expect(drains(text), text).toEqual(expected);
    expect(isClosed(text), text).toBe(true);
  });

  test.each<[string, Partial<Setup>]>([
    ["without a policy", {}],
    ["outside the policy's scope", { ...act, scope: "nodes: gpu-b*" }],
    ["outside the scheduler", { ...act, names: "lookalike" }],
  ])("returns to service %s", async (_, setup) => {
    const text = await run(crash(), setup);
    expect(drains(text), text).toEqual([]);
    expect(text).not.toContain("inspection_required");
    expect(isClosed(text), text).toBe(true);
  });
});
