export type { HostProbeOptions } from "./host/system-host.ts";
