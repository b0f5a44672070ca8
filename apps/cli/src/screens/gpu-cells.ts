import { type GpuStatus, type JobOwner, jobText, type StatusNode } from "@ringrift/protocol";
import { stateWord } from "./table.ts";

const gibibyte = 1024 ** 3;

/** What people look for first in a GPU; {@link gpuCells} gives the values. */
export const gpuHeading: readonly string[] = ["GPU", "STATE", "USE", "TEMP", "MEMORY", "WORK OR FAULT"];

/** @param jobs Whose work is on it; null is unknown. */
export function gpuCells(gpu: GpuStatus, jobs: readonly JobOwner[] | null): readonly string[] {
  return [
    gpuName(gpu),
    stateWord(gpu.state),
    useText(gpu),
    temperatureText(gpu),
    memoryText(gpu, 0),
    gpu.state === "healthy" ? workText(jobs) : gpu.reason,
  ];
}

/** "7/8": the healthy ones of a node. A server has none; a question mark would ask for something that nobody expects. */
export function gpusText({ role, gpus }: Pick<StatusNode, "role" | "gpus">): string {
  if (role === "server") return "";
  return gpus === null ? "?" : `${gpus.healthy ?? "?"}/${gpus.total}`;
}

/** A GPU that nvidia-smi does not list has no number: it is lost, or was not read. */
export function gpuName({ index, formerIndex, state, busId }: GpuStatus): string {
  if (index !== null) return String(index);
  // Another GPU may have that number now.
  if (formerIndex !== undefined) return `was ${formerIndex}`;
  return state === "unknown" ? busId : "lost";
}

export function useText({ utilizationRatio }: GpuStatus): string {
  return known(utilizationRatio, (ratio) => `${Math.round(ratio * 100)}%`);
}

export function temperatureText({ temperatureCelsius }: GpuStatus): string {
  return known(temperatureCelsius, (celsius) => `${Math.round(celsius)} °C`);
}

export function powerText({ powerWatts }: GpuStatus): string {
  return known(powerWatts, (watts) => `${Math.round(watts)} W`);
}

export function memoryText({ memoryUsedBytes, memoryTotalBytes }: GpuStatus, digits: number): string {
  const amount = (bytes: number): string => (bytes / gibibyte).toFixed(digits);
  return `${known(memoryUsedBytes, amount)}/${known(memoryTotalBytes, amount)} GiB`;
}

export function workText(jobs: readonly JobOwner[] | null): string {
  return jobs === null ? "?" : jobs.map(jobText).join(", ");
}

function known(value: number | null, show: (value: number) => string): string {
  return value === null ? "?" : show(value);
}
