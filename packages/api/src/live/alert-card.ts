// core: pure

import { hitJobs } from "@ringrift/jobs/internal";
import {
  briefAdvice,
  type Cause,
  type ClusterState,
  isAutomated,
  nextStepOf,
  planAdvice,
  withoutRepeats,
} from "@ringrift/presentation/internal";
import type { AlertRow, JobRow, NodeHealth, OpenFault } from "@ringrift/protocol";
import {
  isDrill,
  isGroupAlert,
  isSameFault,
  joinGpuFaults,
  type LiveHandling,
  type LiveNeed,
  shownFault,
} from "@ringrift/protocol/internal";
import { deliveriesOf, impactOf, type Receivers } from "./alert-impact.ts";

const maxOthers = 4;
const maxJobs = 8;

export interface AlertCardInputs extends ClusterState {
  readonly alerts: readonly AlertRow[];
  readonly jobs: readonly JobRow[];
  readonly receivers: Receivers;
  node(id: string): NodeHealth | null;
  readonly wallSeconds: number;
}

/**
 * One cause as the dashboard shows it: its impact, the recommended actions and its notifications.
 *
 * @param cluster The whole state, if `parts` is narrowed to this cause.
 */
export function alertCardOf(cause: Cause, parts: AlertCardInputs, cluster: ClusterState = parts): LiveNeed {
  const { id, nodes, fault, handled, isNew } = cause;
  const { drains } = parts;
  const ids = new Set(nodes);
  const schedulable = parts.schedulable?.filter(({ node }) => ids.has(node));
  const affectedNodes = nodes.flatMap((name) => parts.node(name) ?? []);
  const faults = affectedNodes
    .flatMap((node) => joinGpuFaults(node.faults, node.gpus?.length ?? null))
    .filter((one) => one.severity !== "info" && !isDrill(one));
  const others = id === null ? [] : faults.filter((other) => !isSameFault(other, fault));
  const otherAlerts = parts.alerts.filter(
    (alert) =>
      alert.node === id && alert.state !== "resolved" && others.some((other) => isSameFault(other, alert)),
  );
  const { kind, subject, severity, summary, action, drainAdvice, evidence, user } = fault;
  const steps = planAdvice(fault, nodes, cluster, cause.alerts);
  const otherCount = id === null ? Math.max(0, faults.length - nodes.length) : others.length;
  const affected = faults.reduce((sum, one) => sum + (one.kind === kind ? (one.parts ?? 1) : 0), 0);
  return {
    node: id,
    ...(nodes.length < 2 ? {} : { nodes }),
    fault: {
      ...{ kind, severity, summary, action },
      ...(drainAdvice === undefined ? {} : { drainAdvice }),
      ...((nodes.length > 0 || id !== null) && !isGroupAlert(fault) ? {} : { subject }),
      ...(evidence === undefined ? {} : { evidence }),
      ...(user === undefined ? {} : { user }),
    },
    ...(fault.backSeconds !== undefined ? { phase: "back" } : isNew ? { phase: "new" } : {}),
    since: cause.alerts[0]?.since ?? Math.round(parts.wallSeconds - fault.ageSeconds),
    others: othersText(others, otherCount),
    otherCount,
    parts: Math.max(affected, nodes.length, fault.parts ?? 1),
    jobs: [...new Set(affectedNodes.flatMap(hitJobs))].slice(0, maxJobs),
    command: nextStepOf(steps)?.command ?? null,
    steps,
    canDrain: steps.some(({ type }) => type === "drain"),
    drains: drains.filter(({ node }) => ids.has(node)),
    schedulable,
    alerts: [...cause.alerts, ...otherAlerts].map((alert) => alert.id),
    handled: handled === null ? null : handlingOf(handled),
    also: others.slice(0, maxOthers).map((other) => {
      const { severity, summary } = shownFault(other);
      return {
        severity,
        summary,
        action: briefAdvice(withoutRepeats(planAdvice(other, nodes, cluster), steps)),
      };
    }),
    ...contextOf(cause.alerts),
    ...effectsOf(cause, affectedNodes, parts),
  };
}

function contextOf(alerts: readonly AlertRow[]): Pick<LiveNeed, "automation" | "condition" | "recurrence"> {
  const { automation, recurrence } = alerts.find((alert) => !isAutomated(alert)) ?? alerts[0] ?? {};
  const condition = alerts.find((alert) => alert.condition)?.condition;
  return {
    ...(automation && { automation }),
    ...(condition && { condition }),
    ...(alerts.length === 1 && recurrence && { recurrence }),
  };
}

function effectsOf(
  { fault, handled, alerts }: Cause,
  affectedNodes: readonly NodeHealth[],
  { jobs, receivers, wallSeconds }: AlertCardInputs,
): Pick<LiveNeed, "cost" | "told" | "untold"> {
  const isActive = fault.backSeconds === undefined;
  const { told, untold } = deliveriesOf(alerts, receivers, wallSeconds);
  return {
    cost: impactOf(fault, affectedNodes, isActive ? jobs : []),
    ...(told === undefined ? {} : { told }),
    ...(untold !== undefined && isActive && handled === null && fault.severity !== "info" ? { untold } : {}),
  };
}

/** Names the first faults and counts the rest. For a group of nodes, gives only the count. */
function othersText(others: readonly OpenFault[], count: number): readonly string[] {
  const named = others.slice(0, maxOthers).map(({ summary }) => summary);
  const more = count - named.length;
  return more <= 0 ? named : [...named, `${more} more ${more === 1 ? "fault" : "faults"}`];
}

function handlingOf({ acknowledged, silenced }: AlertRow): LiveHandling | null {
  if (acknowledged !== null)
    return { how: "acknowledged", by: acknowledged.by, reason: acknowledged.reason, until: null };
  if (silenced === null) return null;
  return { how: "silenced", by: silenced.by, reason: silenced.reason, until: silenced.until };
}
