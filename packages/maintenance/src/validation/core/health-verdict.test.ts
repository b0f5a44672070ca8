import { createFault, type Fault, type FaultKind } from "@ringrift/protocol";
import { expect, it } from "vitest";
import { gpusOf } from "../synthetic-output.test.kit.ts";
import { type HostHealth, healthNotes, judgeHealth } from "./health-verdict.ts";

const healthy: HostHealth = { faults: [], agentFaults: [], timedOut: [], incomplete: [], isBooting: false };
const fault = (kind: FaultKind, gpu = 1): Fault => createFault(kind, `gpu:0000:1${gpu}:00.0`, kind);

it.each<[string, string, Partial<HostHealth>]>([
  ["a failed fabric", "failed failed", { faults: [fault("nvlink_fabric_error")] }],
  ["a missing drive", "failed failed", { faults: [fault("drive_missing")] }],
  ["critical heat", "failed failed", { faults: [fault("gpu_overheating")] }],
  ["a heat warning", "none none", { faults: [{ ...fault("gpu_overheating"), severity: "warning" }] }],
  ["low memory, which tests can cause", "failed none", { faults: [fault("memory_low")] }],
  ["a port that is down during boot", "retry retry", { faults: [fault("port_down")], isBooting: true }],
  ["a broken GPU during boot", "failed failed", { faults: [fault("gpu_broken")], isBooting: true }],
  ["a check that times out", "retry retry", { timedOut: ["disks"] }],
  [
    "a slow degradation that only the agent can see",
    "none failed",
    { agentFaults: [fault("nvlink_errors")] },
  ],
  ["a fault that the agent has yet to clear", "none retry", { agentFaults: [fault("disk_full")] }],
  [
    "an earlier validation and a drill",
    "none none",
    { agentFaults: [fault("validation_failed"), fault("drill")] },
  ],
])("judges %s before and after the tests: %s", (_, expected, health) => {
  const verdicts = (["before", "after"] as const).map((phase) =>
    judgeHealth({ ...healthy, ...health }, gpusOf(2), phase),
  );
  expect(verdicts.map((each) => (each?.mayRetry ? "retry" : (each?.outcome ?? "none"))).join(" ")).toBe(
    expected,
  );
});

it("does not blame the neighbors of a lost GPU", () => {
  const faults = [fault("gpu_needs_reset", 0), fault("gpu_lost")];
  const { gpus } = judgeHealth({ ...healthy, faults }, gpusOf(2), "after") ?? {};
  expect([...(gpus?.keys() ?? [])]).toEqual([1]);
});

it("notes other warnings, and the checks without a result", () => {
  const faults = [fault("drive_failing"), fault("swapping"), fault("gpu_slowed")];
  expect(healthNotes({ ...healthy, faults, incomplete: ["kernel-log"] }, "after")).toEqual([
    expect.stringContaining("kernel-log"),
    expect.stringContaining("drive_failing"),
    expect.stringContaining("gpu_slowed"),
  ]);
});
