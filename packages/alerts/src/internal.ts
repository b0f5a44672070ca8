// For RingRift packages only. These names can change in any version.

export type { AlertFacts } from "./alert-facts.ts";
export { alertRows, handledAlerts } from "./alert-rows.ts";
export { type ConditionFacts, withConditions } from "./conditions.ts";
export { FormerAlerts } from "./former-alerts.ts";
export { countNewAlerts } from "./new-alerts.ts";
export { pastAlerts } from "./past-alerts.ts";
export { eventSpans, replayAlerts, type Span } from "./replay.ts";
export { ServiceStates } from "./service-states.ts";
export { silenceOf, silenceProblem, silencesLabel } from "./silence-match.ts";
export { type AlertStep, stepAlerts } from "./step-alerts.ts";
export type { AlertNode } from "./visibility.ts";
