import { expect, test } from "vitest";
import { runScenario } from "./run-scenario.ts";
import type { Step } from "./scenario.ts";

const step = (after: Step["after"], action: string, more: object = {}): Step => ({
  ...{ after, action, node: 0, count: 3, component: 0, reason: "new cables" },
  ...more,
});
const crashLeader = step("transfer", "crashLeader", { how: "killed", seconds: 20 });
const slowAndDrained = [step(0, "slowPort"), step(0, "drain")];

test.each<[string, Step[], string]>([
  ["during a pause", [...slowAndDrained, step(0, "pause"), step(0, "testFabric")], "failed ports"],
  [
    "after the leader is killed",
    [...slowAndDrained, step(0, "testFabric"), crashLeader],
    "ports failed by another leader",
  ],
  [
    "on a node whose automatic drain would otherwise end",
    [
      ...[step(0, "slowPort"), step(0, "loseGpu"), step("drain", "drain", { node: 1, count: 2 })],
      ...[step(5, "testFabric"), step(0, "recover")],
    ],
    "automatic drains held by a port",
  ],
])("a fabric test fails a slow port %s", async (_, steps, situation) => {
  const { violation, timeline, exercised } = await runScenario({
    setup: {
      ...{ nodes: 4, servers: 3, names: "exact", replicationLagSeconds: 0.1, hasRebootCommand: false },
      recovery: { gpu_lost: "act" },
    },
    steps,
    tailSeconds: 500,
  });
  expect(violation, timeline.join("\n")).toBeNull();
  expect([...exercised.keys()], timeline.join("\n")).toContain(`13 Fabric tests: ${situation}`);
});
