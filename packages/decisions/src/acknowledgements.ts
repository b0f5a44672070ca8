// core: pure
import { type Acknowledgement, type Alert, RingRiftError } from "@ringrift/protocol";
import { z } from "zod";
import { maxAcknowledged, type ProposalOf } from "./proposal-schema.ts";
import type { StoredDecisions } from "./stored-decisions.ts";

export type AcknowledgeProposal = ProposalOf<"acknowledge" | "unacknowledge">;

export interface StoredAcknowledgement extends Acknowledgement {
  /** @internal It applies only while this alert explains the acknowledged one, or its parent. */
  readonly incident?: string;
}

/**
 * Operator, reason, time, space-separated alert IDs, and optionally their incident. The format is compact because
 * 300 must fit. A newer version may add fields.
 */
const recordSchema = z.tuple([z.string(), z.string(), z.number(), z.string()], z.unknown());

/** @throws RingRiftError `TOO_MANY_ACKNOWLEDGED` */
export function applyAcknowledgement(
  decisions: StoredDecisions,
  proposal: AcknowledgeProposal,
): StoredDecisions {
  const known = readAcknowledgements(decisions);
  if (proposal.type === "unacknowledge") {
    const named = new Set(proposal.alerts);
    const ids = [...known].flatMap(([id, { incident = id }]) =>
      named.has(id) || named.has(incident) ? id : [],
    );
    return ids.length > 0 ? withoutAcknowledgements(decisions, new Set(ids)) : decisions;
  }
  const { by, reason, at, alerts, members = {} } = proposal;
  const changes = (id: string, incident: string | undefined): boolean => {
    const before = known.get(id);
    if (before === undefined) return true;
    // A node's own acknowledgement must outlast that of its incident.
    if (before.incident === undefined && incident !== undefined) return false;
    // A later time renews an acknowledgement that has lapsed.
    const isSame = before.by === by && before.reason === reason && before.at >= Math.round(at);
    return !isSame || before.incident !== incident;
  };
  const groups = [[undefined, alerts] as const, ...Object.entries(members)]
    .map(([incident, all]) => ({ incident, ids: [...new Set(all)].filter((id) => changes(id, incident)) }))
    .filter((group) => group.ids.length > 0);
  const ids = groups.flatMap((group) => group.ids);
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
  const records = groups.map((group) =>
    [by, reason, Math.round(at), group.ids.join(" "), group.incident ?? []].flat(),
  );
  return { ...others, acks: [...acks, ...records] };
}

/** Preserves records that this version cannot parse. */
export function withoutAcknowledgements(
  decisions: StoredDecisions,
  ids: ReadonlySet<string>,
): StoredDecisions {
  const acks = (decisions.acks ?? []).flatMap((item) => {
    const record = recordSchema.safeParse(item).data;
    if (record === undefined) return [item];
    const [by, reason, at, text, ...rest] = record;
    const remaining = text.split(" ").filter((id) => !ids.has(id));
    return remaining.length === 0 ? [] : [[by, reason, at, remaining.join(" "), ...rest]];
  });
  return { ...decisions, acks };
}

/** By alert ID. */
export function readAcknowledgements({
  acks = [],
}: StoredDecisions): ReadonlyMap<string, StoredAcknowledgement> {
  const known = new Map<string, StoredAcknowledgement>();
  for (const item of acks) {
    const record = recordSchema.safeParse(item).data;
    if (record === undefined) continue;
    const [by, reason, at, ids, incident] = record;
    for (const id of ids.split(" "))
      known.set(id, { by, reason, at, ...(typeof incident === "string" && { incident }) });
  }
  return known;
}

/** Evaluated on every read, so that a node that outlasts its incident is notified even if nothing can be stored. */
export function acknowledgementOf(
  { id, explainedBy }: Pick<Alert, "id" | "explainedBy">,
  known: ReadonlyMap<string, StoredAcknowledgement>,
  parentOf: (id: string | null) => string | null | undefined,
): Acknowledgement | null {
  const stored = known.get(id);
  if (stored === undefined) return null;
  const { incident = explainedBy, ...acknowledgement } = stored;
  return incident === explainedBy || incident === parentOf(explainedBy) ? acknowledgement : null;
}
