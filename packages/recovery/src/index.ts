export { readPodLabels } from "@ringrift/kubernetes-client";
export { SchedulerError } from "@ringrift/protocol/internal";
export { type RecoveryLimits, recoveryLimits } from "./core/recovery-limits.ts";
export { LeaderRecovery, type LeaderRecoveryOptions, type RecoveryCluster } from "./leader-recovery.ts";
export { type FoundNode, findNode, findSchedulers, listDrains } from "./schedulers.ts";
export type { DrainOrder, ScheduledNode, WorkScheduler } from "./work-scheduler.ts";
