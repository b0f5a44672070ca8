export { createFault } from "@ringrift/protocol";
export type { HostOptions } from "./host.ts";
export { type Checked, type HostProbe, hostProbe } from "./host-probe.ts";
export type { GpuJobs, GpuProcessList } from "./job-discovery.ts";
export type { Judgement } from "./judgement.ts";
export { createHostParts, type HostParts, type PartsFile } from "./parts/host-parts.ts";
export type { CheckRule, Probe, ProbeOutcome } from "./probe.ts";
export { ProbeError, type ProbeErrorCode } from "./probe-error.ts";
export { runProbe } from "./run-probe.ts";
export {
  createSchedule,
  type Schedule,
  type ScheduledCheck,
  type ScheduleOptions,
} from "./schedule/schedule.ts";
export type { Timers } from "./schedule/timers.ts";
export { type WatchedProbe, type WatchOptions, watchedProbe } from "./watched-probe.ts";
