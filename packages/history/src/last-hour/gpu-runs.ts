// core: pure
import type { GpuHourAnswer, GpuStatus, NodeHour } from "@ringrift/protocol";
import { type Column, HourTable, hourSeconds } from "./hour-table.ts";

const same = (value: number): number => value;
const byte: Column = { bytes: 1, encode: same, decode: same };
/** Use, temperature, memory and watts. */
const ofGpu: readonly Column[] = [byte, byte, byte, { ...byte, bytes: 2 }];
const maxGpus = 64;
/** nvidia-smi runs every 30 s and may take some seconds. */
const nextRunSeconds = 45;

/** What nvidia-smi showed on one node in the last hour. */
export class GpuRuns {
  /** In the order of the table's columns. A GPU that is no longer listed stays while it has values. */
  #busIds: readonly string[] = [];
  #isListed: readonly boolean[] = [];
  /** The row of the next run: a report leaves the GPUs out where they are as before. */
  #next = new Float32Array(0);
  #table = new HourTable([]);

  /** Takes over how the GPUs are. @param gpus null where that is unknown */
  set(gpus: readonly GpuStatus[] | null, wallSeconds: number): void {
    if (gpus?.some(({ busId }) => !this.#busIds.includes(busId))) this.#addGpus(gpus, wallSeconds);
    this.#next.fill(Number.NaN);
    if (gpus === null) return;
    this.#isListed = this.#busIds.map((busId, index) => {
      const gpu = gpus.find((each) => each.busId === busId);
      if (gpu !== undefined) this.#next.set(valuesOf(gpu), index * ofGpu.length);
      return gpu !== undefined;
    });
  }

  /** nvidia-smi has run, and found what was set last. */
  ran(at: number): void {
    if (this.#busIds.length > 0) this.#table.add(at, this.#next);
  }

  /** In the order of the bus ids, which is the same on every server. */
  after(seconds: number, wallSeconds: number): NodeHour["gpus"] {
    const { at, column } = this.#table.after(seconds);
    return this.#kept(wallSeconds).map((busId) => {
      const [use = [], celsius = [], memory = [], watts = []] = this.#columnsOf(busId).map(column);
      return { busId, at, use, celsius, memory, watts };
    });
  }

  /** The last value of each of 60 minutes. The minute that has just begun shows the run before it. */
  byMinute(wallSeconds: number): GpuHourAnswer["gpus"] {
    const firstMinute = Math.floor(wallSeconds / 60) - 59;
    return this.after(firstMinute * 60 - 1, wallSeconds).map(({ busId, at, use, celsius }) => {
      const minutesOf = (values: readonly (number | null)[]): (number | null)[] => {
        const minutes = new Array<number | null>(60).fill(null);
        for (const [index, time] of at.entries()) {
          const value = values[index] ?? null;
          if (value !== null) minutes[Math.min(59, Math.floor(time / 60) - firstMinute)] = value;
        }
        if (wallSeconds - (at.at(-1) ?? 0) < nextRunSeconds) minutes[59] ??= values.at(-1) ?? null;
        return minutes;
      };
      return { busId, use: minutesOf(use), celsius: minutesOf(celsius) };
    });
  }

  #addGpus(gpus: readonly GpuStatus[], wallSeconds: number): void {
    const all = new Set([...gpus.map(({ busId }) => busId), ...this.#kept(wallSeconds)]);
    const busIds = [...all].slice(0, maxGpus).sort();
    this.#table = this.#table.withColumns(
      busIds.flatMap(() => ofGpu),
      busIds.flatMap((busId) => this.#columnsOf(busId)),
    );
    this.#busIds = busIds;
    this.#next = new Float32Array(busIds.length * ofGpu.length);
  }

  #kept(wallSeconds: number): readonly string[] {
    const { column } = this.#table.after(wallSeconds - hourSeconds);
    const hasValue = (index: number): boolean => column(index).some((value) => value !== null);
    return this.#busIds.filter((busId, gpu) => this.#isListed[gpu] || this.#columnsOf(busId).some(hasValue));
  }

  #columnsOf(busId: string): readonly number[] {
    const gpu = this.#busIds.indexOf(busId);
    return ofGpu.map((_, index) => (gpu < 0 ? -1 : gpu * ofGpu.length + index));
  }
}

function valuesOf(gpu: GpuStatus): readonly number[] {
  const unknown = Number.NaN;
  return [
    (gpu.utilizationRatio ?? unknown) * 100,
    gpu.temperatureCelsius ?? unknown,
    ((gpu.memoryUsedBytes ?? unknown) / (gpu.memoryTotalBytes ?? unknown)) * 100,
    gpu.powerWatts ?? unknown,
  ];
}
