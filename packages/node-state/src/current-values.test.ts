import {
  type CheckReport,
  createFault,
  type GpuStatus,
  type NodeHealth,
  type NodeJob,
  type NodeReport,
  type OpenFault,
} from "@ringrift/protocol";
import { describe, expect, it } from "vitest";
import { member, setUp } from "./orchestrator.test.kit.ts";

const gpu = (index: number, utilizationRatio: number): GpuStatus => ({
  index,
  uuid: `GPU-${index}`,
  busId: `0000:1${index}:00.0`,
  name: "H100",
  state: "healthy",
  reason: "",
  utilizationRatio,
  memoryUsedBytes: 1,
  memoryTotalBytes: 2,
  temperatureCelsius: 57,
  powerWatts: 700,
});
const noValues = {
  utilizationRatio: null,
  memoryUsedBytes: null,
  memoryTotalBytes: null,
  temperatureCelsius: null,
  powerWatts: null,
};
const check = (
  name: string,
  ...readings: readonly (readonly [name: string, uuid?: string])[]
): CheckReport => ({
  check: name,
  state: "healthy",
  reason: "fine",
  details: {},
  readings: readings.map(([reading, uuid]) => ({
    name: reading,
    labels: uuid === undefined ? {} : { uuid },
    source: "test",
    observedAt: 1,
    value: 1,
  })),
  observedAt: 1,
  durationSeconds: 0,
});
const lost: OpenFault = {
  ...createFault("gpu_lost", "gpu:0000:15:00.0", "GPU 5 fell off the bus (Xid 79)"),
  ageSeconds: 0,
};
const busy: Partial<NodeReport> = {
  gpus: [gpu(4, 0.5), gpu(5, 1)],
  jobs: [
    { processes: [4, 5].map((index) => ({ gpu: `0000:1${index}:00.0`, memoryBytes: 1 })) },
  ] as unknown as NodeJob[],
  resources: { cpuCores: 8, cpuUtilizationRatio: 0.6, memoryUsedRatio: 0.4, gpuUtilizationRatio: 0.75 },
  checks: [
    check("gpu", ["gpus"], ["gpu_power_watts", "GPU-4"], ["gpu_power_watts", "GPU-5"]),
    check("gpu-memory", ["gpu_unowned_memory_bytes", "GPU-5"]),
    check("kernel-log", ["gpu_xid_errors_total", "GPU-5"]),
    check("memory", ["memory_total_bytes"], ["memory_available_bytes"]),
  ],
};

/** The node after one report, and after what happens then. */
function nodeAfter(fields: Partial<NodeReport>, then?: (kit: ReturnType<typeof setUp>) => void): NodeHealth {
  const kit = setUp();
  kit.members(0, member("alive"));
  kit.report(0, "healthy", { ...busy, ...fields });
  then?.(kit);
  return kit.orchestrator.getNodeHealth("gpu-1") as NodeHealth;
}

const readingsOf = ({ checks }: NodeHealth): readonly string[] =>
  checks.flatMap(({ readings }) => readings.map(({ name, labels }) => `${name} ${labels.uuid ?? ""}`.trim()));

describe("a lost GPU", () => {
  it("has no values, though its agent still sends them, and keeps its name and its errors", () => {
    const node = nodeAfter({ faults: [lost] });
    expect(node.gpus).toEqual([
      gpu(4, 0.5),
      { ...gpu(5, 1), ...noValues, formerIndex: 5, state: "unhealthy", reason: lost.summary },
    ]);
    expect(node.resources).toEqual({ ...busy.resources, gpuUtilizationRatio: 0.5 });
    expect(node.jobs).toMatchObject([{ processes: [{ memoryBytes: 1 }, { memoryBytes: null }] }]);
    expect(readingsOf(node).filter((name) => name.startsWith("gpu"))).toEqual([
      "gpus",
      "gpu_power_watts GPU-4",
      "gpu_xid_errors_total GPU-5",
    ]);
  });

  it("is unknown while its loss is not confirmed", () => {
    const node = nodeAfter({ faults: [{ ...lost, severity: "info" }] });
    expect(node.gpus?.[1]).toMatchObject({ ...noValues, state: "unknown" });
  });

  it("has the number from its fault if the report has none", () => {
    const node = nodeAfter({ faults: [lost], gpus: [{ ...gpu(5, 1), index: null }] });
    expect(node.gpus).toMatchObject([{ index: null, formerIndex: 5 }]);
    expect(node.resources?.gpuUtilizationRatio).toBeNull();
  });

  it("has its values again when its fault ends", () => {
    const node = nodeAfter({ faults: [lost] }, ({ report }) => report(1, "healthy"));
    expect(node.gpus).toEqual(busy.gpus);
    expect(readingsOf(node)).toHaveLength(7);
  });
});

describe("a node that sends no reports", () => {
  it("keeps its GPUs and cores for a while after its agent ended, without values", () => {
    const node = nodeAfter({}, ({ members }) => members(5, member("down", "gpu-1", { hostAnswers: true })));
    expect(node.gpus).toEqual([4, 5].map((index) => ({ ...gpu(index, 0), ...noValues })));
    expect(node.resources).toEqual({
      cpuCores: 8,
      cpuUtilizationRatio: null,
      memoryUsedRatio: null,
      gpuUtilizationRatio: null,
    });
    expect(readingsOf(node)).toEqual(["memory_total_bytes"]);
  });

  it.each([
    ["down", 5],
    ["left", 5],
    ["alive", 600],
  ] as const)("has no results and no values but the size of its memory: %s after %i s", (link, second) => {
    const node = nodeAfter({}, ({ members }) => members(second, member(link)));
    expect([node.gpus, node.resources, readingsOf(node)]).toEqual([null, null, ["memory_total_bytes"]]);
    expect(node.jobs).toMatchObject([{ processes: [{ memoryBytes: null }, { memoryBytes: null }] }]);
    expect(node.checks[0]).toMatchObject({ state: "unknown", reason: "The last result was healthy: fine" });
  });
});
