import type { Probe } from "@ringrift/probe-kit";
import { createHost, startChecks } from "@ringrift/probe-kit/internal";
import { kernelLogChecks } from "./checks.ts";
import { createLogHost, type KernelLogProbeOptions } from "./log-host.ts";

/** Creates the `xid` and `kernel-log` probes. They share one open log, which `close()` releases. */
export function createKernelLogProbes(options: KernelLogProbeOptions = {}): Probe[] {
  return startChecks(kernelLogChecks, createLogHost(createHost(options), options));
}
