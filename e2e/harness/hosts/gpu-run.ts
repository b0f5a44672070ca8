import type { CheckReport, GpuStatus } from "@ringrift/protocol";

/** The run of the check `gpu` that found these GPUs, with the readings that a server keeps for an hour. */
export function gpuRun(gpus: readonly GpuStatus[], observedAt: number): CheckReport {
  const readings = gpus.flatMap((gpu) =>
    Object.entries({
      gpu_utilization_ratio: gpu.utilizationRatio,
      gpu_temperature_celsius: gpu.temperatureCelsius,
      gpu_memory_used_bytes: gpu.memoryUsedBytes,
      gpu_memory_total_bytes: gpu.memoryTotalBytes,
      gpu_power_watts: gpu.powerWatts,
    }).map(([name, value]) => ({ name, labels: { gpu: String(gpu.index) }, source: "", observedAt, value })),
  );
  return {
    check: "gpu",
    state: "healthy",
    reason: "",
    details: { gpus },
    readings,
    observedAt,
    durationSeconds: 0,
  };
}
