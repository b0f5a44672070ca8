export { type Probe, type ProbeOutcome, runProbe } from "@ringrift/probe-kit";
export type { GpuOptions } from "./gpu-host.ts";
export { createGpuProbes } from "./gpu-probes.ts";
