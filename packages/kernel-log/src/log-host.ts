import type { HostOptions } from "@ringrift/probe-kit";
import type { Host } from "@ringrift/probe-kit/internal";
import { createGpuRoster, type GpuHost } from "@ringrift/probes-gpu/internal";
import { createKernelLog, type KernelLog } from "./kernel-log.ts";

export interface KernelLogProbeOptions extends HostOptions {
  /** A device, a file or `journald`. Null, the default, reads /dev/kmsg if it is accessible. */
  readonly kernelLog?: string | null;
  /** State file for the read position and open faults. Without it, each start reads the whole log again. */
  readonly kernelLogMemory?: string | null;
}

/** A host with the state that the kernel log checks share. */
export interface LogHost extends Host, Pick<GpuHost, "roster">, Partial<Pick<GpuHost, "latest">> {
  readonly kernelLog: KernelLog;
}

/** @param host With a `GpuHost`, messages are correlated with the results of the GPU checks. */
export function createLogHost(host: Host & Partial<GpuHost>, options: KernelLogProbeOptions): LogHost {
  const roster = host.roster ?? createGpuRoster();
  const kernelLog = createKernelLog({
    ...host,
    roster,
    log: options.kernelLog ?? null,
    memoryFile: options.kernelLogMemory ?? null,
    defersBacklog: host.latest !== undefined,
  });
  return { ...host, roster, kernelLog };
}
