// For RingRift packages only. These names can change in any version.

export { createDrill, type DrillGpu } from "./drill.ts";
export { kernelLogCheck, xidCheck } from "./kernel-log-checks.ts";
export { createLogHost, type LogHost } from "./log-host.ts";
