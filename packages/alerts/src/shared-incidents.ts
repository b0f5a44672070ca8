// core: pure
// Membership is stored only in `explainedBy`, and the domain in the parent's subject, so any leader can continue.
import type { Alert } from "@ringrift/protocol";
import { isShareable, isSharedFault, sharedWindowSeconds } from "@ringrift/protocol/internal";
import {
  countNodes,
  type FailureDomains,
  isDomainWide,
  labelOfDomain,
  type NodeFailure,
} from "./failure-domains.ts";
import { portOf } from "./shared-fault-text.ts";

/** Nodes notice a change at their own next checks, so the last ones get this long to follow. */
const followSeconds = 120;

/** One fault on much of a failure domain. */
export interface SharedIncident {
  readonly subject: string;
  readonly domain: string;
  /** The number of nodes in the domain. */
  readonly total: number;
  /** The alerts whose fault is present. */
  readonly members: readonly Alert[];
  /** Members have just recovered, and the others may follow. */
  readonly isRecovering?: boolean;
}

interface Member extends NodeFailure {
  readonly alert: Alert;
  readonly symptom: string;
}

/**
 * A firing incident keeps its members. A pending one is regrouped in each step, as its extent becomes known.
 *
 * @param alerts The alerts of the nodes after this step.
 */
export function findSharedIncidents(
  before: readonly Alert[],
  alerts: readonly Alert[],
  domains: FailureDomains,
  isHandled: (alert: Alert) => boolean,
): readonly SharedIncident[] {
  const parents = before.filter((alert) => isSharedFault(alert) && alert.state === "firing");
  const parentOf = parentIds(before, parents);
  const shareable = alerts.filter(({ kind, isHidden }) => isShareable(kind) && !isHidden).map(toMember);
  const byParent = Map.groupBy(shareable, ({ alert }) => parentOf.get(alert.id));
  const free = new Set(byParent.get(undefined)?.filter(isFree));
  const incidents: SharedIncident[] = [];
  for (const parent of parents) {
    const known = byParent.get(parent.id) ?? [];
    const { members, ...extent } = continued(parent, known, [...free], domains);
    // The acknowledgement of a warning must not hide a critical fault, so that starts a new incident.
    if (members.length === 0 || (hasEscalated(parent, members) && isHandled(parent))) {
      for (const member of known.filter(isFree)) free.add(member);
      continue;
    }
    for (const member of members) free.delete(member);
    incidents.push({ ...extent, subject: parent.subject, members: members.map(({ alert }) => alert) });
  }
  const open = [...incidents, ...parents.filter(({ goneSeconds }) => goneSeconds === null)];
  return [...incidents, ...newIncidents([...free], domains, new Set(open.map(({ subject }) => subject)))];
}

function parentIds(alerts: readonly Alert[], parents: readonly Alert[]): ReadonlyMap<string, string | null> {
  const ids = new Set<string | null>(parents.map(({ id }) => id));
  const members = alerts.filter(({ explainedBy }) => ids.has(explainedBy));
  return new Map(members.map(({ id, explainedBy }) => [id, explainedBy]));
}

/** A node's adapters connect to different switches, so the port is part of the symptom. */
function toMember(alert: Alert): Member {
  const port = portOf(alert)?.replaceAll("@", "_").slice(0, 100);
  return {
    alert,
    node: alert.node ?? "",
    ageSeconds: alert.returns === 0 ? alert.ageSeconds : alert.presentSeconds,
    symptom: port === undefined ? alert.kind : `${alert.kind}:${port}`,
  };
}

function isFree({ alert }: Member): boolean {
  return alert.goneSeconds === null && alert.explainedBy === null;
}

function hasEscalated(parent: Alert, members: readonly Member[]): boolean {
  return (
    parent.severity !== "critical" &&
    members.some(({ alert }) => alert.state === "firing" && alert.severity === "critical")
  );
}

/** Adds late nodes to an incident. The result has no members if the incident has resolved. */
function continued(
  parent: Alert,
  known: readonly Member[],
  free: readonly Member[],
  domains: FailureDomains,
): Pick<SharedIncident, "domain" | "total" | "isRecovering"> & { readonly members: readonly Member[] } {
  const original = parent.subject.slice(parent.subject.indexOf("@") + 1).replace(/ #\d+$/, "");
  const label = labelOfDomain(original);
  const byDomain = Map.groupBy(known, ({ node }) => domains.of(node, label));
  // The ID of an NVLink domain can change when its fabric manager restarts.
  const domain = [...byDomain].find(([, own]) => own.length > known.length / 2)?.[0] ?? original;
  const total = domains.size(domain) + countNodes(known) - countNodes(byDomain.get(domain) ?? []);
  const present = known.filter(({ alert }) => alert.goneSeconds === null);
  const late = free.filter(
    ({ node, symptom, ageSeconds }) =>
      symptom === known[0]?.symptom &&
      ageSeconds <= parent.ageSeconds + sharedWindowSeconds &&
      domains.of(node, label) === domain,
  );
  const members = [...present, ...late];
  const isRecovering = known.some(({ alert }) => (alert.goneSeconds ?? followSeconds) < followSeconds);
  if (isDomainWide(countNodes(members), total)) return { domain, total, members, isRecovering };
  // Recovered alerts expire, so one flapping node cannot keep the incident open.
  const isChanging = isDomainWide(countNodes(known), total) && known.some(hasJustChanged);
  return { domain, total, members: isChanging ? present : [], isRecovering: true };
}

function hasJustChanged({ alert: { goneSeconds, returns, presentSeconds } }: Member): boolean {
  return (goneSeconds !== null || returns > 0) && (goneSeconds ?? presentSeconds) < followSeconds;
}

function newIncidents(
  free: readonly Member[],
  domains: FailureDomains,
  taken: ReadonlySet<string>,
): readonly SharedIncident[] {
  return [...Map.groupBy(free, ({ symptom }) => symptom)].flatMap(([symptom, alike]) =>
    domains.group(alike).map(({ domain, failures }) => {
      let subject = `${symptom}@${domain}`;
      for (let number = 2; taken.has(subject); number += 1) subject = `${symptom}@${domain} #${number}`;
      return { subject, domain, total: domains.size(domain), members: failures.map(({ alert }) => alert) };
    }),
  );
}
