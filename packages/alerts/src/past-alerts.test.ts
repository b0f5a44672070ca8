import type { RecordedEvent } from "@ringrift/protocol";
import { expect, it } from "vitest";
import { pastAlerts } from "./past-alerts.ts";

const alert = {
  alertId: "aaaaaaaaaa",
  nodeId: "gpu-1",
  kind: "gpu_lost",
  subject: "gpu:1",
  severity: "critical",
  summary: "GPU 1 is gone",
  action: "Reboot.",
  durationSeconds: 100,
  returns: 0,
};

function event(time: number, name: string, data: Record<string, unknown>): RecordedEvent {
  return { emitter: "s1", start: 1, number: time, time, epoch: null, name, data };
}

it("restores the start, resolution and acknowledgement of a past alert", () => {
  const events = [
    event(950, "ALERT_ACKNOWLEDGED", { alertId: "aaaaaaaaaa", summary: "", by: "anna", reason: "cable" }),
    event(1000, "ALERT_RESOLVED", alert),
    event(3000, "ALERT_RESOLVED", { ...alert, alertId: "bbbbbbbbbb", nodeId: undefined, returns: 2 }),
    event(3001, "NODE_UP", { nodeId: "gpu-1", reason: "" }),
  ];
  expect(pastAlerts(events)).toMatchObject([
    // It had been gone for ten minutes.
    { id: "bbbbbbbbbb", node: null, since: 2300, resolvedAt: 2400, acknowledged: null },
    { id: "aaaaaaaaaa", node: "gpu-1", since: 900, resolvedAt: 1000, acknowledged: { by: "anna", at: 950 } },
  ]);
});

it("lists an alert once if it fired again after resolving", () => {
  const events = [1000, 1200].map((time) => event(time, "ALERT_RESOLVED", alert));
  expect(pastAlerts(events)).toMatchObject([{ resolvedAt: 1200 }]);
});
