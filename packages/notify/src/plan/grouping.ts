// core: pure

import { causeOf } from "@ringrift/presentation/internal";
import type { Alert, Fault, Notification } from "@ringrift/protocol";
import { isDrill, isSharedFault } from "@ringrift/protocol/internal";
import { adviceFields } from "./advice-fields.ts";
import { isHang } from "./hang-groups.ts";
import { withReplacedIncident } from "./incident-names.ts";
import { newNotification, rankOf } from "./notification-log.ts";
import { groupOfIncident } from "./shared-faults.ts";

/** A group accepts related alerts for this long after the last one joined. */
const groupWindowSeconds = 60;
/** Beyond this number, alerts join a group regardless of their cause. */
export const maxNotifications = 1000;
/** Leaves the rest to critical alerts. */
const maxWarnings = 100;
/** Keeps a notification within one piece of the replicated view. */
export const maxMembers = 2500;
/** Added to the ID of a notification whose alert has left a group with the same ID. */
export const splitSuffix = "-split";

/** A notification and its alerts during one step. */
export interface Group {
  readonly notification: Notification;
  readonly alerts: Alert[];
}

export function hasRoom({ alerts }: Group): boolean {
  return alerts.length < maxMembers;
}

/**
 * The recent group of the same severity that shares the alert's node or fault. An alert does not join an incident that
 * operators consider done, and a recurrence does not join an earlier one. Drills are never grouped.
 *
 * @param isActive Whether an alert is firing, and neither silenced nor acknowledged.
 * @param isRelated Whether two alerts belong together, even after the group's window.
 * @param mayShare Whether two alerts can be in one group at all.
 */
export function groupFor(
  alert: Alert,
  groups: readonly Group[],
  isActive: (alert: Alert) => boolean,
  isRelated: (a: Alert, b: Alert) => boolean = () => false,
  mayShare: (a: Alert, b: Alert) => boolean = () => true,
): Group | undefined {
  const isFull = groups.length >= maxNotifications;
  if (isDrill(alert) && !isFull) return undefined;
  const open = groups.filter(
    (group) => !group.notification.isOver && !isDrill(group.notification) && hasRoom(group),
  );
  const alike = open.filter(
    ({ notification, alerts }) =>
      notification.severity === alert.severity && alerts.every((other) => mayShare(alert, other)),
  );
  const recent = alike.filter(
    ({ notification: { node, ageSeconds, grownAt }, alerts }) =>
      (isSharedFault(alert) || (alert.node !== null && node !== null)) &&
      ageSeconds - grownAt <= groupWindowSeconds &&
      (alert.returns === 0 || ageSeconds <= alert.ageSeconds) &&
      alerts.some((other) => other.severity === alert.severity && isActive(other)),
  );
  // Continues the notification of the alerts that it stands for, so that a pager has one open incident.
  const continued = standsForOthers(alert)
    ? alike.find(({ alerts }) => alerts.some((other) => other.explainedBy === alert.id && isActive(other)))
    : undefined;
  const related = isSharedFault(alert)
    ? (continued ?? groupOfIncident(alert, recent))
    : (continued ??
      recent.find(({ notification }) => notification.node === alert.node) ??
      recent.find(({ notification }) => isAlike(notification, alert)) ??
      alike.find(({ alerts }) =>
        alerts.some((other) => (isSameSweep(alert, other) || isRelated(alert, other)) && isActive(other)),
      ));
  const mustJoin = isFull || (alert.severity === "warning" && alike.length >= maxWarnings);
  return related ?? (mustJoin ? (alike.at(-1) ?? open.at(-1)) : undefined);
}

/** The group without the alerts that have become more severe than the rest. A lasting warning must not keep their incident open. */
export function withoutEscalated(group: Group, isActive: (alert: Alert) => boolean): Group {
  const { notification, alerts } = group;
  const stays = (alert: Alert): boolean => rankOf(alert) <= rankOf(notification) || !isActive(alert);
  const staying = alerts.filter(stays);
  if (alerts.some(isHang) || !staying.some(({ state }) => state === "firing")) return group;
  const left = new Set(alerts.filter((alert) => !stays(alert)).map(({ id }) => id));
  const members = notification.members?.filter(({ id }) => !left.has(id));
  return { notification: { ...notification, members }, alerts: staying };
}

function isSameSweep(a: Alert, b: Alert): boolean {
  return a.kind === "job_crash_loop" && a.kind === b.kind && a.user === b.user;
}

/** GPU faults of one kind can have different causes. For other components the kind suffices: one switch affects many ports. */
function isAlike(a: Fault, b: Fault): boolean {
  return a.kind === b.kind && (!a.subject.startsWith("gpu:") || causeOf(a) === causeOf(b));
}

export function openGroup(alert: Alert, id: string): Group {
  const notification = { ...newNotification(textOf(alert), id, alert.node, alert.since), members: [] };
  return { notification, alerts: [] };
}

function standsForOthers(alert: Pick<Fault, "kind">): boolean {
  return isSharedFault(alert) || alert.kind === "repair_failed";
}

/** A shared incident or failed repair that has just joined the group of its members describes it from then on. */
export function withIncidentText(notification: Notification, alerts: readonly Alert[]): Notification {
  const incident = alerts.at(-1);
  if (incident === undefined || !standsForOthers(incident) || isSharedFault(notification))
    return notification;
  if (alerts.some(isHang) || !alerts.some(({ explainedBy }) => explainedBy === incident.id))
    return notification;
  const described = { ...notification, ...textOf(incident), node: incident.node };
  return incident.kind === "repair_failed" ? withReplacedIncident(described) : described;
}

/** What a notification takes from the alert that it describes. */
export function textOf(fault: Fault): Fault {
  const { kind, subject, severity, summary, evidence } = fault;
  return { kind, subject, severity, summary, evidence, ...adviceFields(fault) };
}
