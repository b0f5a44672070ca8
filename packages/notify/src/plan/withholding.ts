// core: pure
import { type Alert, durationText, type Notification } from "@ringrift/protocol";
import { firingSeconds, type GroupMember } from "@ringrift/protocol/internal";
import { isWithheld, wasSent } from "./notification-log.ts";

/** By name, the deadline in seconds of each receiver that waits for automation. */
export type Deadlines = ReadonlyMap<string, number>;

const noLongerHandled = "Automation is no longer enabled for this alert.";

/** Decides which receivers wait for automation. A resolved alert stays withheld, so they get no closing notification. */
export function withWithholding(member: GroupMember, alert: Alert, deadlines: Deadlines): GroupMember {
  if (alert.state === "resolved" || member.escalation !== undefined) return member;
  const { withheldFrom: before, ...rest } = member;
  const { automation } = alert;
  if (!automation?.isHandling)
    return before === undefined && (automation === undefined || deadlines.size === 0)
      ? member
      : { ...rest, escalation: automation?.text ?? noLongerHandled };
  const withheldFrom = [...deadlines].flatMap(([name, seconds]) =>
    firingSeconds(alert) < seconds && !wasSent(member, name) ? name : [],
  );
  return deadlines.size === 0 ? rest : { ...rest, withheldFrom };
}

/** Why a receiver with this deadline gets the alerts. */
export function escalationLines(members: readonly GroupMember[], deadlineSeconds: number): readonly string[] {
  const reasons = members.flatMap(({ state, escalation, withheldFrom }) => {
    if (state !== "firing") return [];
    const missed = `Automation has not resolved the alert within its deadline of ${durationText(deadlineSeconds)}.`;
    return escalation ?? (withheldFrom === undefined ? [] : missed);
  });
  return [...new Set(reasons)];
}

/** The IDs of the alerts that a waiting receiver does not get. It has a resolved alert before that leaves the log. */
export function withheldAlerts(
  notifications: readonly Notification[],
  alerts: readonly Alert[],
  receiver: string,
): ReadonlySet<string> {
  const members = new Map(
    notifications.flatMap(({ members = [] }) => members).map((each) => [each.id, each]),
  );
  const withheld = alerts.filter(({ id, state }) => {
    const member = members.get(id);
    return member === undefined ? state === "resolved" : isWithheld(member, receiver);
  });
  return new Set(withheld.map(({ id }) => id));
}
