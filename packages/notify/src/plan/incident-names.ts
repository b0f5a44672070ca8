// core: pure
import type { Alert, Notification } from "@ringrift/protocol";

/** Node, kind and subject of an alert: the same each time the fault comes, and with every server. */
export function incidentName({
  node,
  kind,
  subject,
}: Pick<Notification, "node" | "kind" | "subject">): string {
  return `${node ?? "cluster"} ${kind} ${subject}`;
}

/**
 * The notification with the name under which services such as PagerDuty keep its incident. Its text may become that of another
 * alert later, and a message with another name would open a second incident and leave the first one open.
 *
 * @param all the notifications that there are: an alert that came back while others of its notification go on has a new one
 */
export function withIncident(notification: Notification, all: readonly Notification[]): Notification {
  if (notification.incidents !== undefined) return notification;
  const name = incidentName(notification);
  const isTaken = all.some((other) => other.id !== notification.id && (other.incidents ?? []).includes(name));
  return { ...notification, incidents: [isTaken ? `${name} ${notification.id}` : name] };
}

/** An update does not page for an incident that was acknowledged in PagerDuty, so a new one replaces it, at most once. */
export function withReplacedIncident(notification: Notification): Notification {
  const { id, incidents } = notification;
  if (incidents?.length !== 1) return notification;
  return { ...notification, incidents: [`${incidentName(notification)} ${id}`, ...incidents] };
}

/**
 * Names of the incidents of a notification about which people were told; undefined while they were not. Older versions do not
 * write them down. They open one for the first alert, and another one when a more severe alert gives the text.
 */
export function knownIncidents(
  before: Notification,
  alerts: readonly Alert[],
): readonly string[] | undefined {
  if (before.incidents !== undefined || before.deliveries.length === 0) return before.incidents;
  const first = alerts.find(({ id }) => id === before.id);
  return [...new Set([before, ...(first === undefined ? [] : [first])].map(incidentName))];
}

/** After two leaders' states were merged, a resolved notification may have the name of an open incident. It must not close it. */
export function withoutSharedIncidents(all: readonly Notification[]): readonly Notification[] {
  const open = new Set(all.flatMap(({ isOver, incidents = [] }) => (isOver ? [] : incidents)));
  return all.map((item) =>
    item.isOver && item.incidents?.some((name) => open.has(name))
      ? { ...item, incidents: item.incidents.map((name) => (open.has(name) ? `${name} ${item.id}` : name)) }
      : item,
  );
}
