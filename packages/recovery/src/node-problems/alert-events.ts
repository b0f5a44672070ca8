// core: pure

import type { Alert } from "@ringrift/protocol";
import { isDrill } from "@ringrift/protocol/internal";
import type { NodeEvent } from "@ringrift/scheduler/internal";
import { reasonOf } from "./verdict.ts";

export type EventAlert = Pick<Alert, "id" | "node" | "kind" | "state" | "severity" | "summary" | "since">;

/** Its name is derived from the alert ID, so that the API server rejects a duplicate from another leader. */
export interface AlertEvent extends NodeEvent {
  readonly alertId: string;
}

/** The API server's default `--event-ttl`. */
const eventTtlSeconds = 3600;

/** IDs of the alerts that a new leader skips: their Events may have expired, and would be created again. */
export function expiredAlerts(alerts: readonly EventAlert[], now: number): readonly string[] {
  return alerts
    .filter(({ state, since }) => state !== "pending" && now - since >= eventTtlSeconds)
    .map(({ id }) => id);
}

/**
 * An Event for each alert that has fired on a Kubernetes Node.
 *
 * @param matches Node IDs by Kubernetes name.
 */
export function alertEvents(
  alerts: readonly EventAlert[],
  matches: ReadonlyMap<string, string>,
): readonly AlertEvent[] {
  const names = new Map<string | null, string>([...matches].map(([name, id]) => [id, name]));
  return alerts.flatMap(({ id, node, kind, state, severity, summary }): AlertEvent | [] => {
    const nodeName = names.get(node);
    if (nodeName === undefined || state === "pending") return [];
    const isResolved = state === "resolved";
    return {
      name: `ringrift-${id}`,
      alertId: id,
      nodeName,
      type: isResolved || isDrill({ kind }) ? "Normal" : "Warning",
      reason: reasonOf(kind),
      message: `${summary} (${isResolved ? "resolved" : severity} alert ${id})`,
    };
  });
}
