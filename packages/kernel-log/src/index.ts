export type { KernelLogProbeOptions } from "./log-host.ts";
