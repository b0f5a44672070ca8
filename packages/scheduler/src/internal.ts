// For RingRift packages only. These names can change in any version.

export { readCredentials as readKubernetesCredentials } from "@ringrift/kubernetes-client";
export type { DrainOrder, Presence, ScheduledNode, SchedulerAdapter, WorkScheduler } from "./adapter.ts";
export { type ConnectionOptions, findSchedulers, SchedulerConnection } from "./connection.ts";
export { isManualReason, markedReason, nodeChanged, readReason } from "./drain-mark.ts";
export { type NodeRef, SchedulerInventory, type SchedulerReader } from "./inventory.ts";
export { type JobControl, type QueuedJob, type RequeueConflict, reservationSeconds } from "./job-control.ts";
export type { Condition } from "./kubernetes/node.ts";
export type { NodeApi, NodeEvent, NodeRequests } from "./kubernetes/node-conditions.ts";
export { drainClaim, drainFingerprint, holdId, isForeignDrain, manualReason } from "./manual-repair.ts";
export { mayReplaceReason, withoutSlurmText } from "./slurm/own-reasons.ts";
export { createSlurm } from "./slurm/slurm.ts";
