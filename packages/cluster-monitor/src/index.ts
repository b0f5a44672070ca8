export type { RunningJob } from "@ringrift/jobs";
export { type ClusterMonitor, createClusterMonitor, type DroppedCounts } from "./cluster-monitor.ts";
export { composeGpus } from "./gpus.ts";
export type { KnownNode, MemberSighting, NodeRecord } from "./node-entry.ts";
export { composeResources, type ResourceFacts } from "./resource-list.ts";
export { summarize } from "./resources.ts";
