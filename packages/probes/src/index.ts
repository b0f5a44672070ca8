export type { ProbeOptions } from "./agent-host.ts";
export {
  type CustomCheckPlaces,
  type CustomChecks,
  checkCustomChecks,
  createCustomChecks,
} from "./custom/custom-check.ts";
export type { TextFamily } from "./custom/textfile-parse.ts";
export { createTextfiles, type Textfiles } from "./custom/textfiles.ts";
export { type HostProbe, hostProbe } from "./host/host-probe.ts";
export { gpuProcessRoot } from "./host-root.ts";
export { createDrill, type DrillGpu } from "./kernel-log/drill.ts";
export { createProcessOwners, type ProcessOwners } from "./owners/process-owners.ts";
export { createHostParts, type HostParts, type PartsMemory, partsMemorySchema } from "./parts/host-parts.ts";
export type { CheckRule, Probe, ProbeOutcome } from "./probe.ts";
export { ProbeError, type ProbeErrorCode } from "./probe-error.ts";
export { createProgramRunner, type ProgramRun } from "./program-run.ts";
export { createRunWatch, type RunWatch, type RunWatchOptions } from "./ranks/run-watch.ts";
export { readTrainerModule } from "./ranks/trainer-module.ts";
export { createProbes } from "./registry.ts";
export { runProbe } from "./run-probe.ts";
export {
  createSchedule,
  type Schedule,
  type ScheduledCheck,
  type ScheduleOptions,
  type Timers,
} from "./schedule/index.ts";
export { saveDriveSnapshot } from "./storage/drive-snapshot.ts";
export { type WatchedProbe, watchedProbe } from "./watched-probe.ts";
