import type { Loss } from "@ringrift/protocol/internal";
import type { ProgressBar } from "./progress-bar.ts";

/** Recognizes the unnamed bar of a training loop that prints its loss separately. */
export interface EpochBars {
  noteLoss(loss: Loss): void;
  /** Returns the last loss if this is the training bar. */
  read(bar: ProgressBar): Loss | null;
}

const maxTotals = 16;

/** Preprocessing draws its bar once and an evaluation's is shorter, so it is the longest that recurs after a loss. */
export function createEpochBars(): EpochBars {
  const seen = new Map<number, { readonly count: number; readonly losses: number }>();
  let loss: Loss | null = null;
  let losses = 0;
  let trainingTotal = 0;
  return {
    noteLoss(value) {
      loss = value;
      losses++;
    },
    read({ count, total }) {
      if (total === null) return null;
      const last = seen.get(total);
      const hasRestarted = last !== undefined && count < last.count;
      if (hasRestarted && losses > last.losses) trainingTotal = Math.max(trainingTotal, total);
      if (seen.size >= maxTotals) seen.clear();
      seen.set(total, { count, losses: last === undefined || hasRestarted ? losses : last.losses });
      return total === trainingTotal ? loss : null;
    },
  };
}
