import { randomBytes } from "node:crypto";
import type { ClusterReader, ClusterState } from "@ringrift/cluster-state/internal";
import { applyProposal, type Proposal, proposalText } from "@ringrift/decisions/internal";
import type { ServerMesh } from "@ringrift/mesh/internal";
import { problemText, schedulerNames } from "@ringrift/presentation/internal";
import { type Drain, type NodeHealth, RingRiftError } from "@ringrift/protocol";
import {
  type ManualRepair,
  manualRepairMark,
  type RepairAnswer,
  shellWord,
} from "@ringrift/protocol/internal";
import type { RecoveryLimits } from "@ringrift/recovery";
import { planManualRepair } from "@ringrift/recovery/internal";
import {
  drainClaim,
  drainFingerprint,
  type NodeRef,
  type SchedulerInventory,
} from "@ringrift/scheduler/internal";
import { assertAgent, propose } from "../decisions/proposals.ts";

/** What an operator's drain or repair needs. */
export interface ManualParts {
  readonly inventory: SchedulerInventory;
  /** Makes the leader list the drained nodes soon. */
  readonly onChange: () => void;
  readonly mesh: Pick<ServerMesh, "propose">;
  readonly cluster: ClusterReader & Pick<ClusterState, "onMeshEvent" | "setRecovery">;
  readonly limits: RecoveryLimits;
  readonly hostsServer: (node: NodeHealth) => boolean;
  readonly isLeader: () => boolean;
  /** Whether this fault kind has a policy that drains the node. */
  readonly mayDrain: (kind: string, node: string) => boolean;
}

interface RepairRequest {
  readonly by: string;
  readonly reason: string;
  readonly confirmed: boolean;
  readonly overrideHolds: readonly string[];
  /** Other nodes in the same batch. */
  readonly others: readonly string[];
}

type Result = Pick<RepairAnswer, "changed" | "drain">;

/** @throws RingRiftError if no scheduler on this server manages the node */
export async function nodeToChange({ cluster, inventory }: ManualParts, id: string): Promise<NodeRef> {
  assertAgent(cluster.orchestrator, id);
  if (inventory.schedulers.length === 0)
    throw new RingRiftError(
      "This server cannot drain nodes: neither Slurm nor Kubernetes is available on it.",
      {
        code: "NO_SCHEDULER",
        nextStep:
          "Use a server with scheduler access, or the scheduler's own command. With the Helm chart, set servers.drain=true.",
      },
    );
  const found = await inventory.read(id);
  if (found !== null) return found;
  const names = inventory.schedulers.map(({ scheduler }) => schedulerNames[scheduler]).join(" and ");
  throw new RingRiftError(`Node ${id} was not found in ${names}.`, {
    code: "NODE_NOT_SCHEDULED",
    nextStep:
      "Set RINGRIFT_NODE_ID on the agent to the node's name in the scheduler. A short name that fits another node too is not used.",
  });
}

/** A server whose replicated state may be outdated also trusts the last leader, so that it cancels no repair. */
export function manualRepairOf(
  cluster: Pick<ClusterState, "operatorDecisions" | "areDecisionsCurrent" | "recovery">,
  node: string,
): ManualRepair | undefined {
  const agreed = cluster.operatorDecisions().repairs?.get(node);
  if (agreed !== undefined || cluster.areDecisionsCurrent()) return agreed;
  return cluster.recovery().drains.find((drain) => drain.node === node)?.manualRepair;
}

/** Drains the node if necessary, and replicates the request. The leader runs the other steps. @throws RingRiftError */
export async function startManualRepair(
  parts: ManualParts,
  node: string,
  request: RepairRequest,
): Promise<Result> {
  const { cluster } = parts;
  const found = await nodeToChange(parts, node);
  if (cluster.leaderView() === null)
    throw new RingRiftError("A repair needs a leader. No changes were made.", { code: "NO_LEADER" });
  const health = cluster.orchestrator.getNodeHealth(node);
  if (health?.link === "alive" && cluster.orchestrator.awaitsFullReport(node))
    throw new RingRiftError(`This server has no full report from ${node} yet. No changes were made.`, {
      code: "REPORT_PENDING",
      nextStep: "Try again in a few seconds.",
    });
  const drains = request.confirmed ? [] : await parts.inventory.drains(found.in);
  const plan = planManualRepair({
    ...request,
    limits: parts.limits,
    hostsServer: parts.hostsServer,
    found,
    drains,
    nodes: cluster.fleet(),
    memory: cluster.recovery(),
    newId: randomBytes(5).toString("hex"),
  });
  if (plan === null) return { changed: false, drain: found.drain && { ...found.drain, node } };
  const replaces = cluster.operatorDecisions().repairs?.get(node)?.id;
  const proposalFor = (drain: string, claim: string): Proposal => ({
    type: "repair",
    node,
    repair: { ...plan, drain, claim },
    replaces,
  });
  // A full state must refuse the request before the node is drained.
  applyProposal(cluster.serializedDecisions(), proposalText(proposalFor("-".repeat(8), "-".repeat(8))));
  // An identical drain would revive the previous request.
  if (found.drain === null && replaces !== undefined)
    await propose(parts, { type: "end_repair", node, id: replaces });
  const drain = found.drain ?? (await drainForRepair(parts, found, request));
  await propose(parts, proposalFor(drainFingerprint(drain), drainClaim(drain))).catch((error: unknown) => {
    throw new RingRiftError(
      `Node ${node} is drained, but its repair was not confirmed. ${problemText(error)}`,
      {
        code: "REPAIR_UNCONFIRMED",
        nextStep: `Run again: ringrift repair ${shellWord(node)}`,
      },
    );
  });
  const manualRepair = manualRepairOf(cluster, node);
  return { changed: manualRepair?.id === plan.id, drain: { ...drain, node, manualRepair } };
}

async function drainForRepair(
  { inventory }: ManualParts,
  found: NodeRef,
  { by, reason }: RepairRequest,
): Promise<Drain> {
  await inventory.drain(found, { alert: null, by, reason: `${manualRepairMark} ${reason}`.trim() });
  const drain = (await inventory.read(found.id))?.drain;
  if (drain?.reason.startsWith(manualRepairMark)) return drain;
  throw new RingRiftError(`Someone else changed the drain of ${found.id}, so no repair was started.`, {
    code: "NODE_CHANGED",
  });
}

/** On the leader: removes each request whose repair has ended, or whose node or drain is gone. @throws RingRiftError */
export async function removeEndedRequests(parts: ManualParts): Promise<void> {
  const { cluster, inventory } = parts;
  if (!cluster.isSettled() || !cluster.areDecisionsCurrent()) return;
  const { drains, repairs = [] } = cluster.recovery();
  for (const [node, { id }] of cluster.operatorDecisions().repairs ?? []) {
    const state = repairs.find((each) => each.node === node && each.alert === id)?.state;
    const isClosed = state === "completed" || state === "canceled";
    if (!isClosed && drains.some(({ manualRepair }) => manualRepair?.id === id)) continue;
    if (!isClosed && cluster.orchestrator.getNodeHealth(node)?.retired === null) {
      // The listing can predate the request.
      const found = await inventory.read(node);
      if (inventory.schedulers.length === 0 || (found?.drain ?? found?.down)?.manualRepair) continue;
    }
    await propose(parts, { type: "end_repair", node, id });
  }
}
