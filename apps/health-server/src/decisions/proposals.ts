import type { Refusals } from "@ringrift/endpoints";
import type { AgreedView, Mesh } from "@ringrift/mesh";
import { type Proposal, proposalText } from "@ringrift/orchestrator";
import type { Overview } from "@ringrift/overview";
import { RingRiftError } from "@ringrift/protocol";
import { shellWord } from "@ringrift/protocol/internal";
import { z } from "zod";

/** @throws RingRiftError where operators cannot decide about this node: it is no known agent */
export function assertAgent(orchestrator: Overview["orchestrator"], node: string): void {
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

/** The answers where a node is no known agent. */
export const nodeRefusals = {
  NODE_UNKNOWN: { status: 404, title: "Node not found" },
  NODE_IS_SERVER: { status: 409, title: "Not an agent" },
} as const;

export interface ProposalParts {
  readonly mesh: Pick<Mesh, "propose">;
  readonly overview: Pick<Overview, "onMeshEvent">;
}

/** Has the servers agree on a decision. This server shows it at once. @throws RingRiftError */
export async function propose({ mesh, overview }: ProposalParts, proposal: Proposal): Promise<AgreedView> {
  const agreed = await mesh.propose(proposalText(proposal));
  overview.onMeshEvent({ type: "agreed", agreed });
  return agreed;
}

/** The body of decisions that need no more than the call itself. */
export const emptyBody = z.strictObject({}).meta({ id: "EmptyBody", description: "An empty object." });

/** What every call that decides something may answer. */
export const undecided = {
  503: "The cluster has no leader. No changes were made; retry later.",
  504: "The outcome is unknown. Check the current state before retrying.",
} as const;
export const refusedOrUndecided: Readonly<Record<409 | 503 | 504, string>> = {
  409: "The change was rejected. See `detail`.",
  ...undecided,
};

const notNow = { status: 503, title: "Currently unavailable", retryAfterSeconds: 1 } as const;
const refused = { status: 409, title: "Rejected" } as const;
const wrong = { status: 400, title: "Rejected" } as const;

/** The answers where the servers did not agree on a decision. */
export const decisionRefusals: Refusals = {
  ...nodeRefusals,
  ALERTS_UNKNOWN: { status: 503, title: "Alerts not ready", retryAfterSeconds: 5 },
  NO_LEADER: notNow,
  PROPOSALS_FULL: notNow,
  AGREED_MOVED: notNow,
  NO_PROPOSALS: notNow,
  DECISIONS_UNREADABLE: notNow,
  NOT_AGREED: { status: 504, title: "Outcome unknown" },
  ALREADY_RETIRED: refused,
  TOO_MANY_RETIRED: refused,
  TOO_MANY_ACCEPTS: refused,
  TOO_MANY_ACKNOWLEDGED: refused,
  TOO_MANY_SILENCES: refused,
  TOO_MANY_RECEIVERS: refused,
  DECISIONS_FULL: refused,
  AGREED_TOO_LONG: refused,
  SILENCE_FITS_ALL: wrong,
  SILENCE_TOO_LONG: wrong,
  BAD_RECEIVER: wrong,
  PROPOSAL_INVALID: wrong,
};

/** Includes retired agents. */
export function agentIds(orchestrator: Overview["orchestrator"]): readonly string[] {
  return orchestrator.getNodes().flatMap(({ id, role }) => (role === "agent" ? id : []));
}
