// For RingRift packages only. These names can change in any version.

export type { AutomationState } from "./core/automation-hold.ts";
export { suspension } from "./core/brakes.ts";
export { hasLastingDrain, keepOwn } from "./core/own-drain.ts";
export { recoveryLimits } from "./core/recovery-limits.ts";
export { finishedRebootAt, isRebootPending } from "./core/return-gate.ts";
export { ProblemPublisher } from "./node-problems/problem-publisher.ts";
export { LeaderRepairs, type LeaderRepairsOptions } from "./repair/leader-repairs.ts";
export { planManualRepair } from "./repair/plan-manual-repair.ts";
export { allowedRestarts } from "./requeue/consent.ts";
export { describeCoverage } from "./requeue/coverage.ts";
export { type Candidate, clusterObstacle, failureAgeSeconds } from "./requeue/decide-requeue.ts";
export type { ObservedAttempt, RequeueFacts } from "./requeue/eligibility.ts";
export { stalledFaults } from "./requeue/intent-steps.ts";
export { type AutomationVerdict, jobAutomation } from "./requeue/job-automation.ts";
export { LeaderRequeues } from "./requeue/leader-requeues.ts";
export { OpenRequeues } from "./requeue/open-requeues.ts";
export type { RequeueLinks } from "./requeue/requeue-links.ts";
export { ReservationCleanup } from "./requeue/reservations.ts";
export { type SavedScheduledNodes, ScheduledNodes, savedScheduledNodesSchema } from "./scheduled-nodes.ts";
export { LeaderValidations } from "./validation/leader-validations.ts";
export {
  findEmptyNode,
  type MaintenanceLinks,
  startFabricTest,
  startValidation,
} from "./validation/start-validation.ts";
