import type { GpuJobs } from "@ringrift/probe-kit";
import { hostTrees, withoutTestProcesses } from "@ringrift/probe-kit/internal";
import { maxListedProcesses } from "@ringrift/protocol/internal";
import { type KnownProcess, listGpuProcesses, withOwners } from "./gpu-process-list.ts";
import { groupByOwner } from "./group-by-owner.ts";
import { createProcessOwners, type ProcessOwnersOptions, readRecord } from "./process-owners.ts";

export interface GpuJobsOptions extends ProcessOwnersOptions {
  /** Wall clock, seconds since 1970. */
  readonly nowSeconds: () => number;
}

export function createGpuJobs(options: GpuJobsOptions): GpuJobs {
  const { procRoot, nowSeconds } = options;
  const owners = createProcessOwners(options);
  const trees = hostTrees(options.hostRoot ?? "/");
  let known: readonly KnownProcess[] = [];

  function bootedAt(): number | null {
    const uptime = Number.parseFloat(readRecord(`${procRoot}/uptime`));
    return Number.isNaN(uptime) ? null : nowSeconds() - uptime;
  }

  return async (gpus, signal) => {
    const listed = withoutTestProcesses(listGpuProcesses(gpus, known), trees, procRoot);
    if (listed.length === 0) {
      known = [];
      const isSilent = gpus === null || (gpus.length > 0 && gpus.every((gpu) => gpu.processes === null));
      return isSilent ? null : [];
    }
    const read = listed.slice(0, maxListedProcesses);
    const owned = await owners.read(new Set(read.map(({ pid }) => pid)), signal);
    // The kernel's thread that starts its others has number 2 on a host, and shows in no container of its own numbers.
    const seesAll = readRecord(`${procRoot}/2/comm`).trim() === "kthreadd";
    known = withOwners(read, known, { owned, seesAll, bootedAt: bootedAt() });
    return groupByOwner(known, listed.length - read.length);
  };
}
