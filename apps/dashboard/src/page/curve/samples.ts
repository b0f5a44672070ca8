import type { HistoryAnswer } from "@ringrift/protocol";

/** Values with the times at which they were taken, in seconds since 1970. Null is unknown. */
export interface Samples {
  readonly at: readonly number[];
  readonly values: readonly (number | null)[];
}

/** The times at the left and the right edge of a curve. */
export interface Axis {
  readonly from: number;
  readonly to: number;
}

export const noSamples: Samples = { at: [], values: [] };

/** Where that time is, from 0 at the left to 1. */
export function partOf(time: number, { from, to }: Axis): number {
  return Math.min(1, Math.max(0, (time - from) / (to - from)));
}

/** The maximum `nvidiaSmiInterval`, plus the time for the call. */
const slowestPollSeconds = 140;

/** The usual time from one value to the next. Checks run every 30 s or more often, unless somebody set that. */
function stepOf({ at }: Samples): number {
  const steps = at.slice(1).map((time, index) => time - (at[index] ?? time));
  steps.sort((a, b) => a - b);
  // Slow polling speeds up while a job is paused, so a long step that repeats is not a gap.
  const slow = steps.filter((step) => step <= slowestPollSeconds).at(-2) ?? 0;
  return Math.max(30, slow / 2, steps[Math.floor((steps.length - 1) / 2)] ?? 0);
}

/** So many steps without a value are a gap. */
const gapSteps = 2.5;

/** The same as it is drawn: a value holds for one step where no other follows, and then nothing is known. */
export function withGaps(samples: Samples, { to }: Axis): Samples {
  const step = stepOf(samples);
  const drawn: { at: number[]; values: (number | null)[] } = { at: [], values: [] };
  const add = (time: number, value: number | null): void => {
    drawn.at.push(time);
    drawn.values.push(value);
  };
  for (const [index, time] of samples.at.entries()) {
    const value = samples.values[index] ?? null;
    if (value === null || time > to) continue;
    add(time, value);
    const next = Math.min(to, samples.at[index + 1] ?? to);
    const isSoon = next - time <= gapSteps * step;
    if (isSoon && next < to && samples.values[index + 1] !== null) continue;
    add(isSoon ? next : time + step, value);
    add(next, null);
  }
  return drawn;
}

/** The value that held at that time; null in a gap. */
export function valueAt(samples: Samples, time: number): number | null {
  const index = samples.at.findLastIndex((at) => at <= time);
  const age = time - (samples.at[index] ?? Number.NEGATIVE_INFINITY);
  return age <= gapSteps * stepOf(samples) ? (samples.values[index] ?? null) : null;
}

export function known(values: readonly (number | null | undefined)[]): number[] {
  return values.filter((value) => typeof value === "number");
}

export function sum(values: readonly (number | null | undefined)[]): number | null {
  return known(values).length === 0 ? null : known(values).reduce((total, value) => total + value, 0);
}

export function mean(values: readonly (number | null | undefined)[]): number | null {
  const total = sum(values);
  return total === null ? null : total / known(values).length;
}

export function highest(values: readonly (number | null | undefined)[]): number | null {
  return known(values).length === 0 ? null : Math.max(...known(values));
}

/** When the first value was taken; null for none. */
export function firstTime(all: readonly Samples[]): number | null {
  const times = known(all.map(({ at, values }) => at[values.findIndex((value) => value !== null)]));
  return times.length === 0 ? null : Math.min(...times);
}

/** Several curves as one, such as the hottest of all GPUs. */
export function joined(all: readonly Samples[], join: typeof mean): Samples {
  const at = [...new Set(all.flatMap((samples) => samples.at))].sort((a, b) => a - b);
  const byTime = all.map(
    (samples) => new Map(samples.at.map((time, index) => [time, samples.values[index]])),
  );
  return { at, values: at.map((time) => join(byTime.map((values) => values.get(time)))) };
}

export function seriesOf(history: HistoryAnswer | null, name: string): Samples {
  const values = history?.series.find((each) => each.name === name)?.values;
  if (history === null || values === undefined) return noSamples;
  const all = values.map((value, index) => ({ at: history.from + index * history.stepSeconds, value }));
  // The step that goes on has no average yet, which is no gap.
  const had = all.slice(0, values.findLastIndex((value) => value !== null) + 1);
  const kept = all.length - had.length <= 2 ? had : all;
  return { at: kept.map(({ at }) => at), values: kept.map(({ value }) => value) };
}

/** The shortest of these lengths that holds all since `first`, or the longest: a young curve fills its room. */
export function fittingAxis(lengths: readonly number[], first: number | null, to: number): Axis {
  const seconds = lengths.find((each) => to - each <= (first ?? to)) ?? lengths.at(-1) ?? 0;
  return { from: to - seconds, to };
}
