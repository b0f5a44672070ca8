// core: pure

import { maxSilencedLength } from "@ringrift/presentation/internal";
import { RingRiftError } from "@ringrift/protocol";
import {
  manualRepairSchema,
  parseJson,
  receiverSettingsSchema,
  requeueIntentSchema,
} from "@ringrift/protocol/internal";
import { z } from "zod";
import { type AcceptProposal, applyAccept } from "./accept-orders.ts";
import { type AcknowledgeProposal, applyAcknowledgement, maxAcknowledged } from "./acknowledgements.ts";
import { applyPause, applyRepair, type PauseProposal, type RepairProposal } from "./automation.ts";
import { applyCleanup, type CleanupProposal } from "./cleanup.ts";
import { operatorSchema, reasonSchema } from "./operator-text.ts";
import { applyReceiver, type ReceiverProposal } from "./receivers.ts";
import { applyRequeue, type RequeueProposal } from "./requeues.ts";
import { applyRetirement, type RetireProposal } from "./retirements.ts";
import { applyRevocation, type RevocationProposal, revocationProposals } from "./revocations.ts";
import { applySilence, type SilenceProposal } from "./silences.ts";
import { firstIssue, readStored, type StoredDecisions, writeStored } from "./stored-decisions.ts";
import { applyToken, type TokenProposal, tokenProposalSchemas } from "./tokens.ts";

export type Proposal =
  | RetireProposal
  | RevocationProposal
  | { readonly type: "unretire_nodes"; readonly nodes: readonly string[] }
  | AcceptProposal
  | AcknowledgeProposal
  | SilenceProposal
  | TokenProposal
  | ReceiverProposal
  | PauseProposal
  | RepairProposal
  | RequeueProposal
  | CleanupProposal;

// JSON and zod both treat `__proto__` as a special key.
const node = z
  .string()
  .regex(
    /^(?!__proto__$)[\w.:@[\]-]{1,128}$/,
    "invalid node ID: expected 1 to 128 letters, digits or . : @ [ ] _ -",
  );
const at = z.number().min(0);
const alert = z.string().regex(/^[a-z0-9]{10}$/, "invalid alert ID: expected 10 lowercase letters or digits");
const alerts = z.array(alert).max(maxAcknowledged);
const silence = z.string().regex(/^[a-z0-9]{1,10}$/, "invalid silence ID");
const patternOf = (maxLength: number) =>
  z
    .string()
    .min(1)
    .max(maxLength, `longer than ${maxLength} characters`)
    .regex(/^\P{Cc}+$/u, "contains a control character")
    .optional();
const pattern = patternOf(130);

const proposalSchema = z.discriminatedUnion("type", [
  z.strictObject({ type: z.literal("retire"), node, reason: reasonSchema, at }),
  ...revocationProposals,
  z.strictObject({ type: z.literal("unretire"), node }),
  z.strictObject({ type: z.literal("unretire_nodes"), nodes: z.array(node) }),
  z.strictObject({ type: z.enum(["accept", "accepted"]), node, order: z.string().min(1).max(40) }),
  z.strictObject({
    type: z.literal("acknowledge"),
    alerts,
    members: z.record(alert, alerts).optional(),
    by: operatorSchema,
    reason: reasonSchema,
    at,
  }),
  z.strictObject({ type: z.literal("unacknowledge"), alerts }),
  z.strictObject({
    type: z.literal("silence"),
    id: silence,
    node: patternOf(maxSilencedLength),
    kind: pattern,
    label: pattern,
    by: operatorSchema,
    reason: reasonSchema,
    at,
    until: at,
  }),
  z.strictObject({ type: z.literal("end_silence"), id: silence }),
  ...tokenProposalSchemas,
  z.strictObject({ type: z.enum(["add_receiver", "set_receiver"]), receiver: receiverSettingsSchema }),
  z.strictObject({ type: z.literal("remove_receiver"), name: z.string().max(40) }),
  z.strictObject({
    type: z.literal("pause"),
    by: operatorSchema,
    reason: reasonSchema,
    at,
    until: at.optional(),
  }),
  z.strictObject({ type: z.literal("resume") }),
  z.strictObject({
    type: z.literal("repair"),
    node,
    repair: manualRepairSchema,
    replaces: z.string().optional(),
  }),
  z.strictObject({ type: z.literal("end_repair"), node, id: z.string() }),
  z.strictObject({ type: z.enum(["requeue", "end_requeue"]), intent: requeueIntentSchema }),
  z.strictObject({ type: z.literal("tidy"), alerts, at }),
]);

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
