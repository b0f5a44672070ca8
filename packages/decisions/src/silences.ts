// core: pure

import { silencedNodes } from "@ringrift/presentation/internal";
import { RingRiftError, type Silence } from "@ringrift/protocol";
import { z } from "zod";
import type { ProposalOf } from "./proposal-schema.ts";
import type { StoredDecisions } from "./stored-decisions.ts";

export const maxSilences = 100;
const maxSilenceSeconds: number = 30 * 86_400;

/**
 * The fields of {@link Silence} in order, with an empty string for a missing one. The format is compact because 100
 * silences must fit. A newer version may add fields.
 */
const text = z.string();
const recordSchema = z.tuple([text, text, text, text, text, text, z.number(), z.number()], z.unknown());

/** Versions up to 0.4.0 stored this after a list of several nodes. */
const listEnd = ",*";

/** Includes expired silences that have not been removed yet. */
export function readSilences({ silences = [] }: StoredDecisions): readonly Silence[] {
  return silences.flatMap((item) => readRecord(item) ?? []);
}

function validateSilence({ node = "", kind = "", label = "", at, until }: Omit<Silence, "id">): void {
  const matchesAll = (part: string): boolean => /^\**$/.test(part);
  const matchesAllNodes = node === "" || silencedNodes(node).some(matchesAll);
  if (matchesAllNodes && matchesAll(kind) && matchesAll(label.slice(label.indexOf("=") + 1)))
    throw new RingRiftError("This silence would mute every alert in the cluster.", {
      code: "SILENCE_FITS_ALL",
      nextStep: "Specify a node, fault kind or label, such as gpu-03, gpu_lost or rack=r12.",
    });
  if (until <= at || until - at > maxSilenceSeconds)
    throw new RingRiftError(
      until <= at
        ? "This silence would expire before it starts."
        : `This silence would last ${Math.round((until - at) / 86_400)} days.`,
      { code: "SILENCE_TOO_LONG", nextStep: "Choose an end time within the next 30 days." },
    );
}

/** @throws RingRiftError `SILENCE_FITS_ALL`, `SILENCE_TOO_LONG`, `TOO_MANY_SILENCES` */
export function applySilence(
  decisions: StoredDecisions,
  proposal: ProposalOf<"silence" | "end_silence">,
): StoredDecisions {
  const { id } = proposal;
  const others = withoutSilences(decisions, (silence) => silence.id === id);
  if (proposal.type === "end_silence") return others;
  validateSilence(proposal);
  const { silences: kept = [] } = others;
  if (kept.length >= maxSilences)
    throw new RingRiftError(`The limit of ${kept.length} silences has been reached.`, {
      code: "TOO_MANY_SILENCES",
      nextStep: "Expire unused silences, or cover many nodes with one wildcard or label silence.",
    });
  const { node = "", kind = "", label = "", by, reason, at, until } = proposal;
  const record = [id, node, kind, label, by, reason, Math.round(at), Math.round(until)];
  return { ...decisions, silences: [...kept, record] };
}

/** Preserves records that this version cannot parse. */
export function withoutSilences(
  decisions: StoredDecisions,
  shouldRemove: (silence: Silence) => boolean,
): StoredDecisions {
  const before = decisions.silences ?? [];
  const remaining = before.filter((item) => {
    const silence = readRecord(item);
    return silence === null || !shouldRemove(silence);
  });
  return remaining.length === before.length ? decisions : { ...decisions, silences: remaining };
}

function readRecord(item: unknown): Silence | null {
  const record = recordSchema.safeParse(item).data;
  if (record === undefined) return null;
  const [id, node, kind, label, by, reason, at, until] = record;
  return {
    id,
    ...(node === "" ? {} : { node: node.endsWith(listEnd) ? node.slice(0, -listEnd.length) : node }),
    ...(kind === "" ? {} : { kind }),
    ...(label === "" ? {} : { label }),
    by,
    reason,
    at,
    until,
  };
}
