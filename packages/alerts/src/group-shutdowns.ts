// core: pure

import { notBackFault, notBackSeconds } from "@ringrift/node-state/internal";
import { type Alert, createFault, type OpenFault } from "@ringrift/protocol";
import { advise } from "@ringrift/protocol/internal";
import { outageEvidence } from "./outage-text.ts";
import {
  type GroupOutage,
  isReturning,
  minAgents,
  shutdownPrefix,
  togetherSeconds,
} from "./stopped-together.ts";
import type { AlertNode } from "./visibility.ts";

/** Longer than an agent upgrade. A smaller share of the cluster gets the full time of a reboot. */
const largeShutdown = { seconds: 240, share: 0.1 } as const;

interface ShutdownFacts {
  readonly nodes: readonly AlertNode[];
  readonly isSettled: boolean;
  readonly isInMaintenance: (node: string) => boolean;
  /** Whether an alert is acknowledged or silenced. */
  readonly isHandled: (alert: Alert) => boolean;
}

interface AbsentNode {
  readonly id: string;
  readonly seconds: number;
}

/**
 * Groups the nodes that shut down cleanly and stay offline, however far apart they stopped. A node remains in its
 * group until it returns or is removed. No node joins a handled alert, which would hide a new outage.
 */
export function findGroupShutdowns(before: readonly Alert[], facts: ShutdownFacts): readonly GroupOutage[] {
  const absent = new Map<string, AbsentNode>();
  let total = 0;
  for (const node of facts.nodes) {
    if (node.role === "agent" && node.state !== "retired") total += 1;
    const fault = shutdownFault(node);
    if (fault !== undefined) absent.set(node.id, { id: node.id, seconds: fault.ageSeconds });
  }
  const earlier = before.filter(({ subject }) => subject.startsWith(shutdownPrefix));
  const groups = earlier.flatMap((alert) => {
    if (alert.goneSeconds !== null) return [];
    const members = before.filter(({ explainedBy }) => explainedBy === alert.id);
    const nodes = members.flatMap((member) => stillAbsent(member, absent, facts) ?? []);
    const ids = nodes.map(({ id }) => id);
    const isOpen = isSeveral(ids.length, total) || (ids.length > 0 && isReturning(members, alert, ids));
    return isOpen ? { alert, nodes } : [];
  });
  for (const { nodes } of groups) for (const { id } of nodes) absent.delete(id);
  // After a server restart, a node that is listed as shut down may be about to connect.
  const ungrouped = [...absent.values()].filter(
    ({ id, seconds }) =>
      facts.isSettled && seconds >= largeShutdown.seconds - togetherSeconds && !facts.isInMaintenance(id),
  );
  const growing = ungrouped.length === 0 ? undefined : groups.find(({ alert }) => !facts.isHandled(alert));
  growing?.nodes.push(...ungrouped);
  const outages = groups.map(({ alert, nodes }) => groupShutdown(alert.subject, nodes, total));
  if (growing !== undefined || !isOverdue(ungrouped, total)) return outages;
  return [...outages, groupShutdown(unusedSubject(earlier), ungrouped, total)];
}

/**
 * Adds `node_not_back` to a node that is shut down, even if it is not due. Silences and lists find a group's nodes by
 * this alert, and an open one must not resolve because the node was drained.
 */
export function withNotBack(node: AlertNode, changed: (fault: OpenFault) => OpenFault): readonly OpenFault[] {
  const fault = shutdownFault(node);
  if (fault === undefined) return node.faults;
  const notBack = fault.kind === "node_not_back" ? fault : changed(notBackFault(node.id, fault.ageSeconds));
  return node.faults.map((each) => (each === fault ? { ...notBack, alertAfterSeconds: 0 } : each));
}

function shutdownFault({ faults }: AlertNode): OpenFault | undefined {
  return faults.find(({ kind }) => kind === "node_shut_down" || kind === "node_not_back");
}

function stillAbsent(
  { node, goneSeconds, ageSeconds }: Alert,
  absent: ReadonlyMap<string, AbsentNode>,
  { isSettled }: ShutdownFacts,
): AbsentNode | undefined {
  if (node === null || goneSeconds !== null) return undefined;
  // A server that has just started may not know the node yet, so the node's alert decides.
  return absent.get(node) ?? (isSettled ? undefined : { id: node, seconds: ageSeconds });
}

function isSeveral(count: number, total: number): boolean {
  return count >= minAgents || (count >= 2 && count >= total / 2);
}

function isOverdue(nodes: readonly AbsentNode[], total: number): boolean {
  const absentFor = (limit: number): number => nodes.filter(({ seconds }) => seconds >= limit).length;
  const count = absentFor(largeShutdown.seconds);
  return isSeveral(count / total >= largeShutdown.share ? count : absentFor(notBackSeconds), total);
}

function unusedSubject(alerts: readonly Alert[]): string {
  const taken = new Set(alerts.map(({ subject }) => subject));
  let number = 1;
  while (taken.has(`${shutdownPrefix}${number}`)) number += 1;
  return `${shutdownPrefix}${number}`;
}

function groupShutdown(subject: string, absent: readonly AbsentNode[], total: number): GroupOutage {
  const nodes = absent.map(({ id }) => id).sort();
  const summary = `${nodes.length} of ${Math.max(total, nodes.length)} nodes shut down and did not return`;
  const fault = createFault("nodes_down_together", subject, summary, {
    evidence: outageEvidence(nodes),
    remedy: [
      advise.task("Power on the nodes and start their agents."),
      advise.note("If the shutdown was intended, silence, retire or forget them."),
    ],
  });
  const ageSeconds = absent.reduce((longest, { seconds }) => Math.max(longest, seconds), 0);
  return { fault: { ...fault, alertAfterSeconds: 0, ageSeconds }, nodes };
}
