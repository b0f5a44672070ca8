import type { KnownNode } from "@ringrift/cluster-monitor";
import { type LeaderView, packView, unpackView } from "@ringrift/protocol";
import type { DatedView } from "./dated-view.ts";
import type { SavedOverview } from "./saved-overview-schema.ts";

export function savedOverview(nodes: readonly KnownNode[], decided: DatedView | null): SavedOverview {
  return {
    version: 1,
    nodes,
    decided:
      decided === null
        ? null
        : { view: packView(decided.view), whole: lasting(decided.view), at: decided.at },
  };
}

/** After a restart, only a new query can say where the scheduler starts jobs. */
function lasting(view: LeaderView): LeaderView {
  if (view.recovery === undefined) return view;
  const { schedulable: _, policies: __, remedies: ___, requeue: ____, ...recovery } = view.recovery;
  return { ...view, recovery };
}

/** What an earlier run decided; null for none. */
export function decidedBefore({ decided }: SavedOverview): DatedView | null {
  return decided === null ? null : { view: decided.whole ?? unpackView(decided.view), at: decided.at };
}

/**
 * What must outlive a crash at any moment, as one text to compare: a pause, the nodes that do not
 * answer, the alerts, their deliveries and repairs. Otherwise a server that starts again would call a node
 * offline that is back, give an alert another id, or repeat a notification.
 */
export function urgentPart(decided: DatedView | null): string {
  if (decided === null) return "";
  const { gate, nodes, alerts, notifications, recovery, owners } = decided.view;
  const offline = nodes.filter(({ state }) => state === "offline");
  return [
    gate.state,
    ...offline.map(({ id }) => id),
    ...alerts.map(({ id, state }) => id + state),
    ...notifications.map(({ id, deliveries }) => id + JSON.stringify(deliveries)),
    ...(recovery?.repairs ?? []).map(({ alert, state, rebootAt }) => `${alert}${state}${rebootAt}`),
    ...(owners
      ? [
          owners.since,
          owners.deliveredAt,
          ...owners.queues.flatMap(({ outgoing }) => outgoing?.wasAttempted ?? []),
        ]
      : []),
  ].join(" ");
}
