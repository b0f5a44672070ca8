import { randomBytes } from "node:crypto";
import type { ClusterReader } from "@ringrift/cluster-state/internal";
import { applyProposal, type Proposal, proposalText } from "@ringrift/decisions/internal";
import type { ServerMesh } from "@ringrift/mesh/internal";
import type { Overview } from "@ringrift/overview";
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

export interface ManualRepairParts {
  readonly inventory: SchedulerInventory;
  readonly wallSeconds: () => number;
  /** Makes the leader list the drained nodes soon. */
  readonly onChange: () => void;
  readonly mesh: Pick<ServerMesh, "propose">;
  readonly overview: ClusterReader & Pick<Overview, "onMeshEvent" | "setRecovery">;
  readonly limits: RecoveryLimits;
  readonly hostsServer: (node: NodeHealth) => boolean;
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
export async function nodeToChange({ overview, inventory }: ManualRepairParts, id: string): Promise<NodeRef> {
  assertAgent(overview.orchestrator, id);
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
  overview: ClusterReader & Pick<Overview, "onMeshEvent" | "setRecovery">,
  node: string,
): ManualRepair | undefined {
  const agreed = overview.operatorDecisions().repairs?.get(node);
  if (agreed !== undefined || overview.areDecisionsCurrent()) return agreed;
  return overview.recovery().drains.find((drain) => drain.node === node)?.manualRepair;
}

/** Drains the node if necessary, and replicates the request. The leader runs the other steps. @throws RingRiftError */
export async function startManualRepair(
  parts: ManualRepairParts,
  node: string,
  request: RepairRequest,
): Promise<Result> {
  const { overview } = parts;
  const found = await nodeToChange(parts, node);
  if (overview.leaderView() === null)
    throw new RingRiftError("A repair needs a leader. No changes were made.", { code: "NO_LEADER" });
  const health = overview.orchestrator.getNodeHealth(node);
  if (health?.link === "alive" && overview.orchestrator.awaitsFullReport(node))
    throw new RingRiftError(`This server has no full report from ${node} yet. No changes were made.`, {
      code: "REPORT_PENDING",
      nextStep: "Try again in a few seconds.",
    });
  const drains = request.confirmed ? [] : await parts.inventory.drains(found.in);
  const plan = planManualRepair({
    ...parts,
    ...request,
    found,
    drains,
    nodes: overview.fleet(),
    memory: overview.recovery(),
    newId: randomBytes(5).toString("hex"),
  });
  if (plan === null) return { changed: false, drain: found.drain && { ...found.drain, node } };
  const replaces = overview.operatorDecisions().repairs?.get(node)?.id;
  const proposalFor = (drain: string, claim: string): Proposal => ({
    type: "repair",
    node,
    repair: { ...plan, drain, claim },
    replaces,
  });
  // A full state must refuse the request before the node is drained.
  applyProposal(overview.serializedDecisions(), proposalText(proposalFor("-".repeat(8), "-".repeat(8))));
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
  const manualRepair = manualRepairOf(overview, node);
  return { changed: manualRepair?.id === plan.id, drain: { ...drain, node, manualRepair } };
}

async function drainForRepair(
  { inventory }: ManualRepairParts,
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
export async function removeEndedRequests(parts: ManualRepairParts): Promise<void> {
  const { overview, inventory } = parts;
  if (!overview.isSettled() || !overview.areDecisionsCurrent()) return;
  const { drains, repairs = [] } = overview.recovery();
  for (const [node, { id }] of overview.operatorDecisions().repairs ?? []) {
    const state = repairs.find((each) => each.node === node && each.alert === id)?.state;
    const isClosed = state === "completed" || state === "canceled";
    if (!isClosed && drains.some(({ manualRepair }) => manualRepair?.id === id)) continue;
    if (!isClosed && overview.orchestrator.getNodeHealth(node)?.retired === null) {
      // The listing can predate the request.
      const found = await inventory.read(node);
      if (inventory.schedulers.length === 0 || (found?.drain ?? found?.down)?.manualRepair) continue;
    }
    await propose(parts, { type: "end_repair", node, id });
  }
}
