// core: pure
import type { Alert } from "@ringrift/protocol";
import {
  type AlertAutomation,
  type AlertObservation,
  clip,
  conditionSeconds,
  durationText,
  isDrill,
  isSchedulerFault,
  shellWord,
} from "@ringrift/protocol/internal";
import { rootOf } from "./capacity-limit.ts";
import { type CapacityLoss, mayBeStranded } from "./service-alerts.ts";
import type { ServiceStates, Unavailable } from "./service-states.ts";
import type { AlertNode } from "./visibility.ts";

const strandedCondition: Alert["condition"] = {
  name: "stranded",
  text: `The node is stranded: it is drained, and nothing has worked on it for ${durationText(conditionSeconds.stranded)}.`,
};

export interface ConditionFacts {
  readonly nodes: readonly AlertNode[];
  readonly service: ServiceStates;
  readonly losses?: ReadonlyMap<string, CapacityLoss> | undefined;
  readonly isSilenced?: (node: string, kind: string) => boolean;
  /** When the alert was acknowledged, as a Unix timestamp. */
  acknowledgedAt(id: string): number | undefined;
}

/**
 * Escalates the open alerts by what is observed, whatever automation intends: a faulty node is exposed, a drained one is
 * stranded, or too many are out of service. An alert that becomes worse is notified again, and its acknowledgement lapses.
 */
export function withConditions(
  alerts: readonly Alert[],
  before: readonly Alert[],
  facts: ConditionFacts,
  elapsedSeconds: number,
): readonly Alert[] {
  if (alerts.length === 0) return alerts;
  const known = new Map(before.map((alert) => [alert.id, alert]));
  const nodes = new Map(facts.nodes.map((node) => [node.id, node]));
  const byId = new Map(alerts.map((alert) => [alert.id, alert]));
  const idle = Map.groupBy(
    before.filter(({ state, observed }) => state !== "resolved" && observed?.state === "idle"),
    ({ node }) => node,
  );
  const worsened = new Set<string>();
  const current = alerts.map((alert): Alert => {
    const last = known.get(alert.id);
    if (alert.state === "resolved") return alert.condition ? { ...alert, condition: undefined } : alert;
    const node = nodes.get(alert.node ?? "");
    const observed = {
      ...last?.observed,
      ...withIdleClock(observeNode(alert, node, last, facts, elapsedSeconds), idle.get(alert.node)),
      ...observeGpus(alert, node, last),
      ...observeCapacity(alert, last, facts, elapsedSeconds),
    };
    const next = escalated({ ...alert, observed }, last, node, facts);
    if (last?.state === "firing" && hasWorsened(next, last, facts))
      worsened.add(alert.id).add(rootOf(alert, byId).id);
    return Object.values(observed).some((value) => value !== undefined) || next.condition ? next : alert;
  });
  return current.map((alert) => {
    if (!worsened.has(alert.id)) return alert;
    const { escalations = 0 } = alert.observed ?? {};
    const lapsedAck = facts.acknowledgedAt(alert.id);
    return { ...alert, observed: { ...alert.observed, escalations: escalations + 1, lapsedAck } };
  });
}

function endangersJobs({ severity, kind }: Alert): boolean {
  return severity === "critical" || kind === "validation_failed" || kind === "repair_failed";
}

/** A node counts as exposed unless it is observed to be out of service. The clock stops while the fault is gone. */
function observeNode(
  alert: Alert,
  node: AlertNode | undefined,
  before: Alert | undefined,
  facts: ConditionFacts,
  elapsedSeconds: number,
): AlertObservation {
  const { service } = facts;
  if (node && alert.kind === "node_out_of_service")
    return observeRemoval(service.of(node), before, elapsedSeconds);
  if (
    node?.role !== "agent" ||
    isDrill(alert) ||
    isSchedulerFault(alert) ||
    !(endangersJobs(alert) || alert.automation)
  )
    return {};
  const [last, out] = [before?.observed, service.of(node)];
  // A new leader has not read its schedulers yet.
  const isUnread = service.readings.length === 0 && last?.state !== undefined && !service.stepOf(node.id);
  const unlisted = isUnread && last.state !== "exposed" ? "idle" : "exposed";
  const state = out === undefined ? unlisted : out.isAdvancing ? "advancing" : "idle";
  // Declared work delays a repair on purpose. Only a silence of the whole node matches the empty kind.
  if (state === "idle" && state === last?.state && (out?.isPlanned || facts.isSilenced?.(node.id, "")))
    return { seconds: 0 };
  if (state === last?.state)
    return { seconds: (last.seconds ?? 0) + (alert.goneSeconds === null ? elapsedSeconds : 0) };
  // The end of an automatic repair is notified as such.
  const wasContained = state === "exposed" && last?.state !== undefined && !before?.automation?.isHandling;
  return { state, seconds: 0, wasContained, earlierAck: coveringAck(alert, facts) };
}

/** A further alert on an idle node continues the clock of its other alerts. */
function withIdleClock(observed: AlertObservation, others: readonly Alert[] = []): AlertObservation {
  if (observed.state !== "idle") return observed;
  return { ...observed, seconds: Math.max(0, ...others.map((other) => other.observed?.seconds ?? 0)) };
}

/** For an alert that was already firing when a repair took the node, or that a repair has advanced since. */
function observeRemoval(
  out: Unavailable | undefined,
  last: Alert | undefined,
  elapsedSeconds: number,
): AlertObservation {
  const isIdle = out?.step !== undefined && !out.isAdvancing;
  return { seconds: isIdle ? (last?.observed?.seconds ?? 0) + elapsedSeconds : undefined };
}

/** An alert of several GPUs continues if one recovers and another fails. */
function observeGpus(
  { kind, parts, severity }: Alert,
  node: AlertNode | undefined,
  last: Alert | undefined,
): AlertObservation {
  if (parts === undefined || severity !== "critical") return {};
  const present = node?.faults.flatMap((fault) => (fault.kind === kind ? fault.subject : [])) ?? [];
  return { gpus: [...new Set([...(last?.observed?.gpus ?? []), ...present])] };
}

function observeCapacity(
  { id, kind, state }: Alert,
  last: Alert | undefined,
  { losses, service }: ConditionFacts,
  elapsedSeconds: number,
): AlertObservation {
  const loss = losses?.get(id);
  const { capacitySeconds, capacityLevel = 0 } = last?.observed ?? {};
  if (loss === undefined)
    return service.readings.some(({ state }) => state === "listed") ? { capacitySeconds: undefined } : {};
  const seconds = capacitySeconds === undefined ? (loss.seconds ?? 0) : capacitySeconds + elapsedSeconds;
  if (kind !== "nodes_out_of_service") return { capacitySeconds: seconds };
  if (state !== "firing" || !last?.told) return { capacityLevel: loss.level };
  // A further loss must last as long as the first.
  if (loss.level <= capacityLevel) return { capacitySeconds: undefined };
  return seconds < conditionSeconds.capacity
    ? { capacitySeconds: seconds }
    : { capacitySeconds: undefined, capacityLevel: loss.level };
}

/** The alert with its condition. Automation does not count as handling a node that is exposed, idle or part of a capacity loss. */
function escalated(
  alert: Alert,
  last: Alert | undefined,
  node: AlertNode | undefined,
  facts: ConditionFacts,
): Alert {
  const condition = conditionOf(alert, last, node, facts);
  const { state, seconds = 0 } = alert.observed ?? {};
  const { maxIdleSeconds = 0 } = facts.service.stepOf(alert.node ?? "") ?? {};
  const limit =
    state === "exposed" ? conditionSeconds.exposed : Math.max(conditionSeconds.stranded, maxIdleSeconds);
  const isDue = seconds >= limit || condition?.name === "capacity";
  const isOverdue =
    alert.automation?.isHandling && state !== "advancing" && isDue && alert.goneSeconds === null;
  return {
    ...alert,
    condition,
    severity: condition === undefined || condition.name === "stranded" ? alert.severity : "critical",
    ...(isOverdue && { automation: overdue(state === "exposed") }),
  };
}

function conditionOf(
  alert: Alert,
  last: Alert | undefined,
  node: AlertNode | undefined,
  { service, losses }: ConditionFacts,
): Alert["condition"] {
  const { state, seconds = 0, capacitySeconds = 0 } = alert.observed ?? {};
  const out = node && service.of(node);
  const stranded = out?.step && !out.isAdvancing ? strandedCondition : undefined;
  // Until it fires, its own delay is the clock.
  if (alert.kind === "node_out_of_service")
    return mayBeStranded(last) || seconds >= conditionSeconds.stranded ? stranded : undefined;
  if (alert.state !== "firing" || alert.goneSeconds !== null) return undefined;
  // Without a scheduler, nothing shows that the node can receive jobs.
  const isScheduled =
    node !== undefined && (service.isListed(node.id) || last?.condition?.name === "exposed");
  if (state === "exposed" && seconds >= conditionSeconds.exposed && isScheduled && endangersJobs(alert))
    return exposedCondition(node.id);
  const text = losses?.get(alert.id)?.text ?? last?.condition?.text;
  if (capacitySeconds >= conditionSeconds.capacity && text !== undefined)
    return { name: "capacity", text: clip(text, 1000) };
  return state === "idle" && seconds >= conditionSeconds.stranded ? stranded : undefined;
}

function overdue(isExposed: boolean): AlertAutomation {
  const problem = isExposed
    ? `Not drained. The automatic drain has not happened within ${durationText(conditionSeconds.exposed)}: the scheduler may not be responding, or the fault is intermittent.`
    : `The automatic repair has not advanced for over ${durationText(conditionSeconds.stranded)}.`;
  return { isHandling: false, text: problem };
}

function exposedCondition(node: string): Alert["condition"] {
  const text = `The node is faulty, and has been able to receive jobs for over ${durationText(conditionSeconds.exposed)}. To drain it: ringrift drain ${shellWord(node)} --reason fault`;
  return { name: "exposed", text };
}

/** When the alert or its cause was last acknowledged. */
function coveringAck({ id, explainedBy }: Alert, { acknowledgedAt }: ConditionFacts): number | undefined {
  return Math.max(acknowledgedAt(id) ?? 0, acknowledgedAt(explainedBy ?? "") ?? 0) || undefined;
}

/** An acknowledgement covers only the state in which it was given. */
function hasWorsened(alert: Alert, last: Alert, facts: ConditionFacts): boolean {
  const { wasContained, earlierAck, capacityLevel = 0, gpus = [] } = alert.observed ?? {};
  const ack = coveringAck(alert, facts);
  const isAcknowledged = ack !== undefined && ack !== last.observed?.lapsedAck;
  const hasOtherGpu = gpus.length > (last.observed?.gpus ?? gpus).length;
  // More GPUs at once are notified by the ordinary rules, and get a new alert after an acknowledgement.
  if (hasOtherGpu && alert.parts === last.parts && alert.explainedBy === null) return true;
  if (capacityLevel > (last.observed?.capacityLevel ?? capacityLevel)) return true;
  if (alert.condition?.name === "exposed" && last.condition?.name !== "exposed" && wasContained)
    return (
      !isAcknowledged || ack === earlierAck || (last.severity !== "critical" && alert.explainedBy === null)
    );
  // Without an acknowledgement, these are notified by the ordinary rules.
  if (!isAcknowledged || alert.goneSeconds !== null || alert.explainedBy !== null) return false;
  const isAbandoned =
    last.automation?.isHandling === true &&
    !alert.automation?.isHandling &&
    !facts.service.stepOf(alert.node ?? "")?.isTakenOver;
  return isAbandoned || (alert.severity === "critical" && last.severity !== "critical");
}
