// core: pure
import type { Alert, EventOccurrence } from "@ringrift/protocol";
import { faultSeverities } from "@ringrift/protocol/internal";
import { alertEvent } from "./alert-events.ts";
import { removed } from "./resolution.ts";

/** Includes pending and resolved alerts. */
export const maxAlerts = 10_000;

const urgencyOfState = { firing: 2, pending: 1, resolved: 0 } as const;

/** The most urgent first. */
export function compareAlerts(a: Alert, b: Alert): number {
  return (
    urgencyOfState[b.state] - urgencyOfState[a.state] ||
    Number(a.explainedBy !== null) - Number(b.explainedBy !== null) ||
    faultSeverities.indexOf(b.severity) - faultSeverities.indexOf(a.severity) ||
    Number(b.told) - Number(a.told) ||
    b.ageSeconds - a.ageSeconds
  );
}

/**
 * Drops the least urgent alerts above the limit. Announced ones resolve with a reason, and the others emit no
 * event.
 */
export function limitAlerts(
  alerts: readonly Alert[],
  events: readonly EventOccurrence[],
): {
  readonly alerts: readonly Alert[];
  readonly events: readonly EventOccurrence[];
  readonly dropped: number;
} {
  if (alerts.length <= maxAlerts) return { alerts, events, dropped: 0 };
  const sorted = [...alerts].sort(compareAlerts);
  const dropped = new Map(sorted.slice(maxAlerts).map((alert) => [alert.id, alert]));
  const remaining = events.filter((event) => {
    const isDropped = event.name === "ALERT_FIRING" && dropped.has(event.data.alertId);
    if (isDropped) dropped.delete(event.data.alertId);
    return !isDropped;
  });
  const reason = `Dropped in favor of more urgent alerts: the limit is ${maxAlerts}.`;
  const announced = [...dropped.values()].filter(({ told }) => told);
  return {
    alerts: sorted.slice(0, maxAlerts),
    events: [
      ...remaining,
      ...announced.map((alert) => alertEvent("ALERT_RESOLVED", { ...alert, ...removed(reason) })),
    ],
    dropped: alerts.length - maxAlerts,
  };
}
