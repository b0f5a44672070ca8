export { type Probe, type ProbeOutcome, runProbe } from "@ringrift/probe-kit";
export { createHostProbes } from "./host-probes.ts";
export type { HostProbeOptions } from "./system-host.ts";
