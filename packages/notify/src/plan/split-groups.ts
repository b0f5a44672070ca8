// core: pure
import type { Alert, Notification } from "@ringrift/protocol";
import { maxNames, nodesOf } from "./affected-nodes.ts";
import { isHang } from "./hang-groups.ts";
import { incidentName } from "./incident-names.ts";
import { textOf } from "./join-alerts.ts";

/** Added to the ID of a notification whose alert has left a group with the same ID. */
export const splitSuffix = "-split";

/**
 * IDs of the critical alerts that must leave their group, because its notification does not report them.
 *
 * @param alerts Those that are firing or have only just resolved.
 * @param isHandled Whether an alert is acknowledged or silenced.
 */
export function alertsToSplit(
  notifications: readonly Notification[],
  alerts: readonly Alert[],
  isHandled: (alert: Alert) => boolean,
): ReadonlySet<string> {
  const groups = Map.groupBy(alerts, ({ notification }) => notification);
  const byNode = Map.groupBy(alerts, ({ node }) => node);
  const leaving = notifications.flatMap((group): Alert[] => {
    const firing = (groups.get(group.id) ?? []).filter(({ state }) => state === "firing");
    if (firing.some(isHang)) return [];
    const critical = firing.filter(({ severity }) => severity === "critical");
    // A group escalates only as a whole. Warnings that stayed in it could otherwise become critical unnoticed.
    if (group.severity !== "critical") return critical.length < firing.length ? critical : [];
    // The fault that the text describes covers the node's other faults only while it lasts.
    if (byNode.get(group.node)?.some((alert) => incidentName(alert) === incidentName(group))) return [];
    return critical.filter(
      (alert) =>
        alert.node === group.node &&
        alert.goneSeconds === null &&
        alert.explainedBy === null &&
        !isHandled(alert),
    );
  });
  return new Set(leaving.map(({ id }) => id));
}

/** A group of warnings after its critical alerts have left. Its resolved notification must not name them. */
export function remainderOf(group: Notification, members: readonly Alert[]): Notification {
  const firing = members.filter(({ state }) => state === "firing");
  const [first] = firing;
  if (first === undefined || group.severity === "critical") return group;
  const { evidence: _, ...rest } = group;
  const names = [...nodesOf(firing)].sort();
  const nodes = names.length;
  return {
    ...rest,
    ...textOf(first),
    node: first.node,
    nodes,
    names: names.slice(0, maxNames),
    deliveries: group.deliveries.map((each) => ({
      ...each,
      nodes: Math.max(0, each.nodes - group.nodes + nodes),
    })),
  };
}
