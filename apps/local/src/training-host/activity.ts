import type { Usage } from "./counters.ts";
import type { Gpu } from "./gpus.ts";

/** Even a host without work runs its services. */
const idleProcessing = 0.02;

/**
 * A value from -1 to 1 that moves slowly and has no short period. It is the same for the same
 * second and seed.
 */
export function drift(seconds: number, seed: number): number {
  return 0.6 * Math.sin(seconds / 47 + seed * 2.4) + 0.4 * Math.sin(seconds / 7.3 + seed * 5.1);
}

/**
 * The usage after so many more seconds in which the GPUs do what they do now.
 *
 * @param swing From -1 to 1: how far the rates are from the usual ones.
 */
export function usageAfter(usage: Usage, seconds: number, gpus: readonly Gpu[], swing: number): Usage {
  const share = (...works: readonly Gpu["work"][]): number =>
    gpus.filter(({ isUsed, work }) => isUsed && works.includes(work)).length / gpus.length;
  // A host without GPUs has work for its processors. A rank that waits keeps its processor busy.
  const [computing, processing, saving] =
    gpus.length === 0 ? [1, 1, 0] : [share("computes"), share("computes", "waits", "saves"), share("saves")];
  return {
    processing: usage.processing + seconds * Math.max(idleProcessing, processing * (1 + 0.1 * swing)),
    loading: usage.loading + seconds * computing * (1 + 0.3 * swing),
    exchanging: usage.exchanging + (gpus.length === 0 ? 0 : seconds * computing * (1 - 0.1 * swing)),
    saving: usage.saving + seconds * saving,
  };
}
