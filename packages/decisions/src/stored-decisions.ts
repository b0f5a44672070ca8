// core: pure

import { RingRiftError, type Shape } from "@ringrift/protocol";
import {
  automationPauseSchema,
  manualRepairSchema,
  maxAgreedLength,
  parseJson,
  requeueIntentSchema,
} from "@ringrift/protocol/internal";
import { z } from "zod";

// A newer server may store additional fields, so unknown fields are preserved.
const decisionsSchema = z.looseObject({
  retired: z
    .record(z.string(), z.looseObject({ reason: z.string(), at: z.number(), r: z.int().optional() }))
    .default({}),
  /** Shared retirement reasons, indexed by `r`. */
  reasons: z.array(z.string()).optional(),
  revoked: z.record(z.string(), z.array(z.string())).optional(),
  accepts: z.record(z.string(), z.string()).optional(),
  pause: automationPauseSchema.loose().optional(),
  repairs: z.record(z.string(), manualRepairSchema.loose()).optional(),
  requeues: z.array(requeueIntentSchema.loose()).optional(),
  tokens: z.array(z.unknown()).optional(),
  acks: z.array(z.unknown()).optional(),
  silences: z.array(z.unknown()).optional(),
  receivers: z.array(z.unknown()).optional(),
});
/** Operator decisions in their compact stored form, including fields of newer versions. */
export interface StoredDecisions extends Shape<typeof decisionsSchema> {}

/** @throws RingRiftError `DECISIONS_UNREADABLE` */
export function readStored(value: string): StoredDecisions {
  const parsed = decisionsSchema.safeParse(value === "" ? {} : parseJson(value));
  if (parsed.success) return withOwnReasons(parsed.data);
  throw new RingRiftError(`This server cannot read the replicated state: ${firstIssue(parsed.error)}.`, {
    code: "DECISIONS_UNREADABLE",
    nextStep: "Run the same version on every server.",
  });
}

/** Characters of the replicated state that only this kind of record may use. */
const reserves = { acks: 4000, silences: 3000, receivers: 3000 } as const;

/** Characters that other changes leave free, so that a full state does not block a revocation or a pause. */
const urgentHeadroom = 1000;

/**
 * Serializes the decisions. A change that shrinks a full state is always accepted.
 *
 * @param isUrgent The change may use `urgentHeadroom` and all unused reserves.
 * @throws RingRiftError `DECISIONS_FULL`
 */
export function writeStored(decisions: StoredDecisions, before: string, isUrgent = false): string {
  // An older version may already have filled the reserves.
  const allowed = Math.max(maxAgreedLength, before.length + unusedReserves(readStored(before)));
  const available = isUrgent
    ? maxAgreedLength
    : Math.min(maxAgreedLength, allowed - unusedReserves(decisions));
  const plain = JSON.stringify(decisions);
  if (plain.length <= available) return plain;
  const compact = JSON.stringify(withSharedReasons(decisions));
  if (compact.length <= available) return compact;
  if (plain.length < before.length) return plain;
  throw new RingRiftError(
    `The replicated state is full: this change needs ${compact.length - available} more characters, and the limit is ${maxAgreedLength}, including the space reserved for acknowledgements, silences and receivers.`,
    {
      code: "DECISIONS_FULL",
      nextStep:
        "Remove unneeded silences or acknowledgements, or forget retired nodes that no longer exist: ringrift forget --offline --unretire --dry-run",
    },
  );
}

function unusedReserves(decisions: StoredDecisions): number {
  const used = (kind: string): number =>
    decisions[kind] === undefined ? 0 : `,"${kind}":${JSON.stringify(decisions[kind])}`.length;
  return Object.entries(reserves).reduce(
    (sum, [kind, reserve]) => sum + Math.max(0, reserve - used(kind)),
    urgentHeadroom,
  );
}

/** Stores repeated retirement reasons once. */
function withSharedReasons(decisions: StoredDecisions): StoredDecisions {
  const entries = Object.entries(decisions.retired);
  const reasons = [...Map.groupBy(entries, ([, { reason }]) => reason)].flatMap(([reason, { length }]) =>
    length > 1 && reason.length > 16 ? reason : [],
  );
  if (reasons.length === 0) return decisions;
  const retired = entries.map(([node, retirement]) => {
    const r = reasons.indexOf(retirement.reason);
    return [node, r < 0 ? retirement : { ...retirement, reason: "", r }];
  });
  return { ...decisions, retired: Object.fromEntries(retired), reasons };
}

function withOwnReasons({ reasons, ...decisions }: StoredDecisions): StoredDecisions {
  if (reasons === undefined) return decisions;
  const retired = Object.entries(decisions.retired).map(([node, { r = -1, ...retirement }]) => [
    node,
    { ...retirement, reason: reasons[r] ?? retirement.reason },
  ]);
  return { ...decisions, retired: Object.fromEntries(retired) };
}

export function firstIssue({ issues }: z.ZodError): string {
  return issues.map(({ path, message }) => `${path.join(".") || "(root)"}: ${message}`)[0] ?? "invalid";
}
