import { HealthThresholds, type ServerClock } from "@ringrift/protocol";
import type { Clock } from "./check.ts";
import { type Coverage, createCoverage } from "./coverage.ts";
import { type HostTrees, hostTrees } from "./host-root.ts";
import type { GpuJobs } from "./job-discovery.ts";
import { createKernelLog, type KernelLog } from "./kernel-log/kernel-log.ts";
import { createGpuRoster, type GpuRoster } from "./nvidia/gpu-roster.ts";
import { createLatestGpuReport, type LatestGpuReport } from "./nvidia/latest-gpu-report.ts";
import { createGpuJobs } from "./owners/gpu-jobs.ts";
import { createHostParts, type HostParts } from "./parts/host-parts.ts";
import { createSlotReader, type ReadSlots } from "./parts/pci-cards.ts";
import type { ProbeOptions } from "./probe.ts";

/** The time-out that the checks' own numbers are made for. */
const standardTimeoutSeconds = 5;

/** What checks know of the host that they watch: its folders, its settings, and what several of them share. */
export interface Host extends HostTrees, Clock {
  readonly nvidiaSmi: string;
  readonly isInPod: boolean;
  readonly expectedGpus: number | null;
  readonly processPatterns: readonly string[];
  readonly clockOffsetSeconds: number;
  readonly serverClocks: (() => readonly ServerClock[]) | undefined;
  /** By how much the user has stretched all time-outs. */
  readonly timeoutScale: number;
  readonly isSingleRun: boolean;
  readonly parts: HostParts;
  readonly coverage: Coverage;
  readonly roster: GpuRoster;
  readonly latest: LatestGpuReport;
  readonly readSlots: ReadSlots;
  readonly readJobs: GpuJobs;
  readonly kernelLog: KernelLog;
}

export function createHost(options: ProbeOptions): Host {
  const { nvidiaSmi, expectedGpus, nowSeconds, jobOfPod, serverClocks, kernelLog: log = null } = options;
  const usual = hostTrees(options.hostRoot ?? "/");
  const trees: HostTrees = {
    ...usual,
    procRoot: options.procRoot ?? usual.procRoot,
    sysRoot: options.sysRoot ?? usual.sysRoot,
    etcRoot: options.etcRoot ?? usual.etcRoot,
    runRoot: options.runRoot ?? usual.runRoot,
    stateRoot: options.stateRoot ?? usual.stateRoot,
  };
  const parts = options.parts ?? createHostParts();
  const roster = createGpuRoster();
  const memoryFile = options.kernelLogMemory ?? null;
  const isInPod = options.isInPod ?? false;
  return {
    ...trees,
    nowSeconds,
    nvidiaSmi,
    isInPod,
    expectedGpus,
    processPatterns: options.processPatterns ?? [],
    clockOffsetSeconds: options.clockOffsetSeconds ?? HealthThresholds.CLOCK_OFFSET_SECONDS,
    serverClocks,
    timeoutScale: (options.timeoutSeconds ?? standardTimeoutSeconds) / standardTimeoutSeconds,
    isSingleRun: options.isSingleRun ?? false,
    parts,
    coverage: createCoverage(parts, options.allowsSetupNotes ?? false),
    roster,
    latest: createLatestGpuReport(),
    readSlots: createSlotReader(trees),
    readJobs: createGpuJobs({ ...trees, procRoot: trees.smiProcRoot, jobOfPod, nowSeconds }),
    kernelLog: createKernelLog({
      ...trees,
      log,
      memoryFile,
      isInPod,
      roster,
      nowSeconds,
      defersBacklog: true,
    }),
  };
}
