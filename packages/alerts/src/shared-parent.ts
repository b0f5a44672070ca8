// core: pure
import type { Alert, OpenFault } from "@ringrift/protocol";
import { plainRecovery, type Resolution } from "@ringrift/protocol/internal";
import { delayOf } from "./alert-step.ts";
import { removed } from "./resolution.ts";
import { sharedFaultText } from "./shared-fault-text.ts";
import type { SharedIncident } from "./shared-incidents.ts";

/** The fault of an incident's parent alert. It is as severe as its worst firing member. */
export function parentFault({ subject, domain, total, members }: SharedIncident): OpenFault {
  const firing = members.filter(({ state }) => state === "firing");
  const isCritical = (firing.length > 0 ? firing : members).some(({ severity }) => severity === "critical");
  const nodes = [...new Set(members.map(({ node }) => node ?? ""))];
  return {
    kind: "shared_fault",
    subject,
    severity: isCritical ? "critical" : "warning",
    ...sharedFaultText(members[0] as Alert, nodes, domain, total),
    ageSeconds: members.reduce((longest, { ageSeconds }) => Math.max(longest, ageSeconds), 0),
    alertAfterSeconds: 0,
  };
}

/**
 * A new parent fires in place of its next member, so it delays no notification. It stays pending during a brief
 * fault, even beside a few members that fired earlier.
 */
export function withMemberDelay(parent: Alert, { members }: SharedIncident): Alert {
  const pending = members.filter(({ state }) => state === "pending");
  const isDue = members.some(({ state, told }) => state === "firing" && !told);
  if (isDue || pending.length < members.length / 2) return parent;
  const remaining = (alert: Alert): number => delayOf(alert) - alert.presentSeconds;
  const next = pending.reduce((a, b) => (remaining(b) < remaining(a) ? b : a));
  return {
    ...parent,
    state: "pending",
    alertAfterSeconds: delayOf(next),
    presentSeconds: next.presentSeconds,
  };
}

/**
 * An incident has recovered only if all of its members have.
 *
 * @param handled The IDs of the alerts that are acknowledged or silenced once they have left the incident.
 */
export function parentResolution(
  parent: Alert,
  before: readonly Alert[],
  alerts: readonly Alert[],
  handled: () => ReadonlySet<string> | undefined,
): Resolution {
  const ids = new Set(before.filter(({ explainedBy }) => explainedBy === parent.id).map(({ id }) => id));
  const members = alerts.filter(({ id }) => ids.has(id));
  const remaining = members.filter(({ goneSeconds }) => goneSeconds === null);
  if (remaining.length > 0) return removed(remainingText(remaining, handled()));
  const doubt = members.find(({ resolution }) => resolution === "removed");
  return doubt === undefined ? plainRecovery : removed(`The fault may remain on ${doubt.node}.`);
}

function remainingText(remaining: readonly Alert[], handled: ReadonlySet<string> | undefined): string {
  const nodesOf = (alerts: readonly Alert[]): string => {
    const nodes = new Set(alerts.map(({ node }) => node));
    return nodes.size === 1 ? `${[...nodes][0]}` : `${nodes.size} nodes`;
  };
  const muted = remaining.filter(({ id }) => handled?.has(id));
  const fault = `The fault remains on ${nodesOf(remaining)}`;
  if (muted.length === remaining.length) return `${fault}, where it is acknowledged or silenced.`;
  const exception = muted.length === 0 ? "" : ` It is acknowledged or silenced on ${nodesOf(muted)}.`;
  return `${fault}, and is now reported separately.${exception}`;
}
