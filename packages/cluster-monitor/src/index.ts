export type { RunningJob } from "@ringrift/jobs";
export {
  type ClusterMonitor,
  createClusterMonitor,
  type DroppedCounts,
  type KnownNode,
  type MemberSighting,
  type NodeRecord,
} from "./cluster-monitor.ts";
export { composeGpus } from "./gpus.ts";
export { composeResources, type ResourceFacts } from "./resource-list.ts";
export { summarize } from "./resources.ts";
