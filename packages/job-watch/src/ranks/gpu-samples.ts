// core: pure
import type { CheckReport, GpuStatus } from "@ringrift/protocol";
import type { GpuSample } from "./gpu-load.ts";

/** The most specific first: heat also sets `hw_slowdown`, and a busy GPU is often at its power cap. */
const throttles = [
  ["hw_thermal_slowdown", "thermal"],
  ["sw_thermal_slowdown", "thermal"],
  ["hw_power_brake_slowdown", "hardware"],
  ["hw_slowdown", "hardware"],
  ["applications_clocks_setting", "clock_setting"],
  ["sw_power_cap", "power_cap"],
] as const;

const wanted: ReadonlySet<string> = new Set([
  "gpu_power_limit_watts",
  "gpu_memory_utilization_ratio",
  "gpu_sm_clock_hertz",
  "gpu_throttle",
]);

/** Each GPU's status, with the readings that the ranks need. */
export function samplesOf(gpus: readonly GpuStatus[], checks: readonly CheckReport[]): readonly GpuSample[] {
  const values = new Map<string | undefined, Map<string, number | null>>(
    gpus.map(({ uuid }) => [uuid, new Map()]),
  );
  for (const { readings } of checks)
    for (const { name, labels, value } of readings)
      if (wanted.has(name)) values.get(labels.uuid)?.set(labels.reason ?? name, value);
  const sampledAt = checks.find(({ check }) => check === "gpu")?.observedAt;
  return gpus.map((gpu) => {
    const read = (name: string): number | null => values.get(gpu.uuid)?.get(name) ?? null;
    const hertz = read("gpu_sm_clock_hertz");
    // An idle GPU lowers its own clock, and some drivers then report other reasons too.
    const throttle = read("gpu_idle") === 1 ? undefined : throttles.find(([name]) => read(name) === 1)?.[1];
    return {
      ...gpu,
      sampledAt,
      limitWatts: read("gpu_power_limit_watts"),
      memoryUse: read("gpu_memory_utilization_ratio"),
      clock: {
        ...(hertz !== null && { smClockMhz: Math.round(hertz / 1e6) }),
        ...(throttle && { throttle }),
      },
    };
  });
}
