// For RingRift packages only. These names can change in any version.

export {
  type AttemptPart,
  attemptEvents,
  attemptGapSeconds,
  finalParts,
  groupAttempts,
  isDistributed,
  readPart,
  startOf,
} from "./attempts.ts";
export { hangDoubt, isObservedHang } from "./confirmed-hang.ts";
export { excuseNodes, judgeNodes } from "./failing-nodes/failure-records.ts";
export { addJobs, type RecentJobs } from "./failing-nodes/recent-jobs.ts";
export { findJob } from "./find-job.ts";
export {
  describeHang,
  finalHang,
  hangEvents,
  hasResumed,
  isHangOf,
  isTentative,
  type RecordedHang,
  readHang,
} from "./hangs.ts";
export { hitJobs, interruptedJobs, maxHitJobs } from "./interrupted-jobs.ts";
export { JobCurves } from "./job-curves.ts";
export { causingFault, coincidingFault, isUnallocated, jobProblem } from "./job-faults.ts";
export { type IndexedJob, JobLocations } from "./job-locations.ts";
export { concernsJob, JobPlacements, urgencyOf } from "./jobs.ts";
export { isRecent, type LivePart, liveParts, silentNodeSeconds } from "./live-parts.ts";
export { lostParts } from "./lost-parts.ts";
export { composePastJob, hasFailed } from "./past-jobs.ts";
export { requeuedRuns } from "./requeued-runs.ts";
export {
  crashLoopFault,
  crashLoopRestarts,
  hasProgressed,
  isInCrashLoop,
  type Launch,
  nextLaunchDeadline,
  type RecordedAttempt,
  restartedAttempt,
  withRestarts,
} from "./restarts.ts";
export { ReportedJobs } from "./running-jobs.ts";
export { runningJobPlan } from "./runs/job-advice.ts";
export { requeueSafety } from "./runs/job-requeue.ts";
export { joinRuns } from "./runs/join-runs.ts";
export { gpusShowHang } from "./runs/motion-by-gpus.ts";
export { isLost, stillSince } from "./runs/placed-rank.ts";
export {
  askedRasNodes,
  describeRas,
  hasStartedTraining,
  isRasFailure,
  rasNodes,
} from "./runs/ras-findings.ts";
export { ReportedRuns } from "./runs/reported-runs.ts";
export { waitingBetweenBatches } from "./runs/waiting-ranks.ts";
export { sharedCauses } from "./shared-causes.ts";
export { JobSpeeds } from "./speed/job-speeds.ts";
export { isListed } from "./speed/rank-cause.ts";
export { sharedSlowdowns } from "./speed/shared-slowdowns.ts";
export { isHung, needsStacks, rasDoubt } from "./suspected-hangs.ts";
export {
  failureIn,
  invalidReport,
  lossIn,
  placeIn,
  readReportText,
  type TrainerReport,
  trainerReportSchema,
} from "./trainer-report.ts";
