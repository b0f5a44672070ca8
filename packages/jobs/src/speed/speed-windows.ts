// core: pure
import type { PlacedRank } from "../runs/placed-rank.ts";

/** The host runs ahead of its GPU, which makes shorter windows uneven. */
export const minWindowSteps = 20;

/** The first three are shares of the elapsed time, and the clocks are means in MHz. */
const signals = ["loader", "cpuWait", "cpuQuota", "clock", "throttledClock"] as const;
export type Signal = (typeof signals)[number];
const firstClock = signals.indexOf("clock");

/** A job's step counter at one report. */
export interface StepSample {
  /** Only counters of one source are comparable. */
  readonly source: string;
  readonly steps: number;
  readonly at: number;
  readonly isPaused: boolean;
  readonly pausedUntil: number;
}

export interface SpeedWindow {
  readonly from: number;
  readonly to: number;
  readonly stepSeconds: number;
  /** By rank and signal, NaN if unknown. Packed, because a server keeps many windows of every rank. */
  readonly values: Float32Array;
}

const rankKey = ({ node, pid, rank }: PlacedRank): string => `${node} ${pid || rank}`;

/** A numerator and a denominator for each signal. */
function countersOf({ progress, resources = {}, seenAt }: PlacedRank): readonly number[] {
  const { cpuWaitSeconds, cpuQuotaSeconds, smClockMhz, throttle } = resources;
  return [
    progress?.loaderSeconds,
    progress?.stepAt,
    cpuWaitSeconds,
    seenAt,
    cpuQuotaSeconds,
    seenAt,
    smClockMhz,
    1,
    throttle && smClockMhz,
    1,
  ].map((value) => value ?? Number.NaN);
}

/** Divides a job's training time into windows. Intervals with a checkpoint or an evaluation are left out. */
export class SpeedWindows {
  readonly #slots = new Map<string, number>();
  #last: StepSample | undefined;
  #counters = new Float64Array();
  #open: { from: number; seconds: number; steps: number; sums: number[] } | undefined;

  /** How many processes it has seen. */
  get size(): number {
    return this.#slots.size;
  }

  /** @returns the window that this sample completes */
  add(sample: StepSample, ranks: readonly PlacedRank[], windowSeconds: number): SpeedWindow | undefined {
    const [last, before] = [this.#last, this.#counters];
    if (last?.source === sample.source && last.steps === sample.steps) return undefined;
    this.#last = sample;
    this.#counters = this.#read(ranks);
    if (last === undefined || !isTrainingBetween(last, sample)) return undefined;
    const open = this.#open ?? { from: last.at, seconds: 0, steps: 0, sums: [] };
    open.seconds += sample.at - last.at;
    open.steps += sample.steps - last.steps;
    accumulate(open.sums, before, this.#counters);
    this.#open = open;
    // Reports are not exactly periodic, and a second too few would cost a whole further one.
    if (open.seconds < 0.95 * windowSeconds || open.steps < minWindowSteps) return undefined;
    const window = this.partial();
    this.#open = undefined;
    return window;
  }

  /** The window that is still being filled. */
  partial(): SpeedWindow | undefined {
    if (this.#open === undefined) return undefined;
    const { from, seconds, steps, sums } = this.#open;
    const values = new Float32Array(sums.length / 2).map(
      (_, at) => (sums[2 * at] ?? 0) / (sums[2 * at + 1] ?? 0),
    );
    return { from, to: this.#last?.at ?? from, stepSeconds: seconds / steps, values };
  }

  /** Where a rank's values are in each window. */
  slotOf(rank: PlacedRank): number {
    return this.#slots.get(rankKey(rank)) ?? -1;
  }

  #read(ranks: readonly PlacedRank[]): Float64Array<ArrayBuffer> {
    const slots = ranks.map(rankKey).map((key) => {
      if (!this.#slots.has(key)) this.#slots.set(key, this.#slots.size);
      return this.#slots.get(key) ?? 0;
    });
    const width = 2 * signals.length;
    const counters = new Float64Array(this.#slots.size * width).fill(Number.NaN);
    for (const [index, rank] of ranks.entries()) counters.set(countersOf(rank), (slots[index] ?? 0) * width);
    return counters;
  }
}

function isTrainingBetween(last: StepSample, next: StepSample): boolean {
  const isContinuous = last.source === next.source && next.steps > last.steps && next.at > last.at;
  return isContinuous && !last.isPaused && !next.isPaused && next.pausedUntil < last.at;
}

function accumulate(sums: number[], before: Float64Array, after: Float64Array): void {
  const change = (at: number): number => {
    const isGauge = Math.floor(at / 2) % signals.length >= firstClock;
    return (after[at] ?? Number.NaN) - (isGauge ? 0 : (before[at] ?? Number.NaN));
  };
  for (let at = 0; at < after.length; at += 2) {
    const isKnown = change(at) >= 0 && change(at + 1) > 0;
    sums[at] = (sums[at] ?? 0) + (isKnown ? change(at) : 0);
    sums[at + 1] = (sums[at + 1] ?? 0) + (isKnown ? change(at + 1) : 0);
  }
}

/** The lower middle value, so that of two ranks the healthy one is typical. NaN for none. */
export function median(values: readonly number[]): number {
  return values.toSorted((a, b) => a - b)[Math.floor((values.length - 1) / 2)] ?? Number.NaN;
}

/** The median of one rank's signal, or NaN if fewer than `minCount` windows have it. */
export function signalMedian(
  windows: readonly SpeedWindow[],
  slot: number,
  signal: Signal,
  minCount = 1,
): number {
  const at = slot * signals.length + signals.indexOf(signal);
  // It runs for every rank, and an insertion sort of so few values is several times faster than `median`.
  const sorted: number[] = [];
  for (const { values } of windows) {
    const value = values[at] ?? Number.NaN;
    if (!Number.isFinite(value)) continue;
    let index = sorted.length;
    for (; index > 0 && (sorted[index - 1] as number) > value; index--)
      sorted[index] = sorted[index - 1] as number;
    sorted[index] = value;
  }
  return sorted.length < minCount ? Number.NaN : (sorted[(sorted.length - 1) >> 1] as number);
}
