// core: pure
import type { Reading } from "./check-report.ts";

/**
 * The timestamps of a check's readings, run-length encoded: the index at which each new timestamp starts, and that
 * timestamp. One query returns hundreds of readings.
 */
export type ReadingTimes = readonly (readonly [start: number, time: number])[];

export function encodeTimes(readings: readonly Reading[]): ReadingTimes {
  const times: [number, number][] = [];
  let previous = Number.NaN;
  for (let index = 0; index < readings.length; index += 1) {
    const { observedAt } = readings[index] as Reading;
    if (observedAt !== previous) times.push([index, observedAt]);
    previous = observedAt;
  }
  return times;
}

/** The returned function must be called with ascending indexes. */
export function timeDecoder(times: ReadingTimes): (index: number) => number {
  let next = 0;
  let time = 0;
  return (index) => {
    for (let run = times[next]; run !== undefined && run[0] <= index; run = times[next]) {
      time = run[1];
      next += 1;
    }
    return time;
  };
}
