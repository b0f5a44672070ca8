// core: pure
import type { Alert, Fault } from "@ringrift/protocol";
import {
  clip,
  type GroupMember,
  isSharedFault,
  maxMemberTextLength,
  memberKindOf,
} from "@ringrift/protocol/internal";
import type { SharesCause } from "./hang-groups.ts";

/** Further incidents of one fault kind share a notification, because the failure is spreading. */
const maxSeparate = 2;

/** Which of the recent groups a shared incident joins. */
export function groupOfIncident<Group extends { readonly notification: Fault }>(
  incident: Alert,
  recent: readonly Group[],
): Group | undefined {
  const others = recent.filter(({ notification }) => isSharedFault(notification));
  const alike = others.filter(
    ({ notification }) => memberKindOf(notification.subject) === memberKindOf(incident.subject),
  );
  return (
    others.find(({ notification }) => domainOf(notification) === domainOf(incident)) ?? alike[maxSeparate - 1]
  );
}

function domainOf({ subject }: Fault): string {
  return subject.slice(subject.indexOf("@"));
}

/** When an incident ends in the group of its first members, those that stay faulty are notified again. */
export function withRemainingUnsent(
  members: readonly GroupMember[],
  alerts: readonly Alert[],
): readonly GroupMember[] {
  const ended = alerts.filter(
    (alert) =>
      isSharedFault(alert) &&
      alert.state === "resolved" &&
      members.some(({ id, state }) => id === alert.id && state === "firing"),
  );
  if (ended.length === 0) return members;
  const kinds = new Set(ended.map(({ subject }) => memberKindOf(subject)));
  const remaining = alerts.filter(({ kind, goneSeconds }) => kinds.has(kind) && goneSeconds === null);
  const summaries = new Map(
    remaining.map(({ id, summary }) => [id, `after the shared incident, ${summary}`]),
  );
  return members.map((member) => {
    const summary = summaries.get(member.id);
    return summary === undefined
      ? member
      : { ...member, summary: clip(summary, maxMemberTextLength), sent: [] };
  });
}

/** A shared incident blocks the jobs that any of its members blocks. */
export function throughMembers(sharesCause: SharesCause, alerts: readonly Alert[]): SharesCause {
  let byParent: ReadonlyMap<string | null, readonly Alert[]> | undefined;
  return (hang, other) => {
    if (!isSharedFault(other)) return sharesCause(hang, other);
    byParent ??= Map.groupBy(alerts, ({ explainedBy }) => explainedBy);
    return byParent.get(other.id)?.some((member) => sharesCause(hang, member)) ?? false;
  };
}
