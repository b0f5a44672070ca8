// core: pure
import { RingRiftError, type Shape } from "@ringrift/protocol";
import { credentialTypes, type Revocation, type Revocations } from "@ringrift/protocol/internal";
import { z } from "zod";
import type { StoredDecisions } from "./stored-decisions.ts";

/** Characters of the replicated state: about 600 nodes with 8-character names. */
const maxStoredLength = 12_000;
const maxSources = 64;

const node = z.string().regex(/^[\w.:@[\]-]{1,128}$/, "invalid node ID");
const fields = { node, at: z.int().min(0), sources: z.array(z.string().regex(/^[\w-]{8}$/)).max(maxSources) };

export const revocationProposals = [
  z.strictObject({
    type: z.literal("revoke"),
    ...fields,
    credential: z.enum(credentialTypes),
    /** `sources` lists everything that is still trusted, so entries of other sources may be dropped. */
    mayPrune: z.boolean(),
  }),
  /** Lifts the block of the revocation made at `at`. */
  z.strictObject({ type: z.literal("readmit"), ...fields }),
  z.strictObject({ type: z.literal("unrevoke"), node }),
] as const;
type RevocationProposal = Shape<(typeof revocationProposals)[number]>;

/** A node has at most two entries: a blocking one, and the previous one for `unrevoke` to restore. */
interface Entry extends Revocation {
  readonly node: string;
}

export function readRevocations(decisions: StoredDecisions): Revocations {
  return new Map(readEntries(decisions).map(({ node, ...revocation }) => [node, revocation]));
}

/** @throws RingRiftError `TOO_MANY_REVOKED`, `NOT_REVOKED` */
export function applyRevocation(decisions: StoredDecisions, proposal: RevocationProposal): StoredDecisions {
  const { node } = proposal;
  const entries = readEntries(decisions);
  const last = entries.findLast((entry) => entry.node === node);
  if (proposal.type === "unrevoke") {
    if (last?.isBlocked !== true) throw notRevoked(node);
    return { ...decisions, revoked: writeEntries(entries.filter((entry) => entry !== last)) };
  }
  const sources = [...new Set([...(last?.sources ?? []), ...proposal.sources])].slice(-maxSources);
  if (proposal.type === "readmit") {
    if (last?.isBlocked !== true) throw notRevoked(node);
    if (last.at !== proposal.at)
      throw new RingRiftError(`Node ${node} was revoked again in the meantime.`, { code: "AGREED_MOVED" });
    const others = entries.filter((entry) => entry.node !== node);
    return { ...decisions, revoked: writeEntries([...others, { ...last, sources, isBlocked: false }]) };
  }
  if (last?.isBlocked === true) return decisions;
  // A generation must never repeat, whatever the clock does.
  const at = Math.max(proposal.at, (last?.at ?? 0) + 1);
  const added = { node, at, sources, credential: proposal.credential, isBlocked: true };
  const needed = entries.filter(
    (entry) => !proposal.mayPrune || entry.sources.some((source) => proposal.sources.includes(source)),
  );
  // Pruning is the last resort, because a key that was removed by mistake may be restored.
  for (const kept of [entries, needed]) {
    const revoked = writeEntries([...kept, added]);
    if (JSON.stringify(revoked).length <= maxStoredLength) return { ...decisions, revoked };
  }
  throw new RingRiftError(`Node ${node} was not revoked: the revocation list is full.`, {
    code: "TOO_MANY_REVOKED",
    nextStep:
      "Rotate the keys or the CA without this node, which also frees the list. See `ringrift manual node-keys`.",
  });
}

/** The proposals that merge the newer revocations of `own` into `agreed`. */
export function missingRevocations(own: Revocations, agreed: Revocations): RevocationProposal[] {
  return [...own].flatMap(([node, { at, sources, credential, isBlocked }]): RevocationProposal[] => {
    if (at <= (agreed.get(node)?.at ?? 0)) return [];
    const revoke = { type: "revoke", node, at, sources, credential, mayPrune: false } as const;
    return isBlocked ? [revoke] : [revoke, { type: "readmit", node, at, sources }];
  });
}

function notRevoked(node: string): RingRiftError {
  return new RingRiftError(`Node ${node} is not revoked.`, {
    code: "NOT_REVOKED",
    nextStep: "List revoked nodes with: ringrift members",
  });
}

/** Grouped by sources. An entry is `NODE TIME TYPE`, with the time in base 36 and a final `+` after readmission. */
function writeEntries(entries: readonly Entry[]): StoredDecisions["revoked"] {
  if (entries.length === 0) return undefined;
  const text = ({ node, at, credential, isBlocked }: Entry): string =>
    `${node} ${at.toString(36)} ${credentialTypes.indexOf(credential)}${isBlocked ? "" : "+"}`;
  const groups = Map.groupBy(entries, ({ sources }) => sources.join(" "));
  return Object.fromEntries([...groups].map(([sources, group]) => [sources, group.map(text)]));
}

/** Oldest first. */
function readEntries({ revoked = {} }: StoredDecisions): Entry[] {
  const entries = Object.entries(revoked).flatMap(([group, texts]) => {
    const sources = group === "" ? [] : group.split(" ");
    return texts.map((text): Entry => {
      const [node = "", time = "", type = ""] = text.split(" ");
      const credential = credentialTypes[Number.parseInt(type, 10)] ?? "unknown";
      return {
        node,
        at: Number.parseInt(time, 36) || 0,
        sources,
        credential,
        isBlocked: !type.endsWith("+"),
      };
    });
  });
  return entries.sort((a, b) => a.at - b.at);
}
