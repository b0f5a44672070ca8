// For RingRift packages only. These names can change in any version.

export { alertRows } from "./alerts/alert-rows.ts";
export { type ConditionFacts, withConditions } from "./alerts/conditions.ts";
export { countNewAlerts } from "./alerts/new-alerts.ts";
export { labelsOf } from "./alerts/node-labels.ts";
export { pastAlerts } from "./alerts/past-alerts.ts";
export { ServiceStates } from "./alerts/service-states.ts";
export { silenceMistake, silenceOf } from "./alerts/silence-match.ts";
export { pauseEnd, withoutExpiredPause } from "./decisions/automation.ts";
export { decisionEvents } from "./decisions/decision-events.ts";
export { FormerAlerts } from "./decisions/former-alerts.ts";
export { missingProposals } from "./decisions/missing-proposals.ts";
export { operatorSchema, reasonSchema } from "./decisions/operator-text.ts";
export { applyProposal, type Proposal, proposalText } from "./decisions/proposal.ts";
export { assertAddable } from "./decisions/receivers.ts";
export { tidyProposal } from "./decisions/tidying.ts";
export { acknowledgements, readDecisions, receivers } from "./decisions/value.ts";
export {
  conditionTimes,
  NodeCondition,
  type SavedCondition,
  savedConditionSchema,
} from "./node-condition.ts";
export { statusOfState } from "./node-health.ts";
export { withoutLostGpus } from "./present-values.ts";
export { isAbout, noRules, type RecoveryMode, recoveryOf } from "./rules/alert-rule.ts";
export { conditionText, readCondition, spanOf } from "./rules/read-condition.ts";
export { bytesText } from "./rules/reading-unit.ts";
export { eventSpans, replayAlerts, type Span } from "./rules/replay.ts";
export { loadRulesFile } from "./rules/rules-file.ts";
export { stepReturnedNodes, stepStoppedNodes } from "./stopped-nodes.ts";
