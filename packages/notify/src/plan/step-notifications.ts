// core: pure
import type { Alert, Notification } from "@ringrift/protocol";
import { HangGroups, hasPendingCause, type SharesCause, withHangText } from "./hang-groups.ts";
import { isClosed, maxNotifications, notificationFor, openNotification, renewed } from "./join-alerts.ts";

/** People are told that a fault is over once it has been gone for this long: it may come and go. */
export const settleSeconds = 120;

export interface NotificationFacts {
  readonly alerts: readonly Alert[];
  /** The alerts before this step, which show those that have become critical. */
  readonly previousAlerts?: readonly Alert[];
  /** Ids of those that an operator takes care of or silenced. Asked only when there are new alerts. */
  readonly handled: (alerts: readonly Alert[]) => ReadonlySet<string>;
  /** Names of the receivers. What another one was told counts no longer. */
  readonly receivers: readonly string[];
  /** Without it, each hung job has a notification of its own. */
  readonly sharesCause?: SharesCause;
}

export interface NotificationStep {
  readonly notifications: readonly Notification[];
  /** The same alerts, with the notification of each. */
  readonly alerts: readonly Alert[];
  /** Notifications that were left out although somebody should have heard that they are over. */
  readonly dropped: number;
}

/** Which notifications there are now. Without a clock, as the alerts: whoever has the list and its age can go on. */
export function stepNotifications(
  before: readonly Notification[],
  { alerts, previousAlerts = [], handled, receivers, sharesCause = () => false }: NotificationFacts,
  elapsedSeconds: number,
): NotificationStep {
  const known = before.map((item) => ({
    ...item,
    ageSeconds: item.ageSeconds + Math.max(0, elapsedSeconds),
  }));
  const byId = new Map<string, Notification>(known.map((item) => [item.id, item]));
  const grown = new Set<string>();
  const hasNotification = ({ notification }: Alert): boolean =>
    notification !== null && byId.get(notification)?.isOver === false;
  const hasNew = alerts.some((alert) => needsTelling(alert) && !hasNotification(alert));
  const ofOperators = hasNew ? handled(alerts) : new Set<string>();
  const closed = hasNew ? closedGroups(known, alerts, ofOperators) : new Set<string>();
  const added = escalated(previousAlerts, alerts);
  const groups = new HangGroups(alerts.filter(hasNotification), sharesCause);
  const linked = alerts.map((alert): Alert => {
    if (!needsTelling(alert) || hasNotification(alert) || ofOperators.has(alert.id)) return alert;
    const own = alert.notification === null ? undefined : byId.get(alert.notification);
    // It came back after people were told that it is over.
    const chosen =
      own ??
      byId.get(alert.id) ??
      byId.get(groups.join(alert) ?? "") ??
      notificationFor(alert, [...byId.values()], closed) ??
      openNotification(alert);
    byId.set(chosen.id, { ...chosen, isOver: false });
    grown.add(chosen.id);
    if (own === undefined) added.add(alert.id);
    const member = alert.notification === chosen.id ? alert : { ...alert, notification: chosen.id };
    groups.add(member);
    return member;
  });
  const ofNotification = Map.groupBy(linked, ({ notification }) => notification);
  const stepped = [...byId.values()].flatMap((item): Notification[] => {
    const own = ofNotification.get(item.id) ?? [];
    const isAwaitingCause = item.deliveries.length === 0 && hasPendingCause(own, alerts, sharesCause);
    const current = renewed(item, own, grown.has(item.id) || isAwaitingCause, added);
    const next = groups.hasJoined(item.id) ? withHangText(current, own) : current;
    const isOver = own.every(
      ({ state, goneSeconds }) => state === "resolved" && (goneSeconds ?? 0) >= settleSeconds,
    );
    return isOver && !isAwaited(next, receivers) ? [] : [{ ...next, isOver }];
  });
  const { length } = stepped;
  if (length <= maxNotifications) return { notifications: stepped, alerts: linked, dropped: 0 };
  const surplus = new Set(stepped.filter(({ isOver }) => isOver).slice(0, length - maxNotifications));
  return {
    notifications: stepped.filter((item) => !surplus.has(item)),
    alerts: linked,
    dropped: surplus.size,
  };
}

function closedGroups(
  known: readonly Notification[],
  alerts: readonly Alert[],
  handled: ReadonlySet<string>,
): ReadonlySet<string> {
  const members = Map.groupBy(alerts, ({ notification }) => notification);
  return new Set(
    known.filter((item) => isClosed(item, members.get(item.id) ?? [], handled)).map(({ id }) => id),
  );
}

/** IDs of the warnings that have become critical. */
function escalated(before: readonly Alert[], alerts: readonly Alert[]): Set<string> {
  const warnings = new Set(before.filter(({ severity }) => severity === "warning").map(({ id }) => id));
  return new Set(
    alerts.filter(({ id, severity }) => severity === "critical" && warnings.has(id)).map(({ id }) => id),
  );
}

function needsTelling({ state, goneSeconds, explainedBy, severity }: Alert): boolean {
  return state === "firing" && goneSeconds === null && explainedBy === null && severity !== "info";
}

/** Somebody was told of it, and not yet that it is over. */
function isAwaited({ deliveries }: Notification, receivers: readonly string[]): boolean {
  return deliveries.some(({ receiver, state }) => state !== "ended" && receivers.includes(receiver));
}
