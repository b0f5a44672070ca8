// For RingRift packages only. These names can change in any version.

export { faultRole } from "@ringrift/diagnosis/internal";
export type { EndedAttempt } from "./core/attempt.ts";
export { fatalFault } from "./core/fatal-fault.ts";
export { currentDecisions, endedJobAdviceState } from "./core/restart-status.ts";
export { withCauses } from "./history/event-causes.ts";
export {
  findJobArray,
  findPastJobs,
  maxPastJobs,
  type PastJobQuery,
  scanPastJobs,
} from "./history/job-history.ts";
export { followsTraining, jobProjection, type StoredJob } from "./history/job-records.ts";
export type { JobSnapshot } from "./job-snapshot.ts";
export { JobTracker } from "./job-tracker.ts";
export { pastAttempts } from "./past-attempts.ts";
