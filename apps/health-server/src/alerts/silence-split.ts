import { createHash } from "node:crypto";
import { drainSilencePrefix, maxSilencedLength } from "@ringrift/presentation/internal";
import { RingRiftError, type Silence } from "@ringrift/protocol";
import { matchNodeList } from "@ringrift/protocol/internal";

/** About half of the replicated state, which also holds acknowledgements and receivers. */
const maxParts = 24;

/**
 * Resolves a silence's node list into the form that every released server understands: case-sensitive names and wildcards,
 * separated by commas. A list that is too long for one silence is split across several.
 *
 * @param warn Receives the parts that match no node, as long as another part does.
 * @throws RingRiftError `SILENCE_FITS_NONE`, `NODE_LIST_INVALID`
 */
export function splitSilence(
  silence: Silence,
  known: readonly string[],
  warn: (text: string) => void,
): readonly Silence[] {
  if (silence.node === undefined) return [silence];
  const lists: string[] = [];
  for (const pattern of patternsOf(silence.node, known, warn)) {
    const hasRoom = (lists.at(-1)?.length ?? maxSilencedLength) + pattern.length < maxSilencedLength;
    lists.push(hasRoom ? `${lists.pop()},${pattern}` : pattern);
  }
  if (lists.length > maxParts)
    throw new RingRiftError("Too many nodes to silence by name. Nothing was silenced.", {
      code: "NODE_LIST_INVALID",
      nextStep: "Use a wildcard such as gpu-*, or a label.",
    });
  return lists.map((node, index) => ({ ...silence, node, id: partId(silence.id, index) }));
}

function patternsOf(list: string, known: readonly string[], warn: (text: string) => void): readonly string[] {
  const { ids, patterns, warnings } = matchNodeList(list, known);
  if (ids.length === 0 && !patterns.includes("*"))
    throw new RingRiftError(`${warnings.join(" ")} Nothing was silenced.`, {
      code: patterns.length === 0 ? "NODE_LIST_INVALID" : "SILENCE_FITS_NONE",
    });
  for (const warning of warnings) warn(warning);
  return patterns;
}

/** Deterministic, so that a retried request replaces its own silences. */
function partId(id: string, index: number): string {
  return index === 0 ? id : shortHash(`${id} ${index}`);
}

export function asDrainSilence(silence: Silence): Silence {
  return { ...silence, id: drainSilencePrefix + shortHash(silence.id) };
}

function shortHash(text: string): string {
  return createHash("sha256").update(text).digest("hex").slice(0, 8);
}
