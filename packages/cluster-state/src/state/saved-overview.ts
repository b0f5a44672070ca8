import type { LeaderView, RecoveryMemory } from "@ringrift/protocol";
import { emptyPackedView, unpackView } from "@ringrift/protocol/internal";
import type { DatedView } from "./dated-view.ts";
import type { SavedOverview } from "./saved-overview-schema.ts";

/** Without what is true only while a leader renews it. */
export function withoutObservations(recovery: RecoveryMemory): RecoveryMemory {
  const { schedulable, readings, steps, restarts, isCurrent, ...rest } = recovery;
  return rest;
}

/** The inverse of {@link savedView}. */
export function viewToSave({ view, at }: DatedView): SavedOverview["decided"] {
  return { view: emptyPackedView(view), whole: persistable(view), at };
}

function persistable(view: LeaderView): LeaderView {
  if (view.recovery === undefined) return view;
  const { policies, limits, remedies, requeue, suspension, ...recovery } = withoutObservations(view.recovery);
  return { ...view, recovery };
}

/** The view saved by the previous run; null if there is none. */
export function savedView({ decided }: SavedOverview): DatedView | null {
  return decided === null ? null : { view: decided.whole ?? unpackView(decided.view), at: decided.at };
}

/**
 * A fingerprint of the state that must survive a crash at any moment: a pause, offline nodes, alerts, their
 * deliveries and repairs. Without it, a restarted server would report a recovered node as offline, change an
 * alert's ID or repeat a notification.
 */
export function urgentPart(decided: DatedView | null): string {
  if (decided === null) return "";
  const { gate, nodes, alerts, notifications, recovery, owners } = decided.view;
  const offline = nodes.filter(({ state }) => state === "offline");
  return [
    gate.state,
    ...offline.map(({ id }) => id),
    ...alerts.map(
      ({ id, state, observed }) => id + state + (observed?.state ?? "") + (observed?.escalations ?? ""),
    ),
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
