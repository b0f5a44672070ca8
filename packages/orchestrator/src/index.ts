export { gpuCounts, isAvailable, summarize } from "@ringrift/cluster-monitor";
export { type Breaker, Circuits, createBreaker } from "@ringrift/pipeline";
// Only the schedule: the probes themselves would take memory in a server that runs none.
export {
  createSchedule,
  type Schedule,
  type ScheduledCheck,
  type ScheduleOptions,
  type Timers,
} from "@ringrift/probe-kit";
export type { AlertFacts } from "./alerts/alert-facts.ts";
export { compareAlerts } from "./alerts/alert-limit.ts";
export { alertRows } from "./alerts/alert-rows.ts";
export { countNewAlerts, type NewAlerts } from "./alerts/new-alerts.ts";
export { type LabelledNode, labelsOf } from "./alerts/node-labels.ts";
export { pastAlerts } from "./alerts/past-alerts.ts";
export { silenceMistake, silenceOf } from "./alerts/silence-match.ts";
export { type AlertStep, stepAlerts } from "./alerts/step-alerts.ts";
export type { AlertNode } from "./alerts/visibility.ts";
export { maxAcknowledged } from "./decisions/acknowledgements.ts";
export { decisionEvents } from "./decisions/decision-events.ts";
export { FormerAlerts } from "./decisions/former-alerts.ts";
export { missingProposals } from "./decisions/missing-proposals.ts";
export { operatorSchema, reasonSchema } from "./decisions/operator-text.ts";
export { applyProposal, type Proposal, proposalText } from "./decisions/proposal.ts";
export { assertAddable, maxReceivers } from "./decisions/receivers.ts";
export { maxRetired, type Retirement } from "./decisions/retirements.ts";
export { checkSilence, createSilenceId, maxSilenceSeconds } from "./decisions/silences.ts";
export { tidyProposal } from "./decisions/tidying.ts";
export {
  acknowledgements,
  type OperatorDecisions,
  openAccepts,
  readDecisions,
  receivers,
  retiredNodes,
  silences,
} from "./decisions/value.ts";
export { type DefaultOrchestrator, getHealthOrchestrator } from "./default/default-orchestrator.ts";
export {
  type CheckOutcome,
  conditionTimes,
  NodeCondition,
  type SavedCondition,
  savedConditionSchema,
} from "./node-condition.ts";
export { statusOfState } from "./node-health.ts";
export { HealthCheckOrchestrator, type OrchestratorOptions } from "./orchestrator.ts";
export { withoutLostGpus } from "./present-values.ts";
export {
  type AlertRule,
  type AlertRules,
  type EventCondition,
  isAbout,
  noRules,
  type ReadingCondition,
} from "./rules/alert-rule.ts";
export type { NodeEvent } from "./rules/event-faults.ts";
export { conditionText, readCondition, spanOf } from "./rules/read-condition.ts";
export { bytesText } from "./rules/reading-unit.ts";
export { eventSpans, replayAlerts, type Span } from "./rules/replay.ts";
export { loadRulesFile } from "./rules/rules-file.ts";
export {
  type StoppedNodes,
  type StoppedStep,
  stepReturnedNodes,
  stepStoppedNodes,
} from "./stopped-nodes.ts";
