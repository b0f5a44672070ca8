// core: pure
import type { GpuStatus } from "./node-report.ts";

/**
 * The display number of each of a node's GPUs, by bus ID. The driver numbers GPUs in bus order and closes the gap when
 * one is lost; these numbers stay the same.
 */
export function gpuNumbers(gpus: readonly Pick<GpuStatus, "index" | "busId">[]): ReadonlyMap<string, number> {
  const isRenumbered = gpus.some(({ index }) => index === null);
  return new Map(
    gpus
      .toSorted((a, b) => (a.busId < b.busId ? -1 : 1))
      .map(({ busId, index }, position) => [busId, isRenumbered ? position : (index ?? position)]),
  );
}
