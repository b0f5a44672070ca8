export { SchedulerError } from "@ringrift/protocol/internal";
export {
  type DrainOrder,
  findSchedulers,
  type ScheduledNode,
  type WorkScheduler,
} from "@ringrift/scheduler/internal";
export type { RecoveryLimits } from "./core/recovery-limits.ts";
export {
  type LeaderOptions,
  LeaderRecovery,
  type LeaderRecoveryOptions,
  type RecoveryCluster,
} from "./leader-recovery.ts";
export { type FoundNode, findNode, listDrains } from "./schedulers.ts";
