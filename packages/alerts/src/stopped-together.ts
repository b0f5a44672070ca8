// core: pure

import { type Alert, createFault, type OpenFault } from "@ringrift/protocol";
import { domainLabels, sharedWindowSeconds } from "@ringrift/protocol/internal";
import type { FailureDomains } from "./failure-domains.ts";
import { outageEvidence, outageSummary } from "./outage-text.ts";
import { type AlertNode, visibilityOfNode } from "./visibility.ts";

/** Smaller groups get one alert per node. Servers do not count, because a rolling restart is not an outage. */
export const minAgents = 3;
/** Nodes stopped together if their last heartbeats are within this window. */
export const togetherSeconds = 60;
/** The subject prefix of a group whose nodes shut down cleanly. */
export const shutdownPrefix = "shutdown:";

/** Nodes that stopped at the same time, as one cluster fault. */
export interface GroupOutage {
  readonly fault: OpenFault;
  /** The nodes that are still down. */
  readonly nodes: readonly string[];
}

/** True for the fault of a node that stopped without a clean shutdown. */
export function isDown(kind: string): boolean {
  return kind === "node_down" || kind === "server_down";
}

interface StoppedNode {
  readonly id: string;
  readonly isAgent: boolean;
  readonly downSeconds: number;
  /** The alert of the group outage that it belonged to in the previous step. */
  readonly groupAlertId: string | null;
}

/**
 * Finds the nodes that stopped together. A node stays in its group until it responds, so a group keeps its subject
 * while it has enough nodes, and groups never merge.
 *
 * @param isSettled False while agents may still be connecting.
 */
export function findGroupOutages(
  before: readonly Alert[],
  nodes: readonly AlertNode[],
  isSettled: boolean,
  domains: FailureDomains,
): readonly GroupOutage[] {
  const earlier = new Map(before.filter(isGroupOutage).map((alert) => [alert.id, alert]));
  const members = before.filter(({ explainedBy }) => explainedBy !== null && earlier.has(explainedBy));
  const stopped = stoppedNodes(members, nodes, isSettled);
  const groups = Map.groupBy(stopped, ({ groupAlertId }) => earlier.get(groupAlertId ?? ""));
  const free = groups.get(undefined) ?? [];
  const failedDomains = free.length === 0 ? [] : byFailedDomain(stopped, domains);
  const outages: GroupOutage[] = [];
  for (const [alert, group] of groups) {
    if (alert === undefined) continue;
    const joined =
      free.length === 0 ? [] : extractJoining(free, group, isNeighborOf(group, failedDomains, domains));
    const down = [...group, ...joined];
    if (isTooSmall(down) && !isReturning(members, alert, idsOf(down))) free.push(...down);
    else if (alert.goneSeconds === null && joined.length === 0)
      outages.push(createGroupOutage(alert.subject, alert.summary, down));
    else {
      // Recovered nodes still count toward the outage, unless it has recurred.
      const all =
        alert.goneSeconds === null ? members.filter(({ explainedBy }) => explainedBy === alert.id) : [];
      const ids = new Set([...idsOf(down), ...all.map(({ node }) => node)]);
      outages.push(createGroupOutage(alert.subject, outageSummary(ids, nodes), down));
    }
  }
  const taken = new Set(outages.map(({ fault }) => fault.subject));
  const created = newGroups(free, domains).flatMap((down) => {
    const ids = idsOf(down);
    const subject = ids.map((id) => `nodes:${id}`).find((name) => !taken.has(name));
    return subject === undefined ? [] : createGroupOutage(subject, outageSummary(new Set(ids), nodes), down);
  });
  return [...outages, ...created];
}

function byFailedDomain(stopped: readonly StoppedNode[], domains: FailureDomains): readonly StoppedNode[][] {
  const failures = stopped.map((each) => ({ node: each.id, ageSeconds: each.downSeconds, each }));
  return domains.group(failures).map((group) => group.failures.map(({ each }) => each));
}

/** Whether a node belongs to a failure that spreads through the group's domain for more than 1 minute. */
function isNeighborOf(
  group: readonly StoppedNode[],
  failedDomains: readonly StoppedNode[][],
  domains: FailureDomains,
): (node: StoppedNode) => boolean {
  const own = new Set(group);
  const ofFailed = new Set(failedDomains.filter((down) => down.some((node) => own.has(node))).flat());
  // Unrelated nodes share a zone too often.
  const labels = domainLabels.filter((label) => label !== "zone");
  const byDomain = new Map(
    labels.flatMap((label) => [...Map.groupBy(group, ({ id }) => domains.of(id, label))]),
  );
  const follows = ({ downSeconds }: StoppedNode, peers: readonly StoppedNode[] = []): boolean =>
    peers.length >= minAgents &&
    peers.some(
      (peer) => peer.downSeconds >= downSeconds && peer.downSeconds - downSeconds <= sharedWindowSeconds,
    );
  return (node) =>
    ofFailed.has(node) ||
    labels.some((label) => follows(node, byDomain.get(domains.of(node.id, label) ?? "")));
}

/** True while the nodes return one by one, so that the last ones get no alerts of their own. */
export function isReturning(members: readonly Alert[], { id }: Alert, down: readonly string[]): boolean {
  return members.some(
    ({ node, explainedBy, goneSeconds }) =>
      explainedBy === id && !down.includes(node ?? "") && (goneSeconds ?? 0) < togetherSeconds,
  );
}

/** Groups the nodes that belong to no group: by time, and then by failure domain. */
function newGroups(free: readonly StoppedNode[], domains: FailureDomains): readonly StoppedNode[][] {
  const groups: StoppedNode[][] = [];
  const failedDomains = byFailedDomain(free, domains);
  const rest = free.toSorted((a, b) => b.downSeconds - a.downSeconds);
  const alone: StoppedNode[] = [];
  while (rest.length > 0) {
    const longest = rest[0]?.downSeconds ?? 0;
    let end = 1;
    while (longest - (rest[end]?.downSeconds ?? Number.NEGATIVE_INFINITY) <= togetherSeconds) end += 1;
    if (isTooSmall(rest.slice(0, end))) alone.push(...rest.splice(0, 1));
    else {
      const down = rest.splice(0, end);
      const isNeighbor = isNeighborOf(down, failedDomains, domains);
      groups.push([...down, ...[alone, rest].flatMap((others) => extractJoining(others, down, isNeighbor))]);
    }
  }
  return [...groups, ...byFailedDomain(alone, domains)];
}

function stoppedNodes(
  members: readonly Alert[],
  nodes: readonly AlertNode[],
  isSettled: boolean,
): readonly StoppedNode[] {
  const alertOf = new Map(members.map((alert) => [alert.node, alert]));
  const stopped: StoppedNode[] = [];
  for (const node of nodes) {
    const alert = alertOf.get(node.id);
    alertOf.delete(node.id);
    const downSeconds = downSecondsOf(node, alert);
    if (downSeconds !== null)
      stopped.push({
        id: node.id,
        isAgent: node.role === "agent",
        downSeconds,
        groupAlertId: alert?.explainedBy ?? null,
      });
  }
  if (!isSettled)
    for (const { node, kind, ageSeconds, goneSeconds, explainedBy } of alertOf.values())
      if (node !== null && goneSeconds === null)
        stopped.push({
          id: node,
          isAgent: kind === "node_down",
          downSeconds: ageSeconds,
          groupAlertId: explainedBy,
        });
  return stopped;
}

function createGroupOutage(subject: string, summary: string, down: readonly StoppedNode[]): GroupOutage {
  const nodes = idsOf(down);
  const fault = createFault("nodes_down_together", subject, summary, {
    // The last nodes to return may be servers, which training does not depend on.
    severity: down.some(({ isAgent }) => isAgent) ? "critical" : "warning",
    evidence: outageEvidence(nodes),
  });
  return { fault: { ...fault, ageSeconds: longestDown(down) }, nodes };
}

function isGroupOutage({ kind, subject }: Alert): boolean {
  return kind === "nodes_down_together" && !subject.startsWith(shutdownPrefix);
}

function isTooSmall(nodes: readonly StoppedNode[]): boolean {
  return nodes.filter(({ isAgent }) => isAgent).length < minAgents;
}

function idsOf(nodes: readonly StoppedNode[]): readonly string[] {
  return nodes.map(({ id }) => id).sort();
}

/** How long a node has been down, or null. A node that was down stays down while its state is unknown. */
function downSecondsOf(node: AlertNode, alert: Alert | undefined): number | null {
  const fault = node.faults.find(({ kind }) => isDown(kind));
  if (fault !== undefined) return fault.ageSeconds;
  if (alert === undefined || alert.goneSeconds !== null) return null;
  return visibilityOfNode(node).wouldList(alert.kind) ? null : alert.ageSeconds;
}

/** Removes and returns the nodes of `free` that stopped together with the whole group, or are its neighbors. */
function extractJoining(
  free: StoppedNode[],
  group: readonly StoppedNode[],
  isNeighbor: (node: StoppedNode) => boolean,
): readonly StoppedNode[] {
  const longest = longestDown(group);
  const shortest = group.reduce((min, { downSeconds }) => Math.min(min, downSeconds), longest);
  const joins = (node: StoppedNode): boolean =>
    (longest - node.downSeconds <= togetherSeconds && node.downSeconds - shortest <= togetherSeconds) ||
    isNeighbor(node);
  const joining = free.filter(joins);
  if (joining.length > 0) free.splice(0, free.length, ...free.filter((node) => !joins(node)));
  return joining;
}

function longestDown(nodes: readonly StoppedNode[]): number {
  return nodes.reduce((longest, { downSeconds }) => Math.max(longest, downSeconds), 0);
}
