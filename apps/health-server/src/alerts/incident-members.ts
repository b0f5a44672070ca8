// core: pure
import type { AlertRow } from "@ringrift/protocol";
import { isGroupAlert } from "@ringrift/protocol/internal";

export interface AlertSelection {
  /** The alerts that are meant in their own right. */
  readonly alerts: readonly string[];
  /** The alerts that are meant as members of an incident, by the incident's ID. */
  readonly members: Readonly<Record<string, readonly string[]>>;
}

/**
 * Interprets the alerts of a request. Clients expand labels and node patterns to alert IDs, so members of an incident on
 * several nodes stand for that incident, as do those listed with it. A selection of all its members includes it.
 *
 * @param isDone Whether a member already has the requested state.
 */
export function selectAlerts(
  ids: readonly string[],
  open: readonly AlertRow[],
  isDone: (member: AlertRow) => boolean,
): AlertSelection {
  const requested = new Set(ids);
  const alerts = new Set(ids);
  const members: Record<string, readonly string[]> = {};
  const byParent = Map.groupBy(open, ({ explainedBy }) => explainedBy);
  for (const incident of open.filter(({ node }) => node === null)) {
    const all = byParent.get(incident.id)?.filter(({ node }) => node !== null) ?? [];
    const selected = all.filter(({ id }) => requested.has(id));
    const minNodes = requested.has(incident.id) ? 1 : 2;
    if (new Set(selected.map(({ node }) => node)).size < minNodes) continue;
    // A node's outage can in turn hide the alerts of its components.
    const covered = selected.flatMap((member) => [member, ...(byParent.get(member.id) ?? [])]);
    members[incident.id] = covered.map(({ id }) => id).filter((id) => alerts.delete(id));
    if (isGroupAlert(incident) && all.every((member) => requested.has(member.id) || isDone(member)))
      alerts.add(incident.id);
  }
  // A notification that a failed repair has continued still shows the ID of its first alert.
  for (const { id, kind, state } of open)
    if (
      kind === "repair_failed" &&
      state === "firing" &&
      byParent.get(id)?.some((own) => requested.has(own.id))
    )
      alerts.add(id);
  return { alerts: [...alerts], members };
}

export function selectedIds({ alerts, members }: AlertSelection): readonly string[] {
  return [...alerts, ...Object.values(members).flat()];
}
