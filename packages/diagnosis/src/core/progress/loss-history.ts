import type { Loss } from "@ringrift/protocol/internal";
import type { Reading } from "./reading.ts";

/** The losses of one run. */
export interface LossHistory {
  /** Returns whether the reading has a new loss. `advanced` is the cumulative number of steps. */
  read(reading: Reading, advanced: number): boolean;
  last(): Loss | null;
  isPersistentlyInvalid(): boolean;
  /** Consecutive invalid losses that were printed once each, unlike those that a bar repeats. */
  invalidReadings(): number;
}

/** An invalid loss persists if it is printed for `readings` distinct steps, or for 3 that span `steps`. */
const persistence = { readings: 5, steps: 10 };
/** An fp16 loss scale can take 32 steps to fall from its initial value. */
const startupPersistence = { readings: 40, steps: 40 };
const minReadings = 3;

/** @param startedAt The cumulative number of steps so far. */
export function createLossHistory(startedAt: number): LossHistory {
  const invalidSteps = new Set<string | number>();
  let last: Loss | null = null;
  let lastId: string | number | null = null;
  let changedAt = startedAt;
  /** The steps between the last two values, or before the first. A bar can show one value for a whole epoch. */
  let changeInterval = 1;
  let isRepeated = false;
  let hasBeenFinite = false;
  let isPersistent = false;

  function persists({ lossWindow, step, countsEpochs }: Reading, span: number): boolean {
    if (invalidSteps.size < minReadings) return false;
    if (lossWindow !== undefined && span < changeInterval * (lossWindow + minReadings)) return false;
    if (countsEpochs || (lossWindow !== undefined && hasBeenFinite)) return true;
    const isStartup = !hasBeenFinite && (step ?? 0) <= startupPersistence.steps;
    const { readings, steps } = isStartup ? startupPersistence : persistence;
    return invalidSteps.size >= readings || span >= steps;
  }

  function noteValidity(reading: Reading, id: string | number, advanced: number): void {
    hasBeenFinite ||= typeof last === "number";
    if (typeof last === "number" || reading.isOverflow) {
      if (invalidSteps.size > 0) invalidSteps.clear();
      isPersistent = false;
      return;
    }
    if (invalidSteps.size < startupPersistence.readings) invalidSteps.add(id);
    isPersistent ||= persists(reading, advanced - changedAt);
  }

  return {
    last: () => last,
    isPersistentlyInvalid: () => isPersistent,
    invalidReadings: () => (isRepeated ? 0 : invalidSteps.size),
    read(reading, advanced) {
      const { loss, lossWindow = 0, id = advanced } = reading;
      // Lightning 1.x shows NaN until it has a loss, and always with manual optimization.
      if (loss === null || (loss === "NaN" && lossWindow > 1 && !hasBeenFinite)) return false;
      const isNew = loss !== last || (id !== lastId && (lossWindow === 0 || typeof loss === "string"));
      if (loss !== last) {
        if (advanced > changedAt) changeInterval = advanced - changedAt;
        changedAt = advanced;
      }
      last = loss;
      lastId = id;
      isRepeated = lossWindow > 0;
      noteValidity(reading, id, advanced);
      return isNew;
    },
  };
}
