import type { GpuJobs, HostOptions } from "@ringrift/probe-kit";
import type { Host } from "@ringrift/probe-kit/internal";
import { createGpuRoster, type GpuRoster } from "./nvidia/gpu-roster.ts";
import { createLatestGpuReport, type LatestGpuReport } from "./nvidia/latest-gpu-report.ts";
import type { SmiInterval } from "./nvidia/smi-interval.ts";

export interface GpuOptions extends HostOptions {
  /** Path or name of the executable. Default: `nvidia-smi`. */
  readonly nvidiaSmi?: string;
  /** @internal The interval of the `gpu` probe. Above the default of 30, NVLink queries slow down in proportion. */
  readonly nvidiaSmiIntervalSeconds?: number | null;
  /** Groups GPU processes into jobs. Without it, the jobs are unknown. */
  readonly readJobs?: GpuJobs;
}

/** A host with the state that the GPU checks share. */
export interface GpuHost extends Host, SmiInterval {
  readonly nvidiaSmi: string;
  readonly roster: GpuRoster;
  readonly latest: LatestGpuReport;
  readonly readJobs: GpuJobs | undefined;
}

export function createGpuHost(
  host: Host,
  { nvidiaSmi = "nvidia-smi", nvidiaSmiIntervalSeconds, readJobs }: GpuOptions,
): GpuHost {
  return {
    ...host,
    nvidiaSmi,
    nvidiaSmiIntervalSeconds,
    readJobs,
    roster: createGpuRoster(),
    latest: createLatestGpuReport(),
  };
}
