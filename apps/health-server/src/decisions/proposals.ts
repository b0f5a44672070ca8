import type { ClusterState } from "@ringrift/cluster-state/internal";
import { type Proposal, proposalText } from "@ringrift/decisions/internal";
import type { Refusals } from "@ringrift/endpoints";
import type { AgreedView, Mesh } from "@ringrift/mesh";
import { RingRiftError } from "@ringrift/protocol";
import { shellWord } from "@ringrift/protocol/internal";
import { z } from "zod";

/** @throws RingRiftError unless the node is a known agent */
export function assertAgent(orchestrator: ClusterState["orchestrator"], node: string): void {
  const known = orchestrator.getNodeHealth(node);
  if (known === null)
    throw new RingRiftError(`Node ${node} was not found.`, {
      code: "NODE_UNKNOWN",
      nextStep: "List all nodes with: ringrift nodes",
    });
  if (known.role === "server")
    throw new RingRiftError(`${node} is a health-server, but this operation applies only to agents.`, {
      code: "NODE_IS_SERVER",
      nextStep: `To remove a server, run: ringrift servers remove ${shellWord(node)}`,
    });
}

/** The error responses of `assertAgent`. */
export const nodeRefusals = {
  NODE_UNKNOWN: { status: 404, title: "Node not found" },
  NODE_IS_SERVER: { status: 409, title: "Not an agent" },
} as const;

/** What `propose` needs, and the other members of the cluster state that its caller uses. */
export interface ProposalParts<Members extends keyof ClusterState = never> {
  readonly mesh: Pick<Mesh, "propose">;
  readonly cluster: Pick<ClusterState, "onMeshEvent" | Members>;
}

/** Replicates a decision, and applies it to this server's view immediately. @throws RingRiftError */
export async function propose({ mesh, cluster }: ProposalParts, proposal: Proposal): Promise<AgreedView> {
  const agreed = await mesh.propose(proposalText(proposal));
  cluster.onMeshEvent({ type: "agreed", agreed });
  return agreed;
}

/** The body of requests that have no options. */
export const emptyBody = z.strictObject({}).meta({ id: "EmptyBody", description: "An empty object." });

/** Responses common to all routes that change the replicated state. */
export const undecided = {
  503: "The cluster has no leader, or cannot write to disk. No changes were made; retry later.",
  504: "The outcome is unknown. Check the current state before retrying.",
} as const;
export const refusedOrUndecided: Readonly<Record<409 | 503 | 504, string>> = {
  409: "The change was rejected. See `detail`.",
  ...undecided,
};

const unavailable = { status: 503, title: "Currently unavailable", retryAfterSeconds: 1 } as const;
const conflict = { status: 409, title: "Rejected" } as const;
const badRequest = { status: 400, title: "Rejected" } as const;

/** The error responses for a proposal that was not committed. */
export const decisionRefusals: Refusals = {
  ...nodeRefusals,
  ALERTS_UNKNOWN: { status: 503, title: "Alerts not ready", retryAfterSeconds: 5 },
  NO_LEADER: unavailable,
  PROPOSALS_FULL: unavailable,
  AGREED_MOVED: unavailable,
  NO_PROPOSALS: unavailable,
  DECISIONS_UNREADABLE: unavailable,
  NOT_AGREED: { status: 504, title: "Outcome unknown" },
  ALREADY_RETIRED: conflict,
  TOO_MANY_RETIRED: conflict,
  TOO_MANY_ACCEPTS: conflict,
  TOO_MANY_ACKNOWLEDGED: conflict,
  TOO_MANY_SILENCES: conflict,
  TOO_MANY_RECEIVERS: conflict,
  DECISIONS_FULL: conflict,
  AGREED_TOO_LONG: conflict,
  SILENCE_FITS_ALL: badRequest,
  SILENCE_TOO_LONG: badRequest,
  BAD_RECEIVER: badRequest,
  PROPOSAL_INVALID: badRequest,
};
