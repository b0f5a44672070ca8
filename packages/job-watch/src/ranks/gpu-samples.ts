// core: pure
import type { CheckReport, GpuStatus } from "@ringrift/protocol";
import type { GpuSample } from "./gpu-load.ts";

/** Each GPU's status, with the readings that the ranks need. */
export function samplesOf(gpus: readonly GpuStatus[], checks: readonly CheckReport[]): readonly GpuSample[] {
  const valuesOf = (name: string): ReadonlyMap<string | undefined, number | null> =>
    new Map(
      checks
        .flatMap(({ readings }) => readings.filter((one) => one.name === name))
        .map(({ labels, value }) => [labels.uuid, value]),
    );
  const [limits, uses] = [valuesOf("gpu_power_limit_watts"), valuesOf("gpu_memory_utilization_ratio")];
  return gpus.map((gpu) => ({
    ...gpu,
    limitWatts: limits.get(gpu.uuid) ?? null,
    memoryUse: uses.get(gpu.uuid) ?? null,
  }));
}
