// For RingRift packages only. These names can change in any version.

export { kernelLogChecks } from "./checks.ts";
export { createDrill, type DrillGpu } from "./drill.ts";
export { createLogHost, type LogHost } from "./log-host.ts";
