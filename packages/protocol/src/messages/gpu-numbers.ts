// core: pure
import type { GpuStatus } from "./node-report.ts";

type Numbered = readonly Pick<GpuStatus, "index" | "busId">[];

/** Each job on a node needs them at every evaluation. */
const cached = new WeakMap<Numbered, ReadonlyMap<string, number>>();

/**
 * The display number of each of a node's GPUs, by bus ID. The driver numbers GPUs in bus order and closes the gap when
 * one is lost; these numbers stay the same.
 */
export function gpuNumbers(gpus: Numbered): ReadonlyMap<string, number> {
  const known = cached.get(gpus);
  if (known !== undefined) return known;
  const isRenumbered = gpus.some(({ index }) => index === null);
  const numbers = new Map(
    gpus
      .toSorted((a, b) => (a.busId < b.busId ? -1 : 1))
      .map(({ busId, index }, position) => [busId, isRenumbered ? position : (index ?? position)]),
  );
  cached.set(gpus, numbers);
  return numbers;
}
