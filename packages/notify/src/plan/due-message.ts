// core: pure

import type { Notification } from "@ringrift/protocol";
import {
  type Delivery,
  type DeliveryState,
  type GroupMember,
  isShareable,
} from "@ringrift/protocol/internal";
import { isHang } from "./hang-groups.ts";
import {
  isActive,
  isUndelivered,
  isWithheld,
  maxDeliveries,
  membersOf,
  rankOf,
  wasSent,
  withSent,
} from "./notification-log.ts";

/** Why a message is sent. `again`: it was said to be over. */
export const messageReasons = ["new", "again", "grown", "reminder", "over"] as const;
export type MessageReason = (typeof messageReasons)[number];

/** The routing settings of one receiver. */
export interface ReceiverRules {
  readonly name: string;
  /** Faults that are less severe are not sent. */
  readonly severity: "warning" | "critical";
  /** Each notification pages an on-call operator. */
  readonly pages?: boolean;
  /** @internal */
  readonly waitsForAutomation?: boolean | undefined;
  /** @internal */
  readonly targetTag?: string;
  /** @internal The working Alertmanagers for which this receiver is a standby. */
  readonly alertmanagers?: readonly string[];
  /** The repeat interval; null for never. */
  readonly remindSeconds: number | null;
  /** Warnings wait until the quiet hours are over. */
  readonly isQuiet: boolean;
  /** Of the times in the text; null is the server's own. */
  readonly timeZone: string | null;
}

/** The first message waits for related alerts, and longer while more keep joining. */
const groupWaitSeconds = { small: 0.5, growing: 5, max: 30 } as const;
const smallGroupNodes = 2;
/** The time between a message and an update with further alerts. A node out of service is due within 7 minutes in total. */
const groupIntervalSeconds = { critical: 60, outOfService: 120, warning: 300 } as const;

/**
 * The message that a receiver should get now, or null.
 *
 * @param isHandled Whether no alert of the group needs attention. Called only when a message is otherwise due.
 */
export function dueMessage(
  notification: Notification,
  rules: ReceiverRules,
  isHandled: () => boolean,
): MessageReason | null {
  const last = deliveryTo(notification, rules.name);
  // An unconfirmed first message precedes its resolution.
  if (last?.state === "sending" && listedMembers(notification, rules.name, "new").length > 0)
    return (last.number ?? 1) > 1 ? "again" : "new";
  if (notification.isOver) return last === undefined || last.state === "ended" ? null : "over";
  const reason = dueWhileFiring(notification, rules, last);
  return reason === null || isHandled() ? null : reason;
}

function dueWhileFiring(
  notification: Notification,
  rules: ReceiverRules,
  last?: Delivery,
): MessageReason | null {
  const minRank = rankOf(rules.isQuiet ? { severity: "critical" } : rules);
  const matching = membersFor(notification, rules.name)
    .filter((member) => isActive(member) && rankOf(member) >= minRank)
    .filter((member) => !(rules.pages && isCrashLoopWarning(member)) && !isLeftToAlertmanager(member, rules));
  // A shared incident takes over the reminders of members that were notified before it.
  const isCovered = ({ kind, inhibitedFor = [] }: GroupMember): boolean =>
    isShareable(kind) && inhibitedFor.includes(rules.name);
  if (matching.every(isCovered)) return null;
  const undelivered = matching.filter((member) => isUndelivered(member, rules.name));
  if (last === undefined) return undelivered.length > 0 && hasGroupWaitPassed(notification) ? "new" : null;
  if (last.state === "ended" || last.state === "ending") return "again";
  const passed = notification.ageSeconds - last.at;
  const isRepeatDue =
    last.state === "updating" || passed >= (rules.remindSeconds ?? Number.POSITIVE_INFINITY);
  if (undelivered.length === 0) return isRepeatDue ? "reminder" : null;
  const severity = undelivered.some((member) => member.severity === "critical") ? "critical" : "warning";
  const hasEscalated = rankOf({ severity }) > rankOf(last);
  const wasAutomated =
    rules.waitsForAutomation && undelivered.some((each) => each.escalation ?? each.withheldFrom);
  const ofWarning = undelivered.some(({ kind }) => kind === "node_out_of_service")
    ? "outOfService"
    : "warning";
  const interval = groupIntervalSeconds[wasAutomated || severity === "critical" ? "critical" : ofWarning];
  return isRepeatDue || hasEscalated || passed >= interval ? "grown" : null;
}

function membersFor(notification: Notification, receiver: string): readonly GroupMember[] {
  return membersOf(notification).filter((member) => !isWithheld(member, receiver));
}

/** An Alertmanager cannot correct an action that was announced to this receiver. */
function isLeftToAlertmanager(member: GroupMember, { name, alertmanagers = [] }: ReceiverRules): boolean {
  const needsCorrection = !wasSent(member, name) && member.promisedTo?.some(([other]) => other === name);
  return !needsCorrection && alertmanagers.some((each) => !isWithheld(member, each));
}

/** Only the job's owner can fix it. */
function isCrashLoopWarning({ kind, severity }: GroupMember): boolean {
  return kind === "job_crash_loop" && severity === "warning";
}

function hasGroupWaitPassed({ ageSeconds, grownAt, nodes, kind }: Notification): boolean {
  // Jobs that hang together reach their timeouts a few seconds apart.
  const size = nodes > smallGroupNodes || isHang({ kind }) ? "growing" : "small";
  return ageSeconds >= groupWaitSeconds.max || ageSeconds - grownAt >= groupWaitSeconds[size];
}

/** The alerts that a message reports. Silenced, acknowledged and withheld alerts are not announced. */
export function listedMembers(
  notification: Notification,
  receiver: string,
  reason: MessageReason,
): readonly GroupMember[] {
  const members = membersFor(notification, receiver);
  if (reason !== "over") return members.filter(members.some(isActive) ? isActive : ({ isMuted }) => !isMuted);
  const known = members.filter((member) => !member.isMuted || wasSent(member, receiver));
  // An unconfirmed message may have opened an incident.
  return known.length > 0 ? known : members;
}

const begun: Readonly<Record<MessageReason, DeliveryState>> = {
  new: "sending",
  again: "sending",
  grown: "updating",
  reminder: "updating",
  over: "ending",
};

/** What a receiver was told last; of the first one where no name is given. */
export function deliveryTo({ deliveries }: Notification, receiver?: string): Delivery | undefined {
  return deliveries.find((delivery) => receiver === undefined || delivery.receiver === receiver);
}

/** Whether this message to the receiver is on its way, and may have arrived. */
export function isBegun(notification: Notification, receiver: string, reason: MessageReason): boolean {
  return deliveryTo(notification, receiver)?.state === begun[reason];
}

/** Whether the message that is on its way to a receiver is the one that was begun then. */
export function isSameMessage(now: Notification, then: Notification, receiver: string): boolean {
  const [a, b] = [now, then].map((each) => deliveryTo(each, receiver));
  if (a === undefined || b === undefined) return false;
  return a.state === b.state && a.at === b.at && a.targetTag === (b.targetTag ?? a.targetTag);
}

/** The notification with a message to this receiver on its way. The next leader sees that it may have arrived. */
export function withBegun(
  notification: Notification,
  receiver: string,
  reason: MessageReason,
  targetTag?: string,
): Notification {
  const last = deliveryTo(notification, receiver);
  const state = begun[reason];
  // Of an update that does not arrive, people know what they knew before.
  const delivered = state === "updating" && last !== undefined ? last : notification;
  return withDelivery(notification, receiver, state, {
    ...delivered,
    number: messageNumber(notification, receiver, reason),
    targetTag,
  });
}

/**
 * The notification once the receiver has taken the message.
 *
 * @param said The notification as the message had it: more alerts may have joined since.
 */
export function withDelivered(
  notification: Notification,
  receiver: string,
  reason: MessageReason,
  said: Notification = notification,
): Notification {
  const number = messageNumber(notification, receiver, reason);
  const next = withDelivery(notification, receiver, reason === "over" ? "ended" : "told", {
    ...said,
    number,
  });
  return withSent(next, receiver, listedMembers(said, receiver, reason));
}

/** Which message to this receiver this one is, from 1 on. It stays the same when the message is sent again, by whichever server. */
export function messageNumber(
  notification: Notification,
  receiver: string | undefined,
  reason: MessageReason,
): number {
  const last = deliveryTo(notification, receiver);
  if (last === undefined) return 1;
  // An old saved delivery has no number. No notification has more messages than seconds.
  const { number = last.state === "sending" ? 1 : Math.max(1, Math.ceil(last.at)) } = last;
  return last.state === begun[reason] ? number : number + 1;
}

function withDelivery(
  notification: Notification,
  receiver: string,
  state: DeliveryState,
  { nodes, severity, number, ...first }: Pick<Delivery, "nodes" | "severity" | "number" | "targetTag">,
): Notification {
  // Only `withCurrentTargets` changes a tag.
  const targetTag = deliveryTo(notification, receiver)?.targetTag ?? first.targetTag;
  const { deliveries, ageSeconds } = notification;
  const others = deliveries.filter((delivery) => delivery.receiver !== receiver);
  return {
    ...notification,
    deliveries: [
      ...others,
      { receiver, state, nodes, severity, at: ageSeconds, number, ...(targetTag && { targetTag }) },
    ].slice(-maxDeliveries),
  };
}
