import {
  createFault,
  type FaultKind,
  type GpuStatus,
  type NodeFacts,
  type OpenFault,
} from "@ringrift/protocol";
import { noRules } from "@ringrift/rules/internal";
import { expect, it } from "vitest";
import { member, setUp } from "./orchestrator.test.kit.ts";

const gpu = (index: number, fields: Partial<GpuStatus> = {}): GpuStatus => ({
  index,
  uuid: `GPU-${index}`,
  busId: `0000:1${index}:00.0`,
  name: "H100",
  state: "healthy",
  reason: "",
  utilizationRatio: 0.5,
  memoryUsedBytes: 1,
  memoryTotalBytes: 2,
  temperatureCelsius: 57,
  powerWatts: 700,
  ...fields,
});
const fault = (kind: FaultKind, fields: Partial<OpenFault> = {}): OpenFault => ({
  ...createFault(kind, "gpu:0000:11:00.0", kind),
  ageSeconds: 0,
  ...fields,
});

function reported(faults: readonly OpenFault[], kit = setUp(), own = gpu(1)) {
  kit.members(0, member("alive"));
  kit.report(0, "degraded", { gpus: [gpu(0), own], faults });
  const node = kit.orchestrator.getNodeHealth("gpu-1");
  const { available } = kit.orchestrator.getClusterHealthSummary().gpus;
  return { gpus: node?.gpus, available, score: node?.score, events: kit.names() };
}

it.each([
  ["a critical fault", [fault("gpu_needs_reset")], "unhealthy", "gpu_needs_reset"],
  ["a warning", [fault("gpu_error")], "degraded", "gpu_error"],
  ["its worst fault", [fault("gpu_error"), fault("gpu_broken")], "unhealthy", "gpu_broken"],
  ["a failed reading", [fault("check_gave_no_result")], "unknown", "check_gave_no_result"],
  [
    "a recovering fault",
    [fault("gpu_broken", { backSeconds: 5 })],
    "unhealthy",
    "recovering, clear for 5 s (was: gpu_broken)",
  ],
] as const)("a GPU that nvidia-smi reports as healthy has the state of %s", (_, faults, state, reason) => {
  const { score, events } = reported([]);
  expect(reported(faults)).toEqual({
    gpus: [gpu(0), gpu(1, { state, reason })],
    available: 1,
    score,
    events,
  });
});

it.each([
  ["an application error", fault("gpu_program_error")],
  ["an unconfirmed fault", fault("gpu_overheating", { severity: "info" })],
  ["a drill", fault("drill", { severity: "critical" })],
  ["a custom rule", fault("gpu_error", { kind: "custom:idle" })],
  ["a fault of the whole node", fault("nvlink_fabric_error", { subject: "node" })],
])("%s does not change a GPU's state", (_, other) => {
  expect(reported([other]).gpus).toEqual([gpu(0), gpu(1)]);
});

it("a milder fault does not replace the state and reason from nvidia-smi", () => {
  const hot = gpu(1, { state: "unhealthy", reason: "GPU 1 is at 95 °C" });
  expect(reported([fault("gpu_error")], setUp(), hot).gpus?.[1]).toEqual(hot);
});

it.each([
  ["gpu_broken", "info", "unhealthy"],
  ["gpu_error", "critical", "degraded"],
] as const)("%s with the severity %s from the rules file leaves the GPU %s", (kind, severity, state) => {
  const kit = setUp();
  kit.orchestrator.rules.replaceRules({ ...noRules, faults: new Map([[kind, { severity }]]) });
  expect(reported([fault(kind)], kit).gpus?.[1]?.state).toBe(state);
});

it("a GPU stays unhealthy while its node is held for inspection", () => {
  const kit = setUp({ heldFaultsOf: () => [fault("gpu_broken")] });
  expect(reported([], kit).gpus?.[1]).toMatchObject({
    state: "unhealthy",
    reason: "held for inspection: gpu_broken",
  });
});

it("a GPU that failed the validation is degraded while the node has that fault", () => {
  const gpus = [{ index: 7, uuid: "GPU-1", serial: null, outcome: "failed", summary: "Memory test failed." }];
  const maintenance = {
    validation: { result: { outcome: "failed", gpus } },
  } as unknown as NodeFacts["maintenance"];
  const statesWith = (faults: readonly OpenFault[]): unknown => {
    const kit = setUp();
    kit.members(0, member("alive"));
    kit.report(0, "degraded", { gpus: [gpu(0), gpu(1)], faults, maintenance });
    return kit.orchestrator.getNodeHealth("gpu-1")?.gpus?.map(({ state }) => state);
  };
  expect(statesWith([fault("validation_failed", { subject: "node" })])).toEqual(["healthy", "degraded"]);
  expect(statesWith([])).toEqual(["healthy", "healthy"]);
});
