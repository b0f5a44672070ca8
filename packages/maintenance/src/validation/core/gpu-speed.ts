// core: pure
import { minPeerRatio } from "@ringrift/protocol/internal";
import { type Finding, failed, type GpuSpeed } from "./verdict.ts";

export interface MeasuredGpu extends GpuSpeed {
  readonly name: string;
}

/** Extracts the figures from the `info` texts of one GPU in a DCGM report. */
export function parseGpuSpeed(info: string): GpuSpeed {
  const gigaflops = /approximately (\d{1,9}(?:\.\d+)?) gigaflops/.exec(info)?.[1];
  const pcie = /Host to GPU bandwidth:\s*(\d{1,6}(?:\.\d+)?) GB\/s/.exec(info)?.[1];
  return {
    ...(gigaflops && { gigaflops: Math.round(Number(gigaflops)) }),
    ...(pcie && { pcieBytesPerSecond: Math.round(Number(pcie) * 1e9) }),
  };
}

/** DCGM does not compare GPUs by default. PCIe bandwidth is not compared, because it depends on the slot. */
export function judgeGpuSpeed(gpu: MeasuredGpu, all: readonly MeasuredGpu[]): Finding | undefined {
  const [own, reference] = [gpu.gigaflops, referenceOf(gpu, all)];
  if (own === undefined || reference === undefined || own >= minPeerRatio * reference) return undefined;
  return failed(
    `Compute speed is ${own} GFLOPS, ${Math.floor((100 * own) / reference)}% of its peers' ${reference}; the minimum is ${minPeerRatio * 100}%.`,
    "Keep the node drained. Compare the GPU's power limit, clocks and temperature with its peers in `nvidia-smi -q`. If they match, have it repaired.",
  );
}

/** What a pass says about speed, and what it leaves open. */
export function speedCoverage(all: readonly MeasuredGpu[]): string {
  const pcie = all.some(({ pcieBytesPerSecond }) => pcieBytesPerSecond !== undefined)
    ? " PCIe bandwidth was not judged against peers."
    : "";
  if (all.every(({ gigaflops }) => gigaflops === undefined))
    return `Compute speed was not judged: only the diagnostic test of level 3 measures it.${pcie}`;
  const skipped = all.filter((gpu) => gpu.gigaflops === undefined || referenceOf(gpu, all) === undefined);
  return skipped.length === 0
    ? `Each GPU has at least ${minPeerRatio * 100}% of its peers' compute speed.${pcie}`
    : `Compute speed was not judged on ${skipped.length} of them, for lack of a measurement or an identical GPU.${pcie}`;
}

function referenceOf({ name }: MeasuredGpu, all: readonly MeasuredGpu[]): number | undefined {
  return referenceSpeed(all.flatMap((gpu) => (gpu.name === name ? (gpu.gigaflops ?? []) : [])));
}

/** The second fastest of identical devices: a median would hide a slow majority, and the fastest can be an outlier. */
export function referenceSpeed(measured: readonly number[]): number | undefined {
  const speeds = measured.toSorted((a, b) => b - a);
  // Among fewer than 4, there is no telling which one is the outlier, but devices only fail by being slow.
  return speeds.length < 2 ? undefined : speeds[speeds.length < 4 ? 0 : 1] || undefined;
}
