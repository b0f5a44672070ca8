export {
  briefStaySeconds,
  type ClusterMonitor,
  createClusterMonitor,
  type DroppedCounts,
  type KnownNode,
  type MemberSighting,
  type NodeRecord,
  unseenNode,
} from "./cluster-monitor.ts";
export { composeGpus } from "./gpus.ts";
export { jobFaults } from "./job-faults.ts";
export { composeJobs, concernsJob, hitJobs, mostHitJobs, progressOf } from "./jobs.ts";
export { byRoleAndId } from "./order.ts";
export { composeResources, isGpuBusy } from "./resource-list.ts";
export {
  countedAgents,
  gpuCounts,
  isAvailable,
  isOverloaded,
  isUnderutilized,
  summarize,
  takesWork,
} from "./resources.ts";
export { jobKey, type RunningJob, runningJobs } from "./running-jobs.ts";
export { schedulerOf } from "./scheduler.ts";
