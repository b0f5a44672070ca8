import { expect, it } from "vitest";
import type { LeaderView } from "./leader-view.ts";
import { emptyPackedView, packedViewSchema, unpackView } from "./packed-view.ts";

const component = { score: 100, weight: 0.25, known: true, detail: "" };
const empty: LeaderView = {
  gate: { state: "running", reasons: [], quietSeconds: null },
  score: {
    score: 100,
    level: "HEALTHY",
    partial: false,
    reasons: [],
    components: {
      nodeAvailability: component,
      circuitHealth: component,
      errorRate: component,
      recovery: component,
    },
  },
  counts: { total: 0, takeWork: 0, unknown: 0, gpus: 0, usableGpus: 0 },
  faults: [],
  nodes: [],
  alerts: [],
  notifications: [],
  omitted: 0,
  isSettled: true,
};

/** One dead node, as early servers stored it: without notifications, and without the last field of an alert. */
const stored = {
  ...emptyPackedView(empty),
  advice: [{ kind: "node_down", severity: "critical", action: "Check NODE." }],
  texts: [[0, "node", "N\u2060ODE_EXPORTER of NODE is down", "no ping"]],
  nodes: [["gpu-7", "agent", "offline", 5, [[0, 12]]]],
  alerts: [[0, "k3j4h51000", "gpu-7", "firing", 1_800_000_000, 12, 12, null, 0, null, true]],
  notifications: undefined,
};
const fault = {
  ...{ kind: "node_down", severity: "critical", subject: "node", evidence: "no ping" },
  ...{ summary: "NODE_EXPORTER of gpu-7 is down", action: "Check gpu-7." },
};

it("unpacks the nodes and alerts of a stored view", () => {
  expect(unpackView(packedViewSchema.parse(stored))).toMatchObject({
    nodes: [{ id: "gpu-7", state: "offline", stoppedSeconds: 5, faults: [{ ...fault, ageSeconds: 12 }] }],
    alerts: [{ ...fault, id: "k3j4h51000", node: "gpu-7", state: "firing", told: true, notification: null }],
    notifications: [],
  });
});

it("unpacks stored notifications", () => {
  const fields = {
    ...{
      id: "k3j4h51000",
      node: "gpu-7",
      since: 1_800_000_000,
      grownAt: 2,
      nodes: 1,
      names: ["gpu-7"],
      lastedSeconds: 12,
      ageSeconds: 12,
      isOver: false,
    },
    deliveries: [{ receiver: "slack", state: "told", nodes: 1, severity: "critical", at: 3 }],
  };
  const view = unpackView(packedViewSchema.parse({ ...stored, notifications: [[0, fields]] }));
  expect(view.notifications).toEqual([{ ...fault, ...fields }]);
});
