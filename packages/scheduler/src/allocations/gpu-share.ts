// core: pure

export const sharedGpuGap = "Jobs hold shares of GPUs, so the number of free GPUs is unknown.";

/** Of the A100, H100 and B200. On GPUs with fewer slices, a share is underestimated. */
const migSlices = 7;

/** The fraction of a GPU for a name that contains a MIG profile, such as `a100_3g.20gb`. Otherwise 1. */
export function migShare(name: string): number {
  return Number(/(?<!\d)([1-7])g\.\d+gb/i.exec(name)?.[1] ?? migSlices) / migSlices;
}
