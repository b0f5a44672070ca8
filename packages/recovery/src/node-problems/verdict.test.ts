import type { OpenFault } from "@ringrift/protocol";
import { expect, it } from "vitest";
import { recoveryLimits } from "../core/recovery-limits.ts";
import { fault, node } from "./nodes.test.kit.ts";
import { type MonitoredNode, reasonOf, type VerdictPolicy, verdictOf } from "./verdict.ts";

const policy: VerdictPolicy = {
  isSettled: true,
  limits: recoveryLimits,
  mayDrain: (kind) => kind === "disk_full" || kind === "drill",
};

it.each<[string, string, OpenFault]>([
  ["True", "a critical fault with drain advice", fault("gpu_broken")],
  ["True", "missing GPUs", fault("gpus_missing")],
  ["True", "a kind that the rules enable", fault("disk_full")],
  ["True", "a fault that two checks report", fault("gpu_broken", { ageSeconds: 10, signs: 2 })],
  ["Unknown", "a fault within its alert delay", fault("gpu_broken", { ageSeconds: 9, signs: 2 })],
  ["Unknown", "a recent fault of one check", fault("gpu_broken", { ageSeconds: 59 })],
  ["Unknown", "a fault that cleared before it was confirmed", fault("gpu_broken", { backSeconds: 50 })],
  ["False", "a warning with drain advice", fault("nvlink_down")],
  ["False", "a drill", fault("drill")],
  ["False", "a shared storage outage", fault("network_mount_down")],
])("is %s for %s", (status, _, active) => {
  expect(verdictOf(node({ faults: [active] }), false, policy)?.status).toBe(status);
});

it("stays True until a recovery is confirmed", () => {
  const recovering = node({ faults: [fault("gpu_lost", { backSeconds: 3 })] });
  expect(verdictOf(recovering, true, policy)).toEqual({
    status: "True",
    reason: "GpuLost",
    message: "broken",
  });
});

it.each<Partial<MonitoredNode>>([
  { link: "down", lastSeenSeconds: 60, faults: [fault("gpu_lost")] },
  { link: "down", lastSeenSeconds: null },
  { reportAgeSeconds: null },
  { reportAgeSeconds: 3600 },
  { state: "unknown" },
  { state: "provider_down" },
  { pendingChecks: ["gpu"] },
  { checks: [{ check: "gpu", state: "unknown" }] },
])("is Unknown for %j", (fields) => {
  expect(verdictOf(node(fields), true, policy)?.status).toBe("Unknown");
});

it("waits for an agent that is restarting, or has yet to connect to a new server", () => {
  expect(verdictOf(node({ link: "left", lastSeenSeconds: 59 }), true, policy)).toBeNull();
  expect(verdictOf(node({ reportAgeSeconds: null }), true, { ...policy, isSettled: false })).toBeNull();
});

it("writes custom kinds in CamelCase", () => {
  expect(reasonOf("custom:ib-port.2_")).toBe("CustomIbPort2");
});

it.each([
  ["gpu", "Unknown"],
  ["bmc", "False"],
])("with no result from the %s check is %s", (check, status) => {
  expect(verdictOf(node({ checks: [{ check, state: "unknown" }] }), false, policy)?.status).toBe(status);
});
