import type { AlertRow, PastJob } from "@ringrift/protocol";
import { expect, it } from "vitest";
import { readSharedFailures } from "./shared-failures.ts";

const alerts = [
  { id: "parent", node: null, kind: "shared_fault", subject: "port_down:mlx5_4/1@rack=r3", since: 1000 },
  {
    id: "member",
    node: "gpu-1",
    kind: "port_down",
    subject: "port:mlx5_4/1",
    since: 1000,
    explainedBy: "parent",
  },
  { id: "own", node: "gpu-2", kind: "port_down", subject: "port:mlx5_0/1", since: 1000 },
  { id: "outage", node: null, kind: "nodes_down_together", subject: "nodes:gpu-3", since: 3000 },
];
const events = alerts.map(({ id, node, since, ...rest }) => ({
  name: "ALERT_RESOLVED",
  time: since + 500,
  data: {
    ...rest,
    alertId: id,
    ...(node && { nodeId: node }),
    severity: "critical",
    summary: "",
    action: "",
    durationSeconds: 500,
    returns: 0,
  },
}));

it.each([true, false])("finds the jobs that failed in a shared incident (still open: %s)", async (isOpen) => {
  const cluster = {
    alerts: () => (isOpen ? (alerts as AlertRow[]) : []),
    events: { query: async () => (isOpen ? [] : events), coverage: { incomplete: () => undefined } },
  };
  const isShared = await readSharedFailures(cluster as never, { since: 0, until: 3600 });
  const failed = (node: string, endedAt: number): boolean =>
    isShared({ endedAt, diagnosis: { node, verdict: "node" } } as PastJob);
  expect([500, 950, 1400, 2500].map((at) => failed("gpu-1", at))).toEqual([false, true, true, isOpen]);
  expect(failed("gpu-2", 1400)).toBe(false);
  expect([3010, 3500].map((at) => failed("gpu-3", at))).toEqual([true, false]);
});
