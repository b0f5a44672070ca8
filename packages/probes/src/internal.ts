// For RingRift packages only. These names can change in any version.

export { createProcessOwners, createRunWatch, type ProcessOwners } from "@ringrift/job-watch";
export { createDrill, type DrillGpu } from "@ringrift/kernel-log/internal";
export {
  createBootCheck,
  createProgramRunner,
  gpuProcessRoot,
  type ProgramRun,
  partsMemorySchema,
} from "@ringrift/probe-kit/internal";
export { defaultSmiIntervalSeconds } from "@ringrift/probes-gpu/internal";
export { bmcStateSchema, saveDriveSnapshot } from "@ringrift/probes-host/internal";
export { checkCustomChecks } from "./custom/custom-check.ts";
