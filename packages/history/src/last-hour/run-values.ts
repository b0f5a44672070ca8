// core: pure
import type { CheckReport } from "@ringrift/protocol";
import { readingsNamed } from "@ringrift/protocol/internal";

/*
 * Values are read from the run itself, and not from the facts of its report. A report leaves out facts that are as before, so
 * after a report was lost, the facts that a server has can be old. Not a number stands for unknown.
 */

const unknown = Number.NaN;
const gpuReadings = [
  "gpu_utilization_ratio",
  "gpu_temperature_celsius",
  "gpu_memory_used_bytes",
  "gpu_memory_total_bytes",
  "gpu_power_watts",
];
const gpuReadingNames: ReadonlySet<string> = new Set(gpuReadings);

export function cpuUse(check: CheckReport): number {
  return readingOf(check, "cpu_utilization_ratio");
}

export function memoryUse(check: CheckReport): number {
  return 1 - readingOf(check, "memory_available_bytes") / readingOf(check, "memory_total_bytes");
}

/** By bus id, of each GPU that nvidia-smi listed: use and memory in percent, as `[use, celsius, memory, watts]`. */
export function gpuValues(check: CheckReport): ReadonlyMap<string, readonly number[]> {
  const { details } = check;
  const byIndex = new Map<string | undefined, number[]>();
  for (const { name, labels, value } of readingsNamed(check, gpuReadingNames)) {
    const place = gpuReadings.indexOf(name);
    const values = byIndex.get(labels.gpu) ?? [];
    values[place] = value ?? unknown;
    byIndex.set(labels.gpu, values);
  }
  // Readings name a GPU by its index, which changes when another one is lost.
  const listed = Array.isArray(details.gpus) ? details.gpus.filter(isListedGpu) : [];
  return new Map(
    listed.map(({ index, busId }) => {
      const [use = unknown, celsius = unknown, used = unknown, total = unknown, watts = unknown] =
        byIndex.get(String(index)) ?? [];
      return [busId, [use * 100, celsius, (used / total) * 100, watts]];
    }),
  );
}

function isListedGpu(gpu: unknown): gpu is { readonly index: number; readonly busId: string } {
  if (typeof gpu !== "object" || gpu === null || !("index" in gpu && "busId" in gpu)) return false;
  return typeof gpu.index === "number" && typeof gpu.busId === "string" && gpu.busId.length <= 200;
}

function readingOf({ readings }: CheckReport, name: string): number {
  return readings.find((reading) => reading.name === name)?.value ?? unknown;
}
