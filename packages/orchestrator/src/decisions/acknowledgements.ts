// core: pure
import { type Acknowledgement, RingRiftError } from "@ringrift/protocol";
import { z } from "zod";
import type { StoredDecisions } from "./stored-decisions.ts";

/** Most alerts that may be acknowledged at once. */
export const maxAcknowledged = 300;

export type AcknowledgeProposal =
  | {
      readonly type: "acknowledge";
      /** Ids of alerts. */
      readonly alerts: readonly string[];
      readonly by: string;
      readonly reason: string;
      readonly at: number;
    }
  | { readonly type: "unacknowledge"; readonly alerts: readonly string[] };

/**
 * Who, why, when, and the ids with a space between them. It is short, since 300 must fit. A newer
 * version may add fields.
 */
const recordSchema = z.tuple([z.string(), z.string(), z.number(), z.string()], z.unknown());

/** @throws RingRiftError `TOO_MANY_ACKNOWLEDGED` */
export function applyAcknowledgement(
  decisions: StoredDecisions,
  proposal: AcknowledgeProposal,
): StoredDecisions {
  const known = readAcknowledgements(decisions);
  if (proposal.type === "unacknowledge") {
    const isKnown = proposal.alerts.some((id) => known.has(id));
    return isKnown ? withoutAcknowledgements(decisions, new Set(proposal.alerts)) : decisions;
  }
  const { by, reason, at } = proposal;
  const ids = [...new Set(proposal.alerts)].filter((id) => {
    const before = known.get(id);
    return before === undefined || before.by !== by || before.reason !== reason;
  });
  if (ids.length === 0) return decisions;
  const count = new Set([...known.keys(), ...ids]).size;
  if (count > maxAcknowledged)
    throw new RingRiftError(
      `${ids.length === 1 ? "The alert was" : `${ids.length} alerts were`} not acknowledged: ${known.size} alerts are already acknowledged, and the limit is ${maxAcknowledged}.`,
      {
        code: "TOO_MANY_ACKNOWLEDGED",
        nextStep:
          "Silence the nodes or the fault kind instead. Acknowledgements expire when their alerts resolve.",
      },
    );
  const { acks = [], ...others } = withoutAcknowledgements(decisions, new Set(ids));
  return { ...others, acks: [...acks, [by, reason, Math.round(at), ids.join(" ")]] };
}

/** Keeps what this version does not understand. */
export function withoutAcknowledgements(
  decisions: StoredDecisions,
  ids: ReadonlySet<string>,
): StoredDecisions {
  const acks = (decisions.acks ?? []).flatMap((item) => {
    const record = readRecord(item);
    if (record === null) return [item];
    const [by, reason, at, text, ...rest] = record;
    const left = text.split(" ").filter((id) => !ids.has(id));
    return left.length === 0 ? [] : [[by, reason, at, left.join(" "), ...rest]];
  });
  return { ...decisions, acks };
}

/** The acknowledged alerts, by id. */
export function readAcknowledgements({ acks = [] }: StoredDecisions): ReadonlyMap<string, Acknowledgement> {
  const known = new Map<string, Acknowledgement>();
  for (const item of acks) {
    const record = readRecord(item);
    if (record === null) continue;
    const [by, reason, at, ids] = record;
    for (const id of ids.split(" ")) known.set(id, { by, reason, at });
  }
  return known;
}

function readRecord(item: unknown): z.infer<typeof recordSchema> | null {
  return recordSchema.safeParse(item).data ?? null;
}
