// core: pure
import { maxSilencedLength } from "@ringrift/presentation/internal";
import type { Shape } from "@ringrift/protocol";
import { manualRepairSchema, receiverSettingsSchema, requeueIntentSchema } from "@ringrift/protocol/internal";
import { z } from "zod";
import { revocationProposals } from "./revocations.ts";
import { tokenProposalSchemas } from "./tokens.ts";

export const maxAcknowledged = 300;

const oneLine = /^\P{Cc}*$/u;
const notOneLine = "must be a single line without control characters";

export const reasonSchema = z.string().max(200, "longer than 200 characters").regex(oneLine, notOneLine);

export const operatorSchema = z.string().max(60, "longer than 60 characters").regex(oneLine, notOneLine);

// JSON and zod both treat `__proto__` as a special key.
const node = z
  .string()
  .regex(
    /^(?!__proto__$)[\w.:@[\]-]{1,128}$/,
    "invalid node ID: expected 1 to 128 letters, digits or . : @ [ ] _ -",
  );
/** A Unix timestamp. */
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

export const proposalSchema = z.discriminatedUnion("type", [
  z.strictObject({ type: z.literal("retire"), node, reason: reasonSchema, at }),
  ...revocationProposals,
  z.strictObject({ type: z.literal("unretire"), node }),
  z.strictObject({ type: z.literal("unretire_nodes"), nodes: z.array(node) }),
  /** Orders a node to set its current hardware as its baseline. `accepted` completes the order. */
  z.strictObject({ type: z.enum(["accept", "accepted"]), node, order: z.string().min(1).max(40) }),
  z.strictObject({
    type: z.literal("acknowledge"),
    alerts,
    /** Further alerts, by the ID of their incident. They count as acknowledged only while they belong to it. */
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
    /** The ID of the node's previous request. Any other request wins, so that a retry cannot reboot the node twice. */
    replaces: z.string().optional(),
  }),
  z.strictObject({ type: z.literal("end_repair"), node, id: z.string() }),
  z.strictObject({ type: z.enum(["requeue", "end_requeue"]), intent: requeueIntentSchema }),
  /** Removes expired silences, an expired pause, and the acknowledgements of `alerts`, which no longer exist. */
  z.strictObject({ type: z.literal("tidy"), alerts, at }),
]);

export type Proposal = Shape<typeof proposalSchema>;
export type ProposalOf<Type extends Proposal["type"]> = Extract<Proposal, { readonly type: Type }>;
