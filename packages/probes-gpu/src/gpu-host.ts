import type { GpuJobs, HostOptions } from "@ringrift/probe-kit";
import type { Host } from "@ringrift/probe-kit/internal";
import { createGpuRoster, type GpuRoster } from "./nvidia/gpu-roster.ts";
import { createLatestGpuReport, type LatestGpuReport } from "./nvidia/latest-gpu-report.ts";

export interface GpuOptions extends HostOptions {
  /** Path or name of the executable. Default: `nvidia-smi`. */
  readonly nvidiaSmi?: string;
  /** Groups GPU processes into jobs. Without it, the jobs are unknown. */
  readonly readJobs?: GpuJobs;
}

/** A host with the state that the GPU checks share. */
export interface GpuHost extends Host {
  readonly nvidiaSmi: string;
  readonly roster: GpuRoster;
  readonly latest: LatestGpuReport;
  readonly readJobs: GpuJobs | undefined;
}

export function createGpuHost(host: Host, { nvidiaSmi = "nvidia-smi", readJobs }: GpuOptions): GpuHost {
  return { ...host, nvidiaSmi, readJobs, roster: createGpuRoster(), latest: createLatestGpuReport() };
}
