// core: pure
import { gpuNumbers } from "@ringrift/protocol/internal";
import type { GpuIdentity } from "./gpu-status.ts";
import type { SmiReport } from "./smi-parse.ts";

interface NumberedGpus {
  readonly report: SmiReport | null;
  /** The GPUs that responded before, by bus ID. */
  readonly seen: ReadonlyMap<string, GpuIdentity>;
  readonly numbers: ReadonlyMap<string, number>;
}

/**
 * Gives GPUs the numbers that the CLI and the dashboard show, so that faults agree with them after the driver has
 * renumbered.
 *
 * @param missing Bus IDs of GPUs that should be listed and are not.
 */
export function withStableNumbers(
  report: SmiReport | null,
  seen: NumberedGpus["seen"],
  missing: readonly string[],
): NumberedGpus {
  const indices = new Map(report?.gpus.map(({ busId, index }) => [busId, index]));
  const all = [...new Set([...indices.keys(), ...seen.keys(), ...missing])];
  const numbers = gpuNumbers(all.map((busId) => ({ busId, index: indices.get(busId) ?? null })));
  const renumbered = (gpu: GpuIdentity): GpuIdentity =>
    gpu.index === null ? gpu : { ...gpu, index: numbers.get(gpu.busId) ?? null };
  return {
    numbers,
    report: report && {
      ...report,
      gpus: report.gpus.map((gpu) => ({ ...gpu, number: numbers.get(gpu.busId) })),
    },
    seen: new Map([...seen].map(([busId, gpu]) => [busId, renumbered(gpu)])),
  };
}
