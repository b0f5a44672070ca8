import type { GpuStatus, JobOwner } from "@ringrift/protocol";
import { gpuNumbers, jobText, type StatusNode } from "@ringrift/protocol/internal";
import { stateWord } from "./table.ts";

const gibibyte = 1024 ** 3;

/** What people look for first in a GPU; {@link gpuCells} gives the values. */
export const gpuHeading: readonly string[] = ["GPU", "STATE", "UTIL", "TEMP", "MEMORY", "JOB OR FAULT"];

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

/** For display only: JSON output keeps nvidia-smi's indices. Pass all GPUs of each node, before any filter. */
export function withStableIndices<Gpu extends GpuStatus & { readonly node?: string }>(
  gpus: readonly Gpu[],
): readonly Gpu[] {
  const byNode = [...Map.groupBy(gpus, ({ node }) => node)];
  const numbers = new Map(byNode.map(([node, own]) => [node, gpuNumbers(own)]));
  return gpus.map((gpu) => ({ ...gpu, index: numbers.get(gpu.node)?.get(gpu.busId) ?? null }));
}

/** Warns that the displayed numbers would select the wrong GPU in `nvidia-smi -i`; otherwise empty. */
export function renumberingNote(gpus: readonly GpuStatus[]): string {
  const numbers = gpuNumbers(gpus);
  return gpus.some(({ index, busId }) => index !== null && index !== numbers.get(busId))
    ? "nvidia-smi has renumbered the remaining GPUs. Select them there by bus ID (see --all)."
    : "";
}

export function gpuName({ index, busId }: GpuStatus): string {
  return String(index ?? busId);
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
