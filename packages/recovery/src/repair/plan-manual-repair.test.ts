import type { Drain, NodeHealth } from "@ringrift/protocol";
import { noRecovery } from "@ringrift/protocol/internal";
import { node } from "@ringrift/protocol/test-kit";
import { expect, it } from "vitest";
import { recoveryLimits } from "../core/recovery-limits.ts";
import { planManualRepair } from "./plan-manual-repair.ts";

type Facts = Parameters<typeof planManualRepair>[0];

const fleet = (fields: Partial<NodeHealth>, unhealthy: number = 0): NodeHealth[] =>
  Array.from({ length: 20 }, (_, index) =>
    node({
      id: `gpu-${index}`,
      bootId: "boot-1",
      state: index < unhealthy ? "unhealthy" : "healthy",
      ...(index === 0 && fields),
    }),
  );
const plan = (facts: Partial<Facts>): unknown =>
  planManualRepair({
    found: { id: "gpu-0", drain: null },
    nodes: fleet({}),
    memory: noRecovery,
    drains: [],
    limits: recoveryLimits,
    hostsServer: () => false,
    by: "",
    confirmed: false,
    overrideHolds: [],
    others: [],
    newId: "k3f9x2m1aa",
    ...facts,
  });

it("accepts a connected node in a healthy cluster", () => {
  expect(plan({})).toMatchObject({ id: "k3f9x2m1aa", keepsDrain: false });
});

it.each([
  ["not connected", fleet({ link: "down" })],
  ["not reported a boot ID", fleet({ bootId: undefined })],
  ["5 of 20 nodes are unhealthy", fleet({}, 5)],
])("refuses or asks first: %s", (message, nodes) => {
  expect(() => plan({ nodes })).toThrow(message);
});

it("a repeated repair still returns a node whose reason Slurm has replaced", () => {
  const manualRepair = { id: "otherxxxxx", boot: "0badcafe", by: "", keepsDrain: false, drain: "" };
  const drain: Drain = {
    node: "gpu-0",
    scheduler: "slurm",
    alert: null,
    by: "",
    reason: "Kill task failed",
    since: 0,
    jobs: 0,
    jobIds: [],
    manualRepair,
  };
  const repairs = [
    { node: "gpu-0", alert: manualRepair.id, kind: null, state: "failed", steps: [] },
  ] as const;
  expect(plan({ found: { id: "gpu-0", drain }, memory: { ...noRecovery, repairs } })).toMatchObject({
    keepsDrain: false,
  });
});
