import { ruleOf } from "../rules/catalog.ts";
import type { Reading } from "./reading.ts";

/** Where the end of the output leaves the training loop. */
export interface LoopPosition {
  /** Nothing follows the last step, except as many lines as followed the steps before it. */
  readonly endsWithStep: boolean;
  /** The last step reached its total, or was followed by a message that training has finished. */
  readonly hasFinished: boolean;
}

export interface LoopTracker {
  /** Call it for every line that is not blank, before the line is read. */
  countLine(): void;
  /** @param reading Null if the line has no step or loss. */
  read(text: string, reading: Reading | null): void;
  current(): LoopPosition;
}

const completeFraction = /\b(\d{1,12})\/ {0,12}\1\b/;
const finishPhrases = (ruleOf({ rule: "finished" })?.phrases ?? []).map((phrase) => phrase.toLowerCase());

/** @param advanced The cumulative number of steps so far. */
export function createLoopTracker(advanced: () => number): LoopTracker {
  /** The lines since the last reading, and those after each of the two readings before it. */
  let [trailing, previous, earlier] = [Number.POSITIVE_INFINITY, 0, 0];
  let finishedAt: number | null = null;
  /** Some logs print only the last step of each epoch. */
  let hasCounted = false;

  function readStep(text: string, step: number, total: number | null | undefined): void {
    // Named formats do not read their total.
    const isLast = total == null ? Number(completeFraction.exec(text)?.[1]) === step : step >= total;
    if (isLast && hasCounted) finishedAt = advanced();
    hasCounted ||= !isLast;
  }

  return {
    countLine() {
      trailing += 1;
    },
    read(text, reading) {
      if (reading === null) {
        const line = text.toLowerCase();
        if (finishPhrases.some((phrase) => line.includes(phrase))) finishedAt = advanced();
        return;
      }
      [trailing, previous, earlier] = [0, Number.isFinite(trailing) ? trailing - 1 : 0, previous];
      if (reading.step !== null) readStep(text, reading.step, reading.total);
    },
    current: () => ({
      endsWithStep: trailing <= Math.min(previous, earlier),
      hasFinished: finishedAt === advanced(),
    }),
  };
}
