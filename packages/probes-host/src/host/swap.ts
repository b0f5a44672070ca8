import { join } from "node:path";
import {
  byteText,
  type Check,
  type Clock,
  type Judgement,
  parseCount,
  percent,
  readIfPossible,
  reading,
  type Started,
} from "@ringrift/probe-kit/internal";
import { createFault, type Fault } from "@ringrift/protocol";
import { memoryUsedRatio } from "./memory.ts";
import { sampler } from "./sample.ts";
import { createMemoryReader, type MemoryInfo, type MemoryRoots } from "./usable-memory.ts";

export const nearlyFullRatio = 0.95;
/** Pages that nobody needs fill the swap of any host in time. That hurts only once the memory is this full, too. */
export const tightMemoryRatio = 0.9;
/** Pages moved per second, in and out together, from which a host works for its swap and not for its jobs (4 MiB/s). */
export const thrashingPagesPerSecond = 1000;
/** Swap in zram is compressed memory: a page takes microseconds there. */
export const zramFactor = 25;

export interface SwapSample {
  readonly info: MemoryInfo;
  /** Pages since boot; null where /proc/vmstat does not say. */
  readonly pages: { readonly in: number; readonly out: number } | null;
  readonly atSeconds: number;
}

export function parseSwapPages(text: string): { readonly in: number; readonly out: number } | null {
  const pagesIn = parseCount(/^pswpin (\d+)$/m.exec(text)?.[1]);
  const pagesOut = parseCount(/^pswpout (\d+)$/m.exec(text)?.[1]);
  return pagesIn === null || pagesOut === null ? null : { in: pagesIn, out: pagesOut };
}

/** Swap traffic between two samples in pages per second; null when unknown. */
function swapRate(before: SwapSample, after: SwapSample): number | null {
  const seconds = after.atSeconds - before.atSeconds;
  if (before.pages === null || after.pages === null || seconds <= 0) return null;
  const moved = after.pages.in - before.pages.in + after.pages.out - before.pages.out;
  return moved < 0 ? null : moved / seconds;
}

/** Whether all devices of a /proc/swaps that hold pages are zram. */
function isAllZram(text: string): boolean {
  const used = [...text.matchAll(/^(\S+)\s+\S+\s+\d+\s+[1-9]/gm)];
  return used.length > 0 && used.every(([, name = ""]) => /\/zram\d+$/.test(name));
}

export function judgeSwap(before: SwapSample, after: SwapSample, isZram = false): Judgement {
  const total = after.info.get("SwapTotal");
  const free = after.info.get("SwapFree");
  if (total === undefined || free === undefined) {
    return { faults: [], absence: "unknown", reason: "/proc/meminfo has no SwapTotal and SwapFree lines" };
  }
  if (total === 0) return { faults: [], absence: "not_applicable", reason: "this host has no swap" };
  const used = Math.min(1, Math.max(0, (total - free) / total));
  const rate = swapRate(before, after);
  const facts = `${percent(used)} of ${byteText(total)} used`;
  const faults: Fault[] = [];
  if (rate !== null && rate > thrashingPagesPerSecond * (isZram ? zramFactor : 1))
    faults.push(createFault("swapping", "node", `Heavy swapping: ${Math.round(rate)} pages per second`));
  if (used > nearlyFullRatio && (memoryUsedRatio(after.info) ?? 1) > tightMemoryRatio)
    faults.push(createFault("swap_low", "node", `Swap is almost full: ${facts}`));
  return {
    faults,
    reason: facts,
    details: { totalBytes: total, freeBytes: free, usedRatio: used, pagesPerSecond: rate },
    measures: [
      { name: "swap_total_bytes", value: total },
      { name: "swap_free_bytes", value: free },
      { name: "swap_pages_per_second", value: rate },
    ],
  };
}

export const swapCheck: Check<MemoryRoots & Clock> = {
  name: "swap",
  title: "Swap",
  reads: "/proc/meminfo (SwapFree and SwapTotal) and /proc/vmstat (pages swapped)",
  intervalSeconds: 30,
  timeoutSeconds: 5,
  cost: "under 0.1 ms",
  faults: ["swapping", "swap_low"],
  readings: [
    reading("swap_total_bytes", "total swap space"),
    reading("swap_free_bytes", "free swap space"),
    reading("swap_pages_per_second", "pages swapped in and out per second since the previous run"),
  ],
  start,
};

function start(roots: MemoryRoots & Clock): Started {
  const { nowSeconds } = roots;
  const { procRoot } = roots;
  const readMemory = createMemoryReader(roots);
  const read = sampler<SwapSample>(async (signal) => {
    const info = await readMemory(signal);
    const vmstat = await readIfPossible(join(procRoot, "vmstat"), signal);
    return { info, pages: vmstat === null ? null : parseSwapPages(vmstat), atSeconds: nowSeconds() };
  });
  return {
    async check(signal) {
      const { before, after } = await read(signal);
      const isBusy = (swapRate(before, after) ?? 0) > thrashingPagesPerSecond;
      const devices = isBusy ? await readIfPossible(join(procRoot, "swaps"), signal) : null;
      return { judgement: judgeSwap(before, after, isAllZram(devices ?? "")) };
    },
  };
}
