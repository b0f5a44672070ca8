export {
  type CheckRule,
  createHostParts,
  type HostParts,
  type HostProbe,
  hostProbe,
  type Probe,
  ProbeError,
  type ProbeErrorCode,
  type ProbeOutcome,
  runProbe,
  type WatchedProbe,
  watchedProbe,
} from "@ringrift/probe-kit";
export type { PartsMemory } from "@ringrift/probe-kit/internal";
export type { ProbeOptions } from "./agent-host.ts";
export { type CustomCheckPlaces, type CustomChecks, createCustomChecks } from "./custom/custom-check.ts";
export type { TextFamily } from "./custom/textfile-parse.ts";
export { createTextfiles, type Textfiles } from "./custom/textfiles.ts";
export { createProbes } from "./registry.ts";
export {
  createSchedule,
  type Schedule,
  type ScheduledCheck,
  type ScheduleOptions,
  type Timers,
} from "./schedule/index.ts";
