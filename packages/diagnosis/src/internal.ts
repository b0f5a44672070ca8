// For RingRift packages only. These names can change in any version.

export { describeLead } from "./core/description.ts";
export { diagnoseLogs } from "./core/judge/diagnosis.ts";
export { leadSuspect } from "./core/judge/lead-suspect.ts";
export { createProgressReader } from "./core/progress/progress-reader.ts";
export type { PrintedProgress } from "./core/progress/run-progress.ts";
export { suspectNumbers } from "./core/reported-finding.ts";
export { isOccupied } from "./core/rules/gpu-memory.ts";
export { restartPhrases } from "./core/scan/progress.ts";
export { type Suspect, withSuspectText } from "./core/suspect.ts";
export { hasInvalidLoss, showsFailure } from "./job/failure.ts";
export { withEarlierFaultyNodes, withoutRecoveredNodes } from "./job/failure-advice.ts";
export { canFailLaterJobs } from "./job/fault-fit.ts";
export {
  faultLagSeconds,
  faultRole,
  faultWindowSeconds,
  isFresh,
  kernelDelaySeconds,
} from "./job/fault-role.ts";
export { findInterruption, type Interruption } from "./job/interruption.ts";
export { decidingFault, diagnoseJob } from "./job/job-diagnosis.ts";
export { endedByTimeout } from "./job/sole-error.ts";
