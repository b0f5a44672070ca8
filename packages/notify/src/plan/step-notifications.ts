// core: pure

import type { Alert, Notification } from "@ringrift/protocol";
import {
  type Group,
  groupFor,
  hasRoom,
  maxNotifications,
  openGroup,
  splitSuffix,
  withIncidentText,
  withoutEscalated,
} from "./grouping.ts";
import { HangGroups, hasPendingCause, type SharesCause, withHangText } from "./hang-groups.ts";
import { knownIncidents, withoutSharedIncidents } from "./incident-names.ts";
import { Inhibition } from "./inhibition.ts";
import { inferredMembers, withCurrentTargets } from "./notification-log.ts";
import { throughMembers, withRemainingUnsent } from "./shared-faults.ts";
import { type PeerNode, SpreadingFaults } from "./spreading-faults.ts";
import { updateGroup } from "./update-group.ts";
import { type AutomationFacts, type Deadlines, isSameIncident } from "./withholding.ts";

/** The resolved notification waits this long, because the fault may return. */
const settleSeconds = 120;

export interface NotificationFacts {
  readonly alerts: readonly Alert[];
  /** IDs of the acknowledged and silenced alerts. Called at most once per step. */
  readonly handled: (alerts: readonly Alert[]) => ReadonlySet<string>;
  /** Names of the receivers. What another one was told counts no longer. */
  readonly receivers: readonly string[];
  /** @internal The receivers that get only what no Alertmanager accepts. They still need their resolutions. */
  readonly standbys?: readonly string[] | undefined;
  /** @internal */
  readonly deadlines?: Deadlines | undefined;
  /** @internal By name, the tag of each receiver's target. */
  readonly targetTags?: ReadonlyMap<string, string> | undefined;
  /** @internal The names of the receivers that get no warnings. */
  readonly criticalOnly?: readonly string[] | undefined;
  /** @internal The node's latest repair. */
  readonly repairOf?: NonNullable<AutomationFacts["repairOf"]>;
  /** Without it, each hung job has a notification of its own. */
  readonly sharesCause?: SharesCause;
  /** @internal Whether one of the alerts is a slow job with the same cause as the other. */
  readonly sharesSlowdown?: (a: Alert, b: Alert) => boolean;
  /** @internal Without them, no notification waits for the same fault on other nodes. */
  readonly nodes?: readonly PeerNode[];
}

export interface NotificationStep {
  readonly notifications: readonly Notification[];
  /** The same alerts, with the notification of each. */
  readonly alerts: readonly Alert[];
  /** Notifications that were left out although somebody should have heard that they are over. */
  readonly dropped: number;
}

/** Groups the alerts and updates the notification log. It has no clock, so the next leader can continue from its result. */
export function stepNotifications(
  before: readonly Notification[],
  facts: NotificationFacts,
  elapsedSeconds: number,
): NotificationStep {
  const { alerts, handled, receivers, sharesCause: blocksJob = () => false, nodes = [] } = facts;
  const spreading = new SpreadingFaults(nodes, alerts);
  const isRelated = (a: Alert, b: Alert): boolean => facts.sharesSlowdown?.(a, b) || spreading.arePeers(a, b);
  const mayShare = (a: Alert, b: Alert): boolean => !facts.deadlines?.size || isSameIncident(a, b);
  const sharesCause = throughMembers(blocksJob, alerts);
  let mutedIds: ReadonlySet<string> | undefined;
  const isMuted = ({ id }: Alert): boolean => {
    mutedIds ??= handled(alerts);
    return mutedIds.has(id);
  };
  const isActive = (alert: Alert): boolean => alert.state === "firing" && !isMuted(alert);
  const byNotification = Map.groupBy(alerts, ({ notification }) => notification);
  const known = before.map((item) =>
    agedGroup(withCurrentTargets(item, facts.targetTags), byNotification.get(item.id) ?? [], elapsedSeconds),
  );
  const inhibition = new Inhibition(
    known.map(({ notification }) => notification),
    { alerts, receivers, isMuted, sharesCause },
  );
  const groups = new Map(known.map((group) => [group.notification.id, withoutEscalated(group, isActive)]));
  const grouped = new Set([...groups.values()].flatMap((group) => group.alerts));
  const hangs = new HangGroups([...grouped], sharesCause);

  const join = (alert: Alert, mayOpen: boolean): Alert => {
    const ofHang = groups.get(hangs.join(alert) ?? "");
    const id = groups.has(alert.id) ? alert.id + splitSuffix : alert.id;
    const related =
      ofHang && hasRoom(ofHang)
        ? ofHang
        : groupFor(alert, [...groups.values()], isActive, isRelated, mayShare);
    if (related === undefined && !mayOpen) return alert;
    const { notification, alerts: own } = related ?? groups.get(id) ?? openGroup(alert, id);
    const member = { ...alert, notification: notification.id };
    own.push(member);
    hangs.add(member);
    groups.set(notification.id, {
      notification: withGroupWait(withIncidentText(notification, own)),
      alerts: own,
    });
    return member;
  };
  const waiting = new Set<Alert>();
  const placed = alerts.map((alert): Alert => {
    if (grouped.has(alert) || !isActive(alert) || alert.severity === "info") return alert;
    if (groups.has(alert.notification ?? "")) return join(alert, true);
    if (alert.goneSeconds !== null || inhibition.isInhibited(alert)) return alert;
    if (!spreading.awaitsPeers(alert)) return join(alert, true);
    waiting.add(alert);
    return alert;
  });
  // A waiting alert joins a group as soon as there is one. Otherwise the group interval would add to its wait.
  const linked = placed.map((alert) => (waiting.has(alert) ? join(alert, false) : alert));

  const stepped = [...groups].flatMap(([id, group]): Notification[] => {
    const updated = updateGroup(group, isMuted, inhibition, facts);
    const isAwaitingCause =
      updated.deliveries.length === 0 && hasPendingCause(group.alerts, alerts, sharesCause);
    const current = isAwaitingCause ? withGroupWait(updated) : updated;
    const next = hangs.hasJoined(id) ? withHangText(current, group.alerts.filter(isActive)) : current;
    const isOver = group.alerts.every(isSettled);
    return isOver && !isAwaited(next, facts) ? [] : [{ ...next, isOver }];
  });
  const excess = Math.max(0, stepped.length - maxNotifications);
  const dropped = new Set(stepped.filter(({ isOver }) => isOver).slice(0, excess));
  return {
    notifications: withoutSharedIncidents(stepped.filter((item) => !dropped.has(item))),
    alerts: linked,
    dropped: dropped.size,
  };
}

/** Also fills in what older versions do not record. */
function agedGroup(before: Notification, alerts: Alert[], elapsedSeconds: number): Group {
  const incidents = knownIncidents(before, alerts);
  const notification = {
    ...before,
    ...(incidents && { incidents }),
    members: withRemainingUnsent(before.members ?? inferredMembers(before, alerts), alerts),
    ageSeconds: before.ageSeconds + Math.max(0, elapsedSeconds),
  };
  return { notification, alerts };
}

function withGroupWait(notification: Notification): Notification {
  return { ...notification, grownAt: notification.ageSeconds };
}

function isSettled({ state, goneSeconds }: Alert): boolean {
  return state === "resolved" && (goneSeconds ?? 0) >= settleSeconds;
}

/** Whether a receiver still needs the resolved notification. */
function isAwaited({ deliveries }: Notification, { receivers, standbys = [] }: NotificationFacts): boolean {
  const names = [...receivers, ...standbys];
  return deliveries.some(({ receiver, state }) => state !== "ended" && names.includes(receiver));
}
