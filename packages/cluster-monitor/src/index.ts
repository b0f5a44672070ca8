export { composeJobs, jobFaults, jobKey, type RunningJob, runningJobs } from "@ringrift/jobs";
export { concernsJob, hitJobs, mostHitJobs, progressOf } from "@ringrift/jobs/internal";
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
export { schedulerOf } from "./scheduler.ts";
