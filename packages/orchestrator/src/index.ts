export type { AlertFacts, AlertNode } from "@ringrift/alerts/internal";
export { type AlertStep, stepAlerts } from "@ringrift/alerts/internal";
export type { Retirement } from "@ringrift/decisions/internal";
export type { PeerComparison } from "@ringrift/node-state/internal";
export {
  HealthCheckOrchestrator,
  type OrchestratorOptions,
  type ServerListing,
} from "@ringrift/node-state/internal";
export type { Schedule, ScheduledCheck, ScheduleOptions, Timers } from "@ringrift/probe-kit";
export type {
  AlertRule,
  AlertRules,
  EventCondition,
  LabeledNode,
  NodeEvent,
  ReadingCondition,
  RuleFaults,
} from "@ringrift/rules/internal";
export type { CheckResults } from "./check-results.ts";
export { type DefaultOrchestrator, getHealthOrchestrator } from "./default-orchestrator.ts";
