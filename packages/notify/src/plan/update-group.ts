// core: pure

import type { Alert, Notification } from "@ringrift/protocol";
import { byUrgency, type GroupMember, isSharedFault } from "@ringrift/protocol/internal";
import { type Group, textOf } from "./grouping.ts";
import { isHang } from "./hang-groups.ts";
import { incidentName } from "./incident-names.ts";
import type { Inhibition } from "./inhibition.ts";
import { hasEscalated, newMember, nodesOf, rankOf, updatedMember } from "./notification-log.ts";
import { type AutomationFacts, withWithholding } from "./withholding.ts";

export const maxNames = 5;
/** For each resolution, so that a late resolved notification still reports every outcome. */
const maxExpiredMembers = 100;

/** The notification with the current state of its alerts. Its text changes only when one of them escalates, or a shared incident grows. */
export function updateGroup(
  { notification: before, alerts }: Group,
  isMuted: (alert: Alert) => boolean,
  inhibition: Inhibition,
  facts: AutomationFacts,
): Notification {
  const known = new Map(before.members?.map((member) => [member.id, member]));
  const replacesText = (alert: Alert): boolean => {
    if (alert.state !== "firing" || isMuted(alert)) return false;
    const member = known.get(alert.id);
    const isWorse = member !== undefined && hasEscalated(member, alert);
    return rankOf(alert) > rankOf(before) || (isWorse && incidentName(alert) === incidentName(before));
  };
  const [worst] = alerts.filter(replacesText).sort(byUrgency);
  const current = alerts.map(
    (alert): GroupMember => ({
      ...withWithholding(
        updatedMember(known.get(alert.id) ?? newMember(alert), alert, isMuted(alert)),
        alert,
        facts,
      ),
      inhibitedFor: inhibition.inhibitedFor(alert, alerts),
    }),
  );
  for (const { id } of alerts) known.delete(id);
  const expired = [...Map.groupBy(known.values(), ({ resolution }) => resolution).values()]
    .flatMap((members) => members.slice(0, maxExpiredMembers))
    .map((member): GroupMember => ({ ...member, state: "resolved" }));
  const members = [...current, ...expired];
  const incident = alerts.some(isHang)
    ? undefined
    : alerts.find(
        (alert) =>
          (isSharedFault(alert) || alert.kind === "nodes_out_of_service") && alert.subject === before.subject,
      );
  const nodes = nodesOf(members);
  return {
    ...before,
    ...(incident && { summary: incident.summary, evidence: incident.evidence }),
    ...(worst && { ...textOf(worst), node: worst.node }),
    ...(members.length > 0 && { nodes: nodes.length, names: nodes.toSorted().slice(0, maxNames) }),
    ...(expired.length < known.size && {
      droppedMembers: (before.droppedMembers ?? 0) + known.size - expired.length,
    }),
    members,
    since: alerts.reduce((first, alert) => Math.min(first, alert.since), before.since),
    lastedSeconds: alerts.reduce(
      (longest, alert) => Math.max(longest, alert.ageSeconds - (alert.goneSeconds ?? 0)),
      before.lastedSeconds,
    ),
  };
}
