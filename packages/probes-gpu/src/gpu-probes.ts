import type { Probe } from "@ringrift/probe-kit";
import { createHost, startChecks } from "@ringrift/probe-kit/internal";
import { gpuChecks } from "./checks.ts";
import { createGpuHost, type GpuOptions } from "./gpu-host.ts";

/** Creates the `gpu`, `gpu-presence` and `gpu-memory` probes. They share one nvidia-smi call, so run `gpu` first. */
export function createGpuProbes(options: GpuOptions = {}): Probe[] {
  return startChecks(gpuChecks, createGpuHost(createHost(options), options));
}
