export { type Probe, type ProbeOutcome, runProbe } from "@ringrift/probe-kit";
export type { KernelLogProbeOptions } from "./log-host.ts";
export { createKernelLogProbes } from "./log-probes.ts";
