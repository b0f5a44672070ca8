// core: pure
import type { GpuHourAnswer, NodeHour } from "@ringrift/protocol";
import { type Column, HourTable, hourSeconds } from "./hour-table.ts";

const same = (value: number): number => value;
const byte: Column = { bytes: 1, encode: same, decode: same };
/** Use, temperature, memory and watts. */
const ofGpu: readonly Column[] = [byte, byte, byte, { ...byte, bytes: 2 }];
const maxGpus = 64;
const pollSeconds = { usual: 30, longest: 140, delay: 15 } as const;

/** How long a sample stays current. The node's polling interval is the longest step that repeats. */
function currentSeconds(times: readonly number[]): number {
  const steps = times.slice(1).map((time, index) => time - (times[index] ?? time));
  const polls = steps.filter((step) => step <= pollSeconds.longest).sort((a, b) => b - a);
  return Math.max(pollSeconds.usual, polls[1] ?? 0) + pollSeconds.delay;
}

/** What nvidia-smi showed on one node in the last hour. */
export class GpuRuns {
  /** In the order of the table's columns. A GPU that is no longer listed stays while it has values. */
  #busIds: readonly string[] = [];
  /** Those that the node names, lost ones too. */
  #listed: readonly string[] = [];
  #table = new HourTable([]);

  /** Takes over which GPUs the node has. */
  list(busIds: readonly string[], wallSeconds: number): void {
    this.#include(busIds, wallSeconds);
    this.#listed = this.#busIds.filter((busId) => busIds.includes(busId));
  }

  /** Takes one run of nvidia-smi. @param values by bus id */
  add(at: number, values: ReadonlyMap<string, readonly number[]>): void {
    this.#include([...values.keys()], at);
    const row = this.#busIds.flatMap((busId) => values.get(busId) ?? ofGpu.map(() => Number.NaN));
    if (row.length > 0) this.#table.add(at, row);
  }

  /** In the order of the bus ids, which is the same on every server. */
  after(seconds: number, wallSeconds: number): NodeHour["gpus"] {
    const { at, column } = this.#table.after(seconds);
    return this.#kept(wallSeconds).map((busId) => {
      const [use = [], celsius = [], memory = [], watts = []] = this.#columnsOf(busId).map(column);
      return { busId, at, use, celsius, memory, watts };
    });
  }

  /** The last value of each of 60 minutes. A minute between two runs shows the run before it. */
  byMinute(wallSeconds: number): GpuHourAnswer["gpus"] {
    const firstMinute = Math.floor(wallSeconds / 60) - 59;
    return this.after(firstMinute * 60 - 1, wallSeconds).map(({ busId, at, use, celsius }) => {
      const nextRunSeconds = currentSeconds(at);
      const minuteOf = (time: number): number => Math.min(59, Math.floor(time / 60) - firstMinute);
      const minutesOf = (values: readonly (number | null)[]): (number | null)[] => {
        const minutes = new Array<number | null>(60).fill(null);
        for (const [index, time] of at.entries()) {
          const value = values[index] ?? null;
          if (value === null) continue;
          minutes[minuteOf(time)] = value;
          const next = at[index + 1] ?? wallSeconds;
          if (next - time < nextRunSeconds) minutes.fill(value, minuteOf(time), minuteOf(next));
        }
        if (wallSeconds - (at.at(-1) ?? 0) < nextRunSeconds) minutes[59] ??= values.at(-1) ?? null;
        return minutes;
      };
      return { busId, use: minutesOf(use), celsius: minutesOf(celsius) };
    });
  }

  #include(wanted: readonly string[], wallSeconds: number): void {
    const first = wanted.slice(0, maxGpus);
    if (first.every((busId) => this.#busIds.includes(busId))) return;
    const all = new Set([...first, ...this.#kept(wallSeconds)]);
    const busIds = [...all].slice(0, maxGpus).sort();
    this.#table = this.#table.withColumns(
      busIds.flatMap(() => ofGpu),
      busIds.flatMap((busId) => this.#columnsOf(busId)),
    );
    this.#busIds = busIds;
  }

  #kept(wallSeconds: number): readonly string[] {
    const { column } = this.#table.after(wallSeconds - hourSeconds);
    const hasValue = (index: number): boolean => column(index).some((value) => value !== null);
    return this.#busIds.filter(
      (busId) => this.#listed.includes(busId) || this.#columnsOf(busId).some(hasValue),
    );
  }

  #columnsOf(busId: string): readonly number[] {
    const gpu = this.#busIds.indexOf(busId);
    return ofGpu.map((_, index) => (gpu < 0 ? -1 : gpu * ofGpu.length + index));
  }
}
