// For RingRift packages only. These names can change in any version.

export { gpuChecks } from "./checks.ts";
export { createGpuHost, type GpuHost } from "./gpu-host.ts";
export { busKey } from "./nvidia/bus-id.ts";
export { findDriver } from "./nvidia/driver-location.ts";
export { createGpuRoster, type GpuRoster } from "./nvidia/gpu-roster.ts";
export type { LatestGpuReport } from "./nvidia/latest-gpu-report.ts";
export { fileIn } from "./nvidia/linker-paths.ts";
export { readMissingGpus } from "./nvidia/missing-gpus.ts";
export { readGpuHardware } from "./nvidia/pci-devices.ts";
export { defaultSmiIntervalSeconds } from "./nvidia/smi-interval.ts";
export type { SmiReport } from "./nvidia/smi-parse.ts";
export { parseSmi } from "./nvidia/smi-parse.ts";
export { createSmi } from "./nvidia/smi-program.ts";
export { type StartCause, startCauses } from "./nvidia/start-causes.ts";
