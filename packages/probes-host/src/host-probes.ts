import type { Probe } from "@ringrift/probe-kit";
import { createHost, startChecks } from "@ringrift/probe-kit/internal";
import { hostChecks } from "./checks.ts";
import { createSystemHost, type HostProbeOptions } from "./system-host.ts";

/** Creates the CPU, memory, storage, network and service probes. Reuse them: they compare counters between runs. */
export function createHostProbes(options: HostProbeOptions = {}): Probe[] {
  return startChecks(hostChecks, createSystemHost(createHost(options), options));
}
