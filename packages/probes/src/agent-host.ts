import { createGpuJobs } from "@ringrift/job-watch";
import type { KernelLogProbeOptions } from "@ringrift/kernel-log";
import { createLogHost, type LogHost } from "@ringrift/kernel-log/internal";
import { createHost, type JobOfPod } from "@ringrift/probe-kit/internal";
import { createGpuHost, type GpuHost } from "@ringrift/probes-gpu/internal";
import type { HostProbeOptions } from "@ringrift/probes-host";
import { createSystemHost, type SystemHost } from "@ringrift/probes-host/internal";

export interface ProbeOptions extends HostProbeOptions, KernelLogProbeOptions {
  /** Path or name of the nvidia-smi program. */
  readonly nvidiaSmi: string;
  /** @internal The interval of the `gpu` probe. Above the default of 30, NVLink queries slow down in proportion. */
  readonly nvidiaSmiIntervalSeconds?: number | null;
  /** How many GPUs this host should have; null when it is not set. */
  readonly expectedGpus: number | null;
  /** Names the job of a pod. Without it, each pod is a job of its own. */
  readonly jobOfPod?: JobOfPod | undefined;
  /** Wall clock, seconds since 1970. */
  readonly nowSeconds: () => number;
}

/** A host with the shared state of all checks. */
export type AgentHost = SystemHost & GpuHost & LogHost;

export function createAgentHost(options: Partial<ProbeOptions>): AgentHost {
  const { jobOfPod } = options;
  const host = createHost(options);
  const readJobs = createGpuJobs({ ...host, procRoot: host.smiProcRoot, jobOfPod });
  const gpuHost = createGpuHost(host, { ...options, readJobs });
  return { ...createSystemHost(host, options), ...gpuHost, ...createLogHost(gpuHost, options) };
}
