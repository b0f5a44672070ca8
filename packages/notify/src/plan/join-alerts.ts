// core: pure
import { type Alert, byUrgency, causeOf, type Fault, isDrill, type Notification } from "@ringrift/protocol";
import { affectedNodes, nodesOf } from "./affected-nodes.ts";
import { knownIncidents } from "./incident-names.ts";

/** Alerts that come within this time of one another have one cause, if they are of one node or of one kind. */
const togetherSeconds = 60;
/** Most notifications at once. With more, alerts join one of the same severity. */
export const maxNotifications = 1000;
/** Warnings leave the rest to critical alerts. */
const maxWarnings = 100;

/**
 * The open notification that an alert belongs to: it came at the same time, on the same node or with the same fault, and is as severe.
 * A warning that stays would else keep a critical one open. A fault that came back never joins what people heard before: it would be
 * told to nobody. Each drill is told by itself, and no real fault hides behind one.
 *
 * @param closed IDs of the notifications that are {@link isClosed}.
 */
export function notificationFor(
  alert: Alert,
  known: readonly Notification[],
  closed: ReadonlySet<string>,
): Notification | undefined {
  if (isDrill(alert) && known.length < maxNotifications) return undefined;
  const open = known.filter((item) => !item.isOver && !isDrill(item));
  const alike = open.filter(({ severity }) => severity === alert.severity);
  const recent = alike.filter(
    ({ id, node, ageSeconds, grownAt }) =>
      !closed.has(id) &&
      node !== null &&
      ageSeconds - grownAt <= togetherSeconds &&
      (alert.returns === 0 || ageSeconds <= alert.ageSeconds),
  );
  const related =
    alert.node === null
      ? undefined
      : (recent.find(({ node }) => node === alert.node) ?? recent.find((item) => isAlike(item, alert)));
  const isFull =
    known.length >= maxNotifications || (alert.severity === "warning" && alike.length >= maxWarnings);
  if (related !== undefined || !isFull) return related;
  // At the limit, prefer a notification that sends an update for this alert: for a new node, or a higher severity.
  const lacksNode = ({ names }: Notification): boolean => alert.node !== null && !names.includes(alert.node);
  return alike.findLast(lacksNode) ?? open.findLast(({ severity }) => severity === "warning") ?? open.at(-1);
}

/**
 * A group takes no new alerts once one of its own has resolved or is escalating, or is acknowledged or silenced. A newcomer would hide behind
 * an alert that the operator considers done.
 */
export function isClosed(
  { nodes, severity }: Notification,
  members: readonly Alert[],
  isExcluded: (alert: Alert) => boolean,
): boolean {
  return (
    nodesOf(members).size < nodes ||
    (severity === "warning" && members.some((alert) => alert.severity === "critical")) ||
    members.some((alert) => alert.state !== "firing" || isExcluded(alert))
  );
}

/** Of GPUs the text tells causes apart. Of other parts it names the part, and a switch hits many. */
function isAlike(a: Fault, b: Fault): boolean {
  return a.kind === b.kind && (!a.subject.startsWith("gpu:") || causeOf(a) === causeOf(b));
}

export function openNotification(alert: Alert): Notification {
  return {
    ...textOf(alert),
    id: alert.id,
    node: alert.node,
    since: alert.since,
    ageSeconds: 0,
    grownAt: 0,
    nodes: alert.node === null ? 0 : 1,
    names: alert.node === null ? [] : [alert.node],
    lastedSeconds: 0,
    isOver: false,
    deliveries: [],
  };
}

/** The notification as its alerts are now. Its text stays what people were told, unless something worse has come. */
export function renewed(
  before: Notification,
  alerts: readonly Alert[],
  hasGrown: boolean,
  added: ReadonlySet<string>,
): Notification {
  const open = alerts.filter(({ state }) => state === "firing");
  const worst = open.toSorted(byUrgency)[0];
  const isWorse = worst !== undefined && byUrgency({ ...before, ageSeconds: worst.ageSeconds }, worst) > 0;
  const { node, since, grownAt, ageSeconds } = before;
  const incidents = knownIncidents(before, alerts);
  return {
    ...before,
    ...(incidents === undefined ? {} : { incidents }),
    ...(isWorse ? { ...textOf(worst), node: worst.node } : { node }),
    since: alerts.reduce((first, alert) => Math.min(first, alert.since), since),
    grownAt: hasGrown ? ageSeconds : grownAt,
    ...affectedNodes(before, alerts, isWorse ? worst.severity : before.severity, added),
    lastedSeconds: alerts.reduce(
      (longest, alert) => Math.max(longest, alert.ageSeconds - (alert.goneSeconds ?? 0)),
      before.lastedSeconds,
    ),
  };
}

export function textOf({ kind, subject, severity, summary, action, evidence }: Fault): Fault {
  return { kind, subject, severity, summary, action, ...(evidence === undefined ? {} : { evidence }) };
}
