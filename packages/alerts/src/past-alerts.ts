// core: pure
import type { AlertRow, RecordedEvent } from "@ringrift/protocol";
import { decodeResolution, isJobEnd, readOccurrence } from "@ringrift/protocol/internal";
import { reopenSeconds } from "./alert-step.ts";

/**
 * Rebuilds resolved alerts from their events, latest first. An alert that fired again is listed once.
 *
 * @param events Only `ALERT_RESOLVED` and `ALERT_ACKNOWLEDGED` are used.
 */
export function pastAlerts(events: readonly RecordedEvent[]): readonly AlertRow[] {
  const rows = new Map<string, AlertRow>();
  const acknowledged = new Map<string, AlertRow["acknowledged"]>();
  for (const { name, data, time } of [...events].sort((a, b) => b.time - a.time)) {
    const event = readOccurrence(name, data);
    if (event?.name === "ALERT_ACKNOWLEDGED" && !acknowledged.has(event.data.alertId)) {
      const { alertId, by, reason } = event.data;
      acknowledged.set(alertId, { by, reason, at: time });
    }
    if (event?.name !== "ALERT_RESOLVED" || rows.has(event.data.alertId)) continue;
    const { alertId: id, nodeId = null, durationSeconds, explainedBy = null, reason, ...fault } = event.data;
    const { isImmediate, ...resolution } = decodeResolution(reason);
    // A flapping fault had been absent for this long when its alert resolved.
    const quietSeconds =
      fault.returns > 0 && !isImmediate && !isJobEnd(resolution.resolution) ? reopenSeconds : 0;
    const resolvedAt = time - quietSeconds;
    rows.set(id, {
      ...fault,
      ...(isImmediate ? { evidence: reason } : {}),
      ...resolution,
      id,
      node: nodeId,
      state: "resolved",
      since: resolvedAt - durationSeconds,
      resolvedAt,
      explainedBy,
      acknowledged: null,
      silenced: null,
    });
  }
  return [...rows.values()].map((row) => ({ ...row, acknowledged: acknowledged.get(row.id) ?? null }));
}
