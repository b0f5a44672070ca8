// core: pure
import { maxAgreedLength, RingRiftError, type Shape } from "@ringrift/protocol";
import { z } from "zod";

// Reads more than it writes: a newer server may store further fields. Unknown fields stay.
const decisionsSchema = z.looseObject({
  retired: z.record(z.string(), z.looseObject({ reason: z.string(), at: z.number() })).default({}),
  accepts: z.record(z.string(), z.string()).optional(),
  acks: z.array(z.unknown()).optional(),
  silences: z.array(z.unknown()).optional(),
  receivers: z.array(z.unknown()).optional(),
});
/** What operators decided, as the servers store it: short, and with what only newer versions know. */
export interface StoredDecisions extends Shape<typeof decisionsSchema> {}

/** @throws RingRiftError `DECISIONS_UNREADABLE` */
export function readStored(value: string): StoredDecisions {
  const parsed = decisionsSchema.safeParse(value === "" ? {} : parseJson(value));
  if (parsed.success) return parsed.data;
  throw new RingRiftError(`This server cannot read the replicated state: ${firstIssue(parsed.error)}.`, {
    code: "DECISIONS_UNREADABLE",
    nextStep: "Run the same version on every server.",
  });
}

/**
 * The decisions as text. A value that is full can still get shorter.
 *
 * @throws RingRiftError `DECISIONS_FULL`
 */
export function writeStored(decisions: StoredDecisions, before: string): string {
  const value = JSON.stringify(decisions);
  if (value.length <= maxAgreedLength || value.length < before.length) return value;
  throw new RingRiftError(
    `The replicated state is full: this change would increase it to ${value.length} characters, and the limit is ${maxAgreedLength}.`,
    {
      code: "DECISIONS_FULL",
      nextStep: "Remove unneeded silences, acknowledgements or retirements, or use shorter reasons.",
    },
  );
}

/** Undefined for a text that is no JSON: the schema then says what is missing. */
export function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

export function firstIssue({ issues }: z.ZodError): string {
  return issues.map(({ path, message }) => `${path.join(".") || "(root)"}: ${message}`)[0] ?? "invalid";
}
