// core: pure
import type { Alert, Notification } from "@ringrift/protocol";
import {
  durationText,
  firingSeconds,
  type GroupMember,
  isShareable,
  type Repair,
  shellWord,
} from "@ringrift/protocol/internal";
import type { MessageContext } from "../message.ts";
import { isWithheld, maxDeliveries, wasSent } from "./notification-log.ts";

/** By name, the deadline in seconds of each receiver that waits for automation. */
export type Deadlines = ReadonlyMap<string, number>;

export interface AutomationFacts {
  readonly alerts: readonly Alert[];
  readonly deadlines?: Deadlines | undefined;
  readonly criticalOnly?: readonly string[] | undefined;
  readonly repairOf?: (node: string) => Repair | undefined;
}

const noDeadlines: Deadlines = new Map();
const noLongerHandled = "Automation is no longer enabled for this alert.";

/** Decides which receivers wait for automation. A resolved alert stays withheld, so they get no closing notification. */
export function withWithholding(member: GroupMember, alert: Alert, facts: AutomationFacts): GroupMember {
  const { deadlines = noDeadlines } = facts;
  if (alert.state === "resolved") return member;
  const { withheldFrom: before, isPromised, ...rest } = member;
  const { automation } = alert;
  if (!automation?.isHandling) {
    const isRelevant = before ?? isPromised ?? member.escalation ?? (automation && deadlines.size > 0);
    const escalation = automation?.text ?? member.escalation ?? noLongerHandled;
    return isRelevant ? { ...rest, escalation, ...(isPromised && correction(member, alert, facts)) } : member;
  }
  if (member.escalation !== undefined) return isPromised ? member : withoutCorrection(member);
  const withheldFrom = [...deadlines].flatMap(([name, seconds]) =>
    firingSeconds(alert) < seconds && !wasSent(member, name) ? name : [],
  );
  return {
    ...rest,
    ...(deadlines.size > 0 && { withheldFrom }),
    // A job's alert is also handled while its consent is being checked, which promises nothing.
    ...((automation.isPlanned || alert.node !== null) && { isPromised: true }),
  };
}

/** An abandoned action is notified again, unless the receiver gets another alert for it. One that is still to fire may never do so. */
function correction(
  member: GroupMember,
  { node, explainedBy }: Alert,
  { alerts, criticalOnly = [], deadlines = noDeadlines, repairOf }: AutomationFacts,
): Partial<GroupMember> {
  const other = alerts.find(
    (each) =>
      each.goneSeconds === null &&
      (each.id === explainedBy || (each.node === node && each.kind === "repair_failed")),
  );
  // A receiver that waits for automation already has this alert's escalation.
  const isInformed = (name: string): boolean =>
    other?.severity === "critical" || !criticalOnly.includes(name) || deadlines.has(name);
  if (other?.state === "firing") return correctionFor(member, (name) => !isInformed(name));
  const hasFailed = node !== null && repairOf?.(node)?.state === "failed";
  return other !== undefined || hasFailed ? { isPromised: true } : correctionFor(member, () => true);
}

/** After a withdrawn correction, only its receivers still rely on the promise. */
function correctionFor(
  { sent, promisedTo = sent }: GroupMember,
  isDue: (receiver: string) => boolean,
): Partial<GroupMember> {
  const due = sent.filter(([name]) => isDue(name) && promisedTo.some(([other]) => other === name));
  return { sent: sent.filter((entry) => !due.includes(entry)), promisedTo: due };
}

/** Automation has resumed, so a correction that is still undelivered would be false. */
function withoutCorrection({ promisedTo = [], ...member }: GroupMember): GroupMember {
  const uncorrected = promisedTo.filter(([name]) => !wasSent(member, name));
  if (uncorrected.length === 0) return member;
  const sent = [...uncorrected, ...member.sent].slice(-maxDeliveries);
  return { ...member, sent, promisedTo: uncorrected, isPromised: true };
}

type Advice = Pick<MessageContext, "effects" | "action" | "command">;

/** Adds why a receiver with this deadline gets the alerts. After the deadline, waiting is no longer the next step. */
export function withEscalation(
  advice: Advice,
  { members = [], node }: Notification,
  deadlineSeconds: number,
): Advice {
  const firing = members.filter(({ state }) => state === "firing");
  const reasons = [...new Set(firing.flatMap(({ escalation }) => escalation ?? []))];
  const unstated = reasons.filter((line) => !advice.effects.some((effect) => effect.endsWith(line)));
  const effects = [...unstated, ...advice.effects];
  const overdue = firing.filter(({ withheldFrom }) => withheldFrom !== undefined);
  if (overdue.length === 0) return { ...advice, effects };
  const missed = `Automation has not resolved the alert within its deadline of ${durationText(deadlineSeconds)}.`;
  const next = {
    action: "Find out what automation is waiting for.",
    command: node === null ? "ringrift alerts" : `ringrift node ${shellWord(node)}`,
  };
  return { ...(overdue.length === firing.length ? next : advice), effects: [missed, ...effects] };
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

/** A node that automation is handling gets its own notification. Otherwise its page could join an acknowledged incident. */
export function isSameIncident(a: Alert, b: Alert): boolean {
  const areOfTwoNodes = a.node !== b.node && a.node !== null && b.node !== null;
  return !areOfTwoNodes || !(a.automation?.isHandling || b.automation?.isHandling) || isShareable(a.kind);
}
