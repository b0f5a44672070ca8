// core: pure
import type { Alert, Notification } from "@ringrift/protocol";
import { HangGroups, hasPendingCause, type SharesCause, withHangText } from "./hang-groups.ts";
import { isClosed, maxNotifications, notificationFor, openNotification, renewed } from "./join-alerts.ts";
import { alertsToSplit, remainderOf, splitSuffix } from "./split-groups.ts";

/** People are told that a fault is over once it has been gone for this long: it may come and go. */
export const settleSeconds = 120;

export interface NotificationFacts {
  readonly alerts: readonly Alert[];
  /** Ids of those that an operator takes care of or silenced. Called only when an alert needs a group. */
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
  { alerts, handled, receivers, sharesCause = () => false }: NotificationFacts,
  elapsedSeconds: number,
): NotificationStep {
  const known = before.map((item) => ({
    ...item,
    ageSeconds: item.ageSeconds + Math.max(0, elapsedSeconds),
  }));
  const byId = new Map<string, Notification>(known.map((item) => [item.id, item]));
  const grown = new Set<string>();
  let handledIds: ReadonlySet<string> | undefined;
  const isHandled = ({ id }: Alert): boolean => {
    handledIds ??= handled(alerts);
    return handledIds.has(id);
  };
  const unsettled = alerts.filter((alert) => !isSettled(alert));
  const split = alertsToSplit(known.length < maxNotifications ? known : [], unsettled, isHandled);
  const hasNotification = ({ id, notification }: Alert): boolean =>
    notification !== null && byId.get(notification)?.isOver === false && !split.has(id);
  const needsGroup = (alert: Alert): boolean =>
    split.has(alert.id) || (needsTelling(alert) && !hasNotification(alert) && !isHandled(alert));
  const closed = alerts.some(needsGroup)
    ? closedGroups(known, alerts, (alert) => split.has(alert.id) || isHandled(alert))
    : new Set<string>();
  const added = new Set<string>();
  const groups = new HangGroups(alerts.filter(hasNotification), sharesCause);
  const groupFor = (alert: Alert): Notification => {
    const opened = { ...openNotification(alert), id: byId.has(alert.id) ? alert.id + splitSuffix : alert.id };
    if (isHandled(alert) && byId.size < maxNotifications) {
      closed.add(opened.id);
      return opened;
    }
    return byId.get(groups.join(alert) ?? "") ?? notificationFor(alert, [...byId.values()], closed) ?? opened;
  };
  const linked = alerts.map((alert): Alert => {
    if (!needsGroup(alert)) return alert;
    // It fires again after its notification was resolved.
    const own = split.has(alert.id) ? undefined : (byId.get(alert.notification ?? "") ?? byId.get(alert.id));
    const chosen = own ?? groupFor(alert);
    byId.set(chosen.id, { ...chosen, isOver: false });
    grown.add(chosen.id);
    if (own === undefined) added.add(alert.id);
    const member = alert.notification === chosen.id ? alert : { ...alert, notification: chosen.id };
    groups.add(member);
    return member;
  });
  const ofNotification = Map.groupBy(linked, ({ notification }) => notification);
  const shrunk = new Set(alerts.filter(({ id }) => split.has(id)).map(({ notification }) => notification));
  const stepped = [...byId.values()].flatMap((item): Notification[] => {
    const own = ofNotification.get(item.id) ?? [];
    const isAwaitingCause = item.deliveries.length === 0 && hasPendingCause(own, alerts, sharesCause);
    const updated = renewed(item, own, grown.has(item.id) || isAwaitingCause, added);
    const current = shrunk.has(item.id) ? remainderOf(updated, own) : updated;
    const next = groups.hasJoined(item.id) ? withHangText(current, own) : current;
    const isOver = own.every(isSettled);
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
  isExcluded: (alert: Alert) => boolean,
): Set<string> {
  const members = Map.groupBy(alerts, ({ notification }) => notification);
  return new Set(
    known.filter((item) => isClosed(item, members.get(item.id) ?? [], isExcluded)).map(({ id }) => id),
  );
}

function isSettled({ state, goneSeconds }: Alert): boolean {
  return state === "resolved" && (goneSeconds ?? 0) >= settleSeconds;
}

function needsTelling({ state, goneSeconds, explainedBy, severity }: Alert): boolean {
  return state === "firing" && goneSeconds === null && explainedBy === null && severity !== "info";
}

/** Somebody was told of it, and not yet that it is over. */
function isAwaited({ deliveries }: Notification, receivers: readonly string[]): boolean {
  return deliveries.some(({ receiver, state }) => state !== "ended" && receivers.includes(receiver));
}
