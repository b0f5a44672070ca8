// core: pure
import type { Drain, OpenFault } from "@ringrift/protocol";
import { durationText, type PastRecovery, type Repair } from "@ringrift/protocol/internal";
import { isIll, type RecoveryNode } from "./node-signs.ts";
import { maxDrained, type RecoveryLimits } from "./recovery-limits.ts";

export interface BrakeFacts {
  /** Seconds since 1970. */
  readonly now: number;
  readonly leadsForSeconds: number;
  readonly nodes: readonly RecoveryNode[];
  readonly drains: readonly Drain[];
  readonly past: readonly PastRecovery[];
}

/** The rule that forbids to drain this node now, in a few letters and in a sentence. */
export interface Brake {
  readonly why: string;
  readonly reason: string;
}

/** Faults of one kind that begin within this time on several nodes have one cause. */
const togetherSeconds = 60;
const together = 3;
const hourSeconds = 3600;

/** Null where the node may be drained without a person. */
export function brakeOf(
  node: RecoveryNode,
  fault: OpenFault,
  facts: BrakeFacts,
  limits: RecoveryLimits,
): Brake | null {
  return ofPast(node, fault, facts, limits) ?? ofCluster(fault, facts, limits);
}

function ofPast(
  { id }: RecoveryNode,
  fault: OpenFault,
  { now, past }: BrakeFacts,
  { personSeconds }: RecoveryLimits,
): Brake | null {
  const { backAt = null, byPerson = false } = past.find(({ node }) => node === id) ?? {};
  if (backAt === null) return null;
  const agoSeconds = now - backAt;
  if (byPerson && agoSeconds < personSeconds)
    return brake(
      "person",
      `It was undrained outside of automation, which suspends automatic draining for ${durationText(personSeconds)}`,
    );
  // Both ages are rounded, and a fault that began as the node returned is new.
  if (fault.ageSeconds > agoSeconds + 1)
    return brake("old_fault", "The fault predates the node's last return to service");
  return null;
}

function ofCluster(
  fault: OpenFault,
  { now, nodes, drains, past }: BrakeFacts,
  limits: RecoveryLimits,
): Brake | null {
  const outage = clusterOutage(nodes, limits);
  if (outage !== null) return brake("many_ill", outage);
  const alike = nodes.filter(({ faults }) =>
    faults.some(
      ({ kind, severity, ageSeconds }) =>
        kind === fault.kind &&
        severity !== "info" &&
        Math.abs(ageSeconds - fault.ageSeconds) <= togetherSeconds,
    ),
  ).length;
  if (alike >= together)
    return brake("one_cause", `${alike} nodes reported this fault within 1 minute. Look for a common cause`);
  const own = drains.filter(({ alert }) => alert !== null).length;
  if (own >= maxDrained(nodes.length, limits))
    return brake(
      "drained",
      `Limit reached: ${own} of ${nodes.length} nodes are already drained automatically`,
    );
  const recent = past.flatMap(({ drainedAt }) => drainedAt).filter((at) => now - at < hourSeconds).length;
  if (recent >= limits.drainsPerHour)
    return brake("hour", `Rate limit reached: ${recent} nodes were drained automatically in the last hour`);
  return null;
}

export function clusterOutage(nodes: readonly RecoveryNode[], limits: RecoveryLimits): string | null {
  const ill = nodes.filter(isIll).length;
  if (ill <= Math.max(limits.illNodes, nodes.length * limits.illShare + 1e-9)) return null;
  return `${ill} of ${nodes.length} nodes are unhealthy or offline, which suggests a cluster-wide problem`;
}

/** Which automatic actions are suspended in the whole cluster, and why. Null if none is. */
export function suspension(
  leadsForSeconds: number,
  nodes: readonly RecoveryNode[],
  limits: RecoveryLimits,
): string | null {
  const minutes = Math.ceil((limits.newLeaderSeconds - leadsForSeconds) / 60);
  const outage = clusterOutage(nodes, limits);
  if (outage !== null) return `Automatic drains and reboots are suspended: ${outage}.`;
  return minutes > 0
    ? `Automatic reboots are suspended: the leader has changed, and waits up to ${minutes} min.`
    : null;
}

/** Why reboots must wait. Nodes that were drained hours apart can become empty together, so the limits apply again. */
export function rebootBrake(
  { now, leadsForSeconds, nodes }: Pick<BrakeFacts, "now" | "leadsForSeconds" | "nodes">,
  repairs: readonly Repair[],
  limits: RecoveryLimits,
): string | null {
  if (leadsForSeconds < limits.newLeaderSeconds)
    return `Reboots are suspended for ${durationText(limits.newLeaderSeconds)} after a leader change.`;
  const outage = clusterOutage(nodes, limits);
  return outage === null ? rebootRateLimit(now, repairs, limits) : `${outage}.`;
}

export function rebootRateLimit(
  now: number,
  repairs: readonly Repair[],
  limits: RecoveryLimits,
): string | null {
  const recent = repairs.filter(
    ({ rebootAt }) => rebootAt !== undefined && now - rebootAt < hourSeconds,
  ).length;
  return recent < limits.drainsPerHour ? null : `Rate limit reached: ${recent} reboots in the last hour.`;
}

function brake(why: string, reason: string): Brake {
  return { why, reason: `Not drained. ${reason}.` };
}
