// core: pure

import { RingRiftError } from "@ringrift/protocol";
import { parseJson } from "@ringrift/protocol/internal";
import { applyAccept } from "./accept-orders.ts";
import { applyAcknowledgement } from "./acknowledgements.ts";
import { applyPause, applyRepair } from "./automation.ts";
import { applyCleanup } from "./cleanup.ts";
import { type Proposal, proposalSchema } from "./proposal-schema.ts";
import { applyReceiver } from "./receivers.ts";
import { applyRequeue } from "./requeues.ts";
import { applyRetirement } from "./retirements.ts";
import { applyRevocation } from "./revocations.ts";
import { applySilence } from "./silences.ts";
import { firstIssue, readStored, type StoredDecisions, writeStored } from "./stored-decisions.ts";
import { applyToken } from "./tokens.ts";

/** Serializes a proposal for forwarding between servers. */
export function proposalText(proposal: Proposal): string {
  return JSON.stringify(proposal);
}

/**
 * Returns the state after a proposal, or the same string if nothing changes. Unknown fields are preserved.
 *
 * @throws RingRiftError `DECISIONS_UNREADABLE`, `PROPOSAL_INVALID`, `DECISIONS_FULL`, or the proposal's own errors
 */
export function applyProposal(value: string, proposal: string): string {
  const before = readStored(value);
  const change = readProposal(proposal);
  const after = dispatch(before, change);
  const finishesRestart = change.type === "requeue" && change.intent.stage !== "planned";
  const isUrgent = finishesRestart || after.revoked !== before.revoked || after.pause !== before.pause;
  return after === before ? value : writeStored(after, value, isUrgent);
}

function dispatch(decisions: StoredDecisions, proposal: Proposal): StoredDecisions {
  switch (proposal.type) {
    case "retire":
    case "unretire":
      return applyRetirement(decisions, proposal);
    case "unretire_nodes":
      return proposal.nodes.reduce(
        (rest, node) => applyRetirement(rest, { type: "unretire", node }),
        decisions,
      );
    case "revoke":
    case "readmit":
    case "unrevoke":
      return applyRevocation(decisions, proposal);
    case "accept":
    case "accepted":
      return applyAccept(decisions, proposal);
    case "acknowledge":
    case "unacknowledge":
      return applyAcknowledgement(decisions, proposal);
    case "silence":
    case "end_silence":
      return applySilence(decisions, proposal);
    case "create_token":
    case "revoke_token":
      return applyToken(decisions, proposal);
    case "add_receiver":
    case "set_receiver":
    case "remove_receiver":
      return applyReceiver(decisions, proposal);
    case "pause":
    case "resume":
      return applyPause(decisions, proposal);
    case "repair":
    case "end_repair":
      return applyRepair(decisions, proposal);
    case "requeue":
    case "end_requeue":
      return applyRequeue(decisions, proposal);
    case "tidy":
      return applyCleanup(decisions, proposal);
  }
}

function readProposal(proposal: string): Proposal {
  const parsed = proposalSchema.safeParse(parseJson(proposal));
  if (parsed.success) return parsed.data;
  throw new RingRiftError(`The change was rejected: ${firstIssue(parsed.error)}.`, {
    code: "PROPOSAL_INVALID",
    nextStep: "Run the same version on every server.",
  });
}
