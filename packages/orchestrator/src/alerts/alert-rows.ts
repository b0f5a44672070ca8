// core: pure
import type { Alert, AlertMessage, AlertRow, Notification, Silence } from "@ringrift/protocol";
import { type OperatorDecisions, readDecisions } from "../decisions/value.ts";
import { compareAlerts } from "./alert-limit.ts";
import { delayOf } from "./alert-step.ts";
import { type LabelledNode, labelsOf } from "./node-labels.ts";
import { silenceOf } from "./silence-match.ts";

/**
 * The alerts with the decisions of operators, the worst first. A short fault that is over is no
 * alert.
 *
 * @throws RingRiftError `DECISIONS_UNREADABLE`
 */
export function alertRows(
  alerts: readonly Alert[],
  decisions: OperatorDecisions | string,
  nodes: readonly LabelledNode[],
  nowSeconds: number,
  notifications: readonly Notification[] = [],
): readonly AlertRow[] {
  const messagesById = new Map(notifications.map((item) => [item.id, messagesOf(item, nowSeconds)]));
  const { acknowledged, silences } = readDecisions(decisions);
  const silenced = silencedAlerts(alerts, silences, nodes, nowSeconds);
  return alerts
    .filter(({ state, goneSeconds }) => state !== "pending" || goneSeconds === null)
    .sort(compareAlerts)
    .map((alert) => {
      const { ageSeconds, presentSeconds, goneSeconds, told: _, notification, ...rest } = alert;
      // An earlier message was about the alerts that it joined.
      const messages = messagesById.get(notification ?? "")?.filter(({ at }) => at >= alert.since);
      const goneSince = goneSeconds === null ? null : nowSeconds - goneSeconds;
      return {
        ...rest,
        ...(alert.state === "pending" && alert.explainedBy === null
          ? { firesAt: Math.ceil(nowSeconds + Math.max(0, delayOf(alert) - presentSeconds)) }
          : {}),
        resolvedAt: alert.state === "resolved" ? goneSince : null,
        ...(alert.state === "firing" && goneSince !== null ? { quietSince: goneSince } : {}),
        acknowledged: acknowledged.get(alert.id) ?? null,
        silenced: silenced.get(alert.id) ?? null,
        ...(messages === undefined ? {} : { told: messages }),
      };
    });
}

function messagesOf({ deliveries, ageSeconds }: Notification, nowSeconds: number): readonly AlertMessage[] {
  return deliveries.map(({ receiver, state, at }) => ({
    receiver,
    at: Math.round(nowSeconds - (ageSeconds - at)),
    state: state === "sending" ? "sending" : state === "ended" ? "over" : "told",
  }));
}

/**
 * The silence of each alert by its id. An alert of many nodes is silenced when all these nodes are,
 * as for work on a rack.
 */
function silencedAlerts(
  alerts: readonly Alert[],
  all: readonly Silence[],
  nodes: readonly LabelledNode[],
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
  for (const { id, kind } of alerts) {
    if (kind !== "nodes_down_together" || found.has(id)) continue;
    const explained = alerts.filter(
      ({ explainedBy, goneSeconds }) => explainedBy === id && goneSeconds === null,
    );
    const silence = found.get(explained[0]?.id ?? "");
    if (silence !== undefined && explained.every((alert) => found.has(alert.id))) found.set(id, silence);
  }
  return found;
}
