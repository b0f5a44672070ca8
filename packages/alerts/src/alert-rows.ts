// core: pure

import { acknowledgementOf, type OperatorDecisions, readDecisions } from "@ringrift/decisions/internal";
import type { Alert, AlertRow, Notification, Silence } from "@ringrift/protocol";
import { type AlertMessage, firingSeconds, isGroupAlert } from "@ringrift/protocol/internal";
import { type LabeledNode, labelsOf } from "@ringrift/rules/internal";
import { compareAlerts } from "./alert-limit.ts";
import { delayOf } from "./alert-step.ts";
import { silenceOf } from "./silence-match.ts";

/**
 * The alerts with their acknowledgements and silences, most urgent first. Omits faults that cleared while pending.
 *
 * @param deadlineSeconds The shortest time for which a receiver waits for automation.
 * @throws RingRiftError `DECISIONS_UNREADABLE`
 */
export function alertRows(
  alerts: readonly Alert[],
  decisions: OperatorDecisions | string,
  nodes: readonly LabeledNode[],
  nowSeconds: number,
  notifications: readonly Notification[] = [],
  deadlineSeconds: number = Number.POSITIVE_INFINITY,
): readonly AlertRow[] {
  const logs = new Map(notifications.map((item) => [item.id, deliveryLog(item, nowSeconds)]));
  const { acknowledged, silences } = readDecisions(decisions);
  const silenced = silencedAlerts(alerts, silences, nodes, nowSeconds);
  let parents: ReadonlyMap<string | null, string | null> | undefined;
  const parentOf = (id: string | null): string | null | undefined => {
    parents ??= new Map(alerts.map((alert) => [alert.id, alert.explainedBy]));
    return parents.get(id);
  };
  return alerts
    .filter(isListed)
    .sort(compareAlerts)
    .map((alert) => {
      const {
        ageSeconds,
        presentSeconds,
        goneSeconds,
        told: _,
        boot,
        sources,
        isHidden,
        firedAtAge,
        observed,
        notification,
        ...rest
      } = alert;
      const messages = logs.get(notification ?? "")?.(alert);
      const acknowledgement = acknowledgementOf(alert, acknowledged, parentOf);
      const goneSince = goneSeconds === null ? null : nowSeconds - goneSeconds;
      return {
        ...rest,
        ...overdueAutomation(alert, deadlineSeconds),
        ...(alert.state === "pending" && alert.explainedBy === null
          ? { firesAt: Math.ceil(nowSeconds + Math.max(0, delayOf(alert) - presentSeconds)) }
          : {}),
        resolvedAt: alert.state === "resolved" ? goneSince : null,
        ...(alert.state === "firing" && goneSince !== null ? { quietSince: goneSince } : {}),
        acknowledged: acknowledgement?.at === observed?.lapsedAck ? null : acknowledgement,
        silenced: silenced.get(alert.id) ?? null,
        ...(messages === undefined ? {} : { told: messages }),
      };
    });
}

/** Empty unless automation continues although the node is stranded or the deadline has passed. */
function overdueAutomation(alert: Alert, deadlineSeconds: number): Pick<AlertRow, "automation"> {
  const { automation, condition, goneSeconds } = alert;
  if (!automation?.isHandling || goneSeconds !== null) return {};
  const isOverdue = condition !== undefined || firingSeconds(alert) >= deadlineSeconds;
  return isOverdue ? { automation: { ...automation, isOverdue } } : {};
}

/** Every repair has short pauses, which are not worth a pending alert. */
function isListed({ state, goneSeconds, condition }: Alert): boolean {
  return state !== "pending" || (goneSeconds === null && condition?.name !== "stranded");
}

/** Finds the deliveries of each alert in a notification. */
function deliveryLog(
  { deliveries, members, ageSeconds }: Notification,
  nowSeconds: number,
): (alert: Alert) => readonly AlertMessage[] {
  const timeOf = (age: number): number => Math.round(nowSeconds - (ageSeconds - age));
  const latest = deliveries.map(
    ({ receiver, state, at }): AlertMessage => ({
      receiver,
      at: timeOf(at),
      state: state === "sending" ? "sending" : state === "ended" ? "over" : "told",
    }),
  );
  // An old saved view has no log. A delivery that predates the alert did not include it.
  if (members === undefined) return ({ since }) => latest.filter(({ at }) => at >= since);
  const byId = new Map(members.map((member) => [member.id, member]));
  return ({ id }) => {
    const member = byId.get(id);
    return deliveries.flatMap(({ receiver, state, at }): AlertMessage[] => {
      const [, sentAt] = member?.sent.find(([name]) => name === receiver) ?? [];
      if (sentAt !== undefined)
        return [{ receiver, at: timeOf(sentAt), state: state === "ended" ? "over" : "told" }];
      const isSending = member?.isMuted === false && (state === "sending" || state === "updating");
      return isSending ? [{ receiver, at: timeOf(at), state: "sending" }] : [];
    });
  };
}

/** Silences by alert ID. A group alert is silenced if all its members are, as during rack maintenance. */
function silencedAlerts(
  alerts: readonly Alert[],
  all: readonly Silence[],
  nodes: readonly LabeledNode[],
  nowSeconds: number,
): ReadonlyMap<string, Silence> {
  const found = new Map<string, Silence>();
  if (all.length === 0) return found;
  const labels = new Map<string | null, Readonly<Record<string, string>>>(
    nodes.map((node) => [node.id, labelsOf(node)]),
  );
  for (const alert of alerts) {
    const silence = silenceOf(alert, labels.get(alert.node) ?? {}, all, nowSeconds);
    if (silence !== null) found.set(alert.id, silence);
  }
  const byParent = Map.groupBy(alerts, ({ explainedBy }) => explainedBy);
  for (const { id, kind, goneSeconds } of alerts.filter(isGroupAlert)) {
    if (found.has(id)) continue;
    const members = (byParent.get(id) ?? []).filter(
      (member) => goneSeconds !== null || member.goneSeconds === null,
    );
    // A pending member may yet recover, so it does not end the silence.
    const lasting = members.filter(({ state }) => state !== "pending");
    const explained = kind === "shared_fault" && lasting.length > 0 ? lasting : members;
    const silence = found.get(explained[0]?.id ?? "");
    if (silence !== undefined && explained.every((alert) => found.has(alert.id))) found.set(id, silence);
  }
  return found;
}

/** IDs of the alerts that an operator acknowledged or silenced. */
export function handledAlerts(rows: readonly AlertRow[]): ReadonlySet<string> {
  const handled = rows.filter(({ acknowledged, silenced }) => acknowledged !== null || silenced !== null);
  return new Set(handled.map(({ id }) => id));
}
