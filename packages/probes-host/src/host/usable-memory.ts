import { join } from "node:path";
import { type HostTrees, parseCount, readIfPossible, requireKernelFile } from "@ringrift/probe-kit/internal";
import { createDeviceMemoryReader, type DeviceMemory } from "./device-memory.ts";

/** The fields of /proc/meminfo that are judged, in bytes; a line without a plain number is left out. */
export type MemoryInfo = ReadonlyMap<string, number>;
export type MemoryRoots = Pick<HostTrees, "procRoot" | "sysRoot">;

const judged =
  /^(MemTotal|MemAvailable|SwapTotal|SwapFree|Hugetlb|HugePages_Total|Hugepagesize):[ \t]+(\d+)( kB)?[ \t]*$/gm;

export function parseMemoryInfo(text: string): MemoryInfo {
  const info = new Map<string, number>();
  for (const [, name = "", digits, unit] of text.matchAll(judged)) {
    const value = parseCount(digits);
    if (value !== null) info.set(name, unit === undefined ? value : value * 1024);
  }
  return info;
}

/** What the cache of ZFS gives back on demand, from its file `arcstats`. The kernel counts none of it as available. */
function reclaimableCache(text: string): number {
  const read = (name: string): number | null =>
    parseCount(new RegExp(`^${name}\\s+\\d+\\s+(\\d+)`, "m").exec(text)?.[1]);
  const [size, least] = [read("size"), read("c_min")];
  return size === null || least === null ? 0 : Math.max(0, size - least);
}

/** MemTotal and MemAvailable as ordinary programs meet them. Hugetlb is what is set aside as huge pages. */
function usable(info: MemoryInfo, devices: DeviceMemory, cacheBytes: number): MemoryInfo {
  const all = info.get("MemTotal");
  const available = info.get("MemAvailable");
  // Hugetlb counts pages of all sizes. Kernels before 4.16 tell only of the usual size.
  const huge = info.get("Hugetlb") ?? (info.get("HugePages_Total") ?? 0) * (info.get("Hugepagesize") ?? 0);
  const total = (all ?? 0) - devices.totalBytes - huge;
  // In a container, LXCFS shows the container's limit beside the host's nodes and huge pages.
  if (total <= 0) return new Map([...info, ["Hugetlb", 0]]);
  const result = new Map([...info, ["MemTotal", total], ["Hugetlb", huge]]);
  if (available !== undefined)
    result.set("MemAvailable", Math.min(total, Math.max(0, available - devices.availableBytes) + cacheBytes));
  return result;
}

/** Reads the memory that programs can use: without huge pages and the memory of GPUs, and with what ZFS gives back. */
export function createMemoryReader({
  procRoot,
  sysRoot,
}: MemoryRoots): (signal: AbortSignal) => Promise<MemoryInfo> {
  const readDevices = createDeviceMemoryReader(sysRoot);
  const [meminfo, arcstats] = [join(procRoot, "meminfo"), join(procRoot, "spl/kstat/zfs/arcstats")];
  return async (signal) => {
    const info = parseMemoryInfo(await requireKernelFile(meminfo, signal));
    const cache = await readIfPossible(arcstats, signal);
    const devices = await readDevices(info.get("MemTotal"), signal);
    return usable(info, devices, cache === null ? 0 : reclaimableCache(cache));
  };
}
