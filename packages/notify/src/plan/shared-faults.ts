// core: pure
import type { Alert, Fault } from "@ringrift/protocol";
import { isSharedFault, memberKindOf } from "@ringrift/protocol/internal";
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

/** A shared incident blocks the jobs that any of its members blocks. */
export function throughMembers(sharesCause: SharesCause, alerts: readonly Alert[]): SharesCause {
  let byParent: ReadonlyMap<string | null, readonly Alert[]> | undefined;
  return (hang, other) => {
    if (!isSharedFault(other)) return sharesCause(hang, other);
    byParent ??= Map.groupBy(alerts, ({ explainedBy }) => explainedBy);
    return byParent.get(other.id)?.some((member) => sharesCause(hang, member)) ?? false;
  };
}
