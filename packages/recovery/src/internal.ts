// For RingRift packages only. These names can change in any version.

export { ProblemPublisher } from "./node-problems/problem-publisher.ts";
export { LeaderRepairs, type LeaderRepairsOptions } from "./repair/leader-repairs.ts";
export { planManualRepair } from "./repair/plan-manual-repair.ts";
export { type SavedScheduledNodes, ScheduledNodes, savedScheduledNodesSchema } from "./scheduled-nodes.ts";
export { LeaderValidations } from "./validation/leader-validations.ts";
export { findEmptyNode, type MaintenanceLinks, startValidation } from "./validation/start-validation.ts";
