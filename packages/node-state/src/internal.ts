// For RingRift packages only. These names can change in any version.

export { withoutLostGpus } from "./current-values.ts";
export { eventReason } from "./event-reason.ts";
export { type EarlierFault, isUncleanAbsence } from "./node-boots.ts";
export {
  conditionTimes,
  NodeCondition,
  type SavedCondition,
  savedConditionSchema,
} from "./node-condition.ts";
export { gpusOf, notBackFault, notBackSeconds, statusOfState } from "./node-health.ts";
export { HealthCheckOrchestrator, type OrchestratorOptions, type ServerListing } from "./orchestrator.ts";
export { PeerComparison } from "./peers/peer-comparison.ts";
export { recovered, type StoppedNodes, stepReturnedNodes, stepStoppedNodes } from "./stopped-nodes.ts";
