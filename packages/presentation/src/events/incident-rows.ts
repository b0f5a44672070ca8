// core: pure
import type { AlertRow, ListedEvent } from "@ringrift/protocol";
import { isGroupAlert, naturalOrder } from "@ringrift/protocol/internal";
import { joinEvents } from "./join-events.ts";

/** A row of an event list. `members` are the events of single nodes that it stands for. */
export interface EventRow extends ListedEvent {
  readonly members?: readonly ListedEvent[];
}

/** The events of a rack that fails or is drained, which do not name an incident. */
const perNodeNames: readonly string[] = ["NODE_DOWN", "UNEXPECTED_REBOOT", "NODE_DRAINED", "NODE_UNDRAINED"];
const togetherSeconds = 60;
const minNodes = 3;

/** Omits the resolved members of the listed incidents. Another fault of the same node is no member, and stays. */
export function withoutMembers(alerts: readonly AlertRow[]): readonly AlertRow[] {
  const incidents = new Set<string | null>(alerts.filter(isGroupAlert).map(({ id }) => id));
  return alerts.filter(({ state, explainedBy }) => state !== "resolved" || !incidents.has(explainedBy));
}

/** The alerts of single nodes that an incident stands for, by node name. Empty for any other alert. */
export function membersOf(
  incident: Pick<AlertRow, "id" | "kind">,
  alerts: readonly AlertRow[],
): readonly AlertRow[] {
  if (!isGroupAlert(incident)) return [];
  return alerts
    .filter(({ explainedBy }) => explainedBy === incident.id)
    .sort((a, b) => naturalOrder(a.node ?? "", b.node ?? ""));
}

/** Groups events, oldest first. An incident has one row when it fires and one when it resolves, each with its members. */
export function eventRows(events: readonly ListedEvent[]): readonly EventRow[] {
  const incidents = new Set(events.filter(isIncident).map(({ data }) => data.alertId));
  const resolved = events.filter(
    ({ name, data }) => name === "ALERT_RESOLVED" && incidents.has(data.explainedBy),
  );
  const byIncident = Map.groupBy(resolved, ({ data }) => data.explainedBy);
  // A member that fired before the incident opened names it only when it resolves.
  const memberIds = new Set(resolved.map(({ data }) => data.alertId));
  const rows = events
    .filter(({ name, data }) => !(memberIds.has(data.alertId) && name === "ALERT_FIRING"))
    .filter(({ name, data }) => !(name === "ALERT_RESOLVED" && incidents.has(data.explainedBy)))
    .map((event) =>
      isIncident(event) ? { ...event, members: byIncident.get(event.data.alertId) ?? [] } : event,
    );
  return joinEvents(joinNodes(rows));
}

function isIncident({ name, data }: ListedEvent): boolean {
  return (name === "ALERT_FIRING" || name === "ALERT_RESOLVED") && isGroupAlert({ kind: String(data.kind) });
}

/** Joins the identical events of several nodes, in the place of the last. */
function joinNodes(rows: readonly EventRow[]): readonly EventRow[] {
  const latest = new Map<string, EventRow[]>();
  const runOf = new Map<EventRow, readonly EventRow[]>();
  for (const row of rows.filter(({ name }) => perNodeNames.includes(name))) {
    const key = `${row.name} ${row.data.reason}`;
    const open = latest.get(key) ?? [];
    const fits = ({ time, data }: EventRow): boolean =>
      row.time - time < togetherSeconds && data.nodeId !== row.data.nodeId;
    const run = open.every(fits) ? open : [];
    run.push(row);
    latest.set(key, run);
    runOf.set(row, run);
  }
  return rows.flatMap((row) => {
    const members = runOf.get(row) ?? [];
    if (members.length < minNodes) return row;
    if (row !== members.at(-1)) return [];
    return { ...row, data: { ...row.data, nodeId: `${members.length} nodes` }, members };
  });
}
