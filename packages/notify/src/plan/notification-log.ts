// core: pure
// The notification log records which receivers got each alert of a group. Only `withSent` adds to it,
// after a receiver has accepted a message, so no grouping decision can lose an alert.

import type { Alert, Fault, Notification } from "@ringrift/protocol";
import {
  clip,
  type Delivery,
  faultSeverities,
  type GroupMember,
  isJobEnd,
  isSharedFault,
  maxMemberTextLength,
} from "@ringrift/protocol/internal";
import { isHang } from "./hang-groups.ts";

/** The schema's limit. Only removed receivers can exceed it. */
export const maxDeliveries = 20;

export function rankOf({ severity }: Pick<Fault, "severity">): number {
  return faultSeverities.indexOf(severity);
}

export function nodesOf(members: readonly GroupMember[]): readonly string[] {
  return [...new Set(members.flatMap(({ node }) => node ?? []))];
}

export function isActive({ state, isMuted }: GroupMember): boolean {
  return state === "firing" && !isMuted;
}

export function wasSent({ sent }: GroupMember, receiver: string): boolean {
  return sent.some(([name]) => name === receiver);
}

export function isWithheld({ withheldFrom }: GroupMember, receiver: string): boolean {
  return withheldFrom?.includes(receiver) === true;
}

/** Whether a receiver still has to be notified of this alert. */
export function isUndelivered(member: GroupMember, receiver: string): boolean {
  return isActive(member) && !wasSent(member, receiver) && !member.inhibitedFor?.includes(receiver);
}

export function newNotification(fault: Fault, id: string, node: string | null, since: number): Notification {
  const counts = { ageSeconds: 0, grownAt: 0, nodes: 0, names: [], lastedSeconds: 0 };
  return { ...fault, id, node, since, ...counts, isOver: false, deliveries: [] };
}

export function newMember(alert: Fault & Pick<Alert, "id" | "node" | "observed">): GroupMember {
  const { id, node, kind, subject, severity, parts, user } = alert;
  const summary = clip(alert.summary, maxMemberTextLength);
  return {
    id,
    node,
    kind,
    subject,
    severity,
    summary,
    parts,
    ...(user && { user }),
    ...(alert.observed?.escalations && { escalations: alert.observed.escalations }),
    state: "firing",
    isMuted: false,
    sent: [],
  };
}

/** A higher severity, a critical fault on more GPUs, or a worse condition must be delivered like a new alert. */
export function hasEscalated(
  before: GroupMember,
  now: Pick<Alert, "severity" | "parts" | "observed"> & Pick<GroupMember, "escalations">,
): boolean {
  return (
    (now.escalations ?? now.observed?.escalations ?? 0) > (before.escalations ?? 0) ||
    rankOf(now) > rankOf(before) ||
    (now.severity === "critical" && (now.parts ?? 1) > (before.parts ?? 1))
  );
}

/** The member keeps the text that receivers know, unless its alert escalates, fires again or counts nodes. */
export function updatedMember(before: GroupMember, alert: Alert, isMuted: boolean): GroupMember {
  if (alert.state === "resolved") {
    const { resolution, resolutionReason: reason } = alert;
    const resolutionReason = isJobEnd(resolution) ? reason : reason && clip(reason, maxMemberTextLength);
    return { ...before, state: "resolved", resolution, resolutionReason };
  }
  const isNew = before.state === "resolved" || (!isMuted && hasEscalated(before, alert));
  return {
    ...(isNew ? newMember(alert) : before),
    ...(before.state === "firing" && before.escalation !== undefined && { escalation: before.escalation }),
    ...((isSharedFault(alert) || alert.kind === "nodes_out_of_service") && {
      summary: clip(alert.summary, maxMemberTextLength),
    }),
    isMuted,
  };
}

/** Records that a receiver accepted a message about `listed`. An alert that has escalated since then stays undelivered. */
export function withSent(
  notification: Notification,
  receiver: string,
  listed: readonly GroupMember[],
): Notification {
  if (notification.members === undefined) return notification;
  const byId = new Map(listed.map((member) => [member.id, member]));
  const others = new Set(notification.deliveries.map((delivery) => delivery.receiver));
  others.delete(receiver);
  const members = notification.members.map((member): GroupMember => {
    const reported = byId.get(member.id);
    if (reported === undefined || hasEscalated(reported, member)) return member;
    const sent = member.sent.filter(([name]) => others.has(name));
    return { ...member, sent: [...sent, [receiver, notification.ageSeconds]] };
  });
  return { ...notification, members };
}

/**
 * Forgets what a receiver's previous target accepted, so that the new one starts like a new receiver.
 * A first message that is still queued goes to the new target.
 *
 * @param tags By receiver, the tag of its target. A delivery without a tag is assumed to have gone there.
 */
export function withCurrentTargets(
  notification: Notification,
  tags: ReadonlyMap<string, string> | undefined,
): Notification {
  const tagOf = ({ receiver, targetTag }: Delivery): string | undefined => tags?.get(receiver) ?? targetTag;
  const outdated = notification.deliveries.filter((each) => each.targetTag !== tagOf(each));
  if (outdated.length === 0) return notification;
  const replaced = new Set(outdated.flatMap(({ receiver, targetTag }) => (targetTag ? receiver : [])));
  return {
    ...notification,
    deliveries: notification.deliveries
      .filter(({ receiver, state }) => state === "sending" || !replaced.has(receiver))
      .map((each) => ({ ...each, targetTag: tagOf(each) })),
    members: notification.members?.map((member) => ({
      ...member,
      sent: member.sent.filter(([name]) => !replaced.has(name)),
      ...(member.promisedTo && { promisedTo: member.promisedTo.filter(([name]) => !replaced.has(name)) }),
    })),
  };
}

/** A notification without a log, such as the one for a missing leader, counts as a single alert. */
export function membersOf(notification: Notification): readonly GroupMember[] {
  const { members = [], isOver, kind, nodes } = notification;
  if (members.length > 0) return members;
  const member = inferredMember(notification, notification, (delivery) => delivery.nodes >= nodes);
  if (!isOver) return [member];
  return [{ ...member, state: "resolved", resolution: kind === "no_leader" ? "recovered" : undefined }];
}

/** Reconstructs the log of an older version's notification. In doubt, an alert counts as undelivered. */
export function inferredMembers(
  notification: Notification,
  alerts: readonly Alert[],
): readonly GroupMember[] {
  const { id, kind, nodes, grownAt } = notification;
  return alerts.map((alert) => {
    // Those versions describe only one fault kind, and the jobs that it blocks.
    const isDescribed = alert.kind === kind || isHang(alert);
    const isFirst = alert.id === id && alert.kind === kind;
    return inferredMember(
      notification,
      alert,
      (delivery) => isFirst || (isDescribed && delivery.at >= grownAt && delivery.nodes >= nodes),
    );
  });
}

function inferredMember(
  { deliveries }: Notification,
  alert: Alert | Notification,
  isIncluded: (delivery: Delivery) => boolean,
): GroupMember {
  const accepted = deliveries.filter(
    (delivery) => delivery.state !== "sending" && rankOf(delivery) >= rankOf(alert) && isIncluded(delivery),
  );
  return { ...newMember(alert), sent: accepted.map(({ receiver, at }) => [receiver, at]) };
}
