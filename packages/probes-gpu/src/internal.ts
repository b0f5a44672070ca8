// For RingRift packages only. These names can change in any version.

export { busKey } from "./nvidia/bus-id.ts";
export { createGpuHost, type GpuHost } from "./nvidia/gpu-host.ts";
export { gpuMemoryCheck } from "./nvidia/gpu-memory-probe.ts";
export { gpuPresenceCheck } from "./nvidia/gpu-presence.ts";
export { gpuCheck } from "./nvidia/gpu-probe.ts";
export { createGpuRoster, type GpuRoster } from "./nvidia/gpu-roster.ts";
export type { LatestGpuReport } from "./nvidia/latest-gpu-report.ts";
export { readGpuHardware } from "./nvidia/pci-devices.ts";
export type { SmiReport } from "./nvidia/smi-parse.ts";
export { type StartCause, startCauses } from "./nvidia/start-causes.ts";
