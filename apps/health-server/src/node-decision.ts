import type { Refusals } from "@ringrift/endpoints";
import type { AgreedView, Mesh } from "@ringrift/mesh";
import { type Proposal, proposalText } from "@ringrift/orchestrator";
import type { Overview } from "@ringrift/overview";
import { RingRiftError, shellWord } from "@ringrift/protocol";
import { z } from "zod";

/** @throws RingRiftError where operators cannot decide about this node: it is no known agent */
export function assertAgent(orchestrator: Overview["orchestrator"], node: string): void {
  const known = orchestrator.getNodeHealth(node);
  if (known === null)
    throw new RingRiftError(`There is no node ${node}.`, {
      code: "NODE_UNKNOWN",
      nextStep: "List all nodes with: ringrift nodes",
    });
  if (known.role === "server")
    throw new RingRiftError(`${node} is a health-server, and this is for agents only.`, {
      code: "NODE_IS_SERVER",
      nextStep: `To remove a server, run: ringrift servers remove ${shellWord(node)}`,
    });
}

/** The answers where a node is no known agent. */
export const nodeRefusals = {
  NODE_UNKNOWN: { status: 404, title: "No such node" },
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
export const emptyBody = z.strictObject({}).meta({ id: "EmptyBody", description: "It has no fields." });

/** What every call that decides something may answer. */
export const undecided = {
  503: "There is no leader now. Nothing was changed: try again.",
  504: "The outcome is not known. Look before you try again.",
} as const;
export const refusedOrUndecided: Readonly<Record<409 | 503 | 504, string>> = {
  409: "The servers refused it. The answer says why.",
  ...undecided,
};

const notNow = { status: 503, title: "Not possible now", retryAfterSeconds: 1 } as const;
const refused = { status: 409, title: "Refused" } as const;
const wrong = { status: 400, title: "Refused" } as const;

/** The answers where the servers did not agree on a decision. */
export const decisionRefusals: Refusals = {
  ...nodeRefusals,
  ALERTS_UNKNOWN: { status: 503, title: "Alerts not known yet", retryAfterSeconds: 5 },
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
