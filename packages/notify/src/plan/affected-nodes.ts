// core: pure
import type { Alert, FaultSeverity, Notification } from "@ringrift/protocol";
import { isHang } from "./hang-groups.ts";

export const maxNames = 5;

export function nodesOf(alerts: readonly Alert[]): ReadonlySet<string> {
  return new Set(alerts.flatMap(({ node }) => node ?? []));
}

/**
 * The nodes that have reached a notification's severity. Receivers get an update when the count rises, so a recovered node
 * stays counted: otherwise a newly failed one would take its place unnoticed.
 *
 * @param added IDs of the alerts that joined a notification in this step.
 */
export function affectedNodes(
  before: Notification,
  members: readonly Alert[],
  severity: FaultSeverity,
  added: ReadonlySet<string>,
): Pick<Notification, "nodes" | "names"> {
  // A warning on a node can be the cause of a critical hang.
  const counted = members.some(isHang) ? members : members.filter((alert) => alert.severity === severity);
  const firing = [...nodesOf(counted.filter(({ state }) => state === "firing"))];
  if (severity !== before.severity) return { nodes: firing.length, names: firing.sort().slice(0, maxNames) };
  const unnamed = before.nodes > before.names.length ? counted.filter(({ id }) => !added.has(id)) : [];
  const known = new Set([...before.names, ...nodesOf(unnamed)]);
  const joined = firing.filter((node) => !known.has(node)).sort();
  return {
    nodes: Math.max(before.nodes + joined.length, firing.length),
    // An update names the most recent nodes.
    names:
      before.deliveries.length === 0
        ? [...before.names, ...joined].sort().slice(0, maxNames)
        : [...before.names, ...joined].slice(-maxNames),
  };
}
