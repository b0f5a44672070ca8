import {
  badInput,
  byteText,
  type Check,
  type Judgement,
  percent,
  reading,
  type Started,
} from "@ringrift/probe-kit/internal";
import { createFault } from "@ringrift/protocol";
import { advise } from "@ringrift/protocol/internal";
import { createMemoryReader, type MemoryInfo, type MemoryRoots } from "./usable-memory.ts";

export const lowAvailableRatio = 0.05;
export const exhaustedAvailableRatio = 0.02;

/**
 * Judges MemAvailable: what programs can still get. "Free" is near nothing on any host that has read files, and says
 * nothing about shortage.
 * @throws ProbeError when MemTotal is missing.
 */
export function judgeMemory(info: MemoryInfo): Judgement {
  const total = info.get("MemTotal");
  const available = info.get("MemAvailable");
  if (total === undefined || total <= 0)
    throw badInput("/proc/meminfo", "a MemTotal line with a value greater than 0");
  const measures = [
    { name: "memory_total_bytes", value: total },
    { name: "memory_available_bytes", value: available ?? null },
  ];
  if (available === undefined) {
    return {
      faults: [],
      absence: "unknown",
      reason: "/proc/meminfo has no MemAvailable line (kernels before 3.14)",
      remedy: [advise.task("Update the kernel.")],
      details: { totalBytes: total },
      measures,
    };
  }
  const ratio = Math.min(1, available / total);
  const room = `${byteText(available)} of ${byteText(total)} available (${percent(ratio)})`;
  const huge = info.get("Hugetlb") ?? 0;
  const aside = `another ${byteText(huge)} is reserved for huge pages`;
  const severity = ratio < exhaustedAvailableRatio ? "critical" : "warning";
  return {
    faults:
      ratio < lowAvailableRatio
        ? [
            createFault("memory_low", "node", `Memory is low: ${room}`, {
              severity,
              ...(huge > 0 ? { evidence: aside } : {}),
            }),
          ]
        : [],
    reason: huge > 0 ? `${room}; ${aside}` : room,
    details: { totalBytes: total + huge, availableBytes: available, availableRatio: ratio },
    measures,
  };
}

/** Share of memory that is not available, 0-1; null when unknown. */
export function memoryUsedRatio(info: MemoryInfo): number | null {
  const total = info.get("MemTotal");
  const available = info.get("MemAvailable");
  if (total === undefined || total <= 0 || available === undefined) return null;
  return Math.min(1, Math.max(0, 1 - available / total));
}

export const memoryCheck: Check<MemoryRoots> = {
  name: "memory",
  title: "Memory",
  reads:
    "/proc/meminfo: MemAvailable and MemTotal, excluding huge pages and GPU NUMA nodes, and including the reclaimable ZFS ARC",
  intervalSeconds: 10,
  timeoutSeconds: 5,
  cost: "under 0.1 ms",
  faults: ["memory_low"],
  readings: [
    reading("memory_total_bytes", "total host memory, excluding huge pages and GPU memory"),
    reading("memory_available_bytes", "memory available to processes without swapping"),
  ],
  start,
};

function start(roots: MemoryRoots): Started {
  const read = createMemoryReader(roots);
  return {
    async check(signal) {
      const info = await read(signal);
      return { judgement: judgeMemory(info), resources: { memoryUsedRatio: memoryUsedRatio(info) } };
    },
  };
}
