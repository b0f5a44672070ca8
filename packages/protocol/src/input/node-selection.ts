// core: pure
import { RingRiftError } from "../health/errors.ts";
import { matchesGlob } from "./glob.ts";

/** Each wildcard is compared with every node. */
const maxWildcards = 1000;
const maxReported = 10;

/**
 * Maps each name or `*` pattern to the IDs that it matches, if any. Letter case is ignored unless there is an exact match.
 *
 * @throws RingRiftError `NODE_LIST_INVALID` for an ambiguous name or too many wildcards.
 */
export function matchNodes(
  names: readonly string[],
  known: readonly string[],
): ReadonlyMap<string, readonly string[]> {
  if (names.filter((name) => name.includes("*")).length > maxWildcards)
    throw invalid(`Invalid node list: more than ${maxWildcards} wildcards.`);
  const ids = [...new Set(known)];
  const byLowerCase = Map.groupBy(ids, (id) => id.toLowerCase());
  const match = (name: string): readonly string[] => {
    const lower = name.toLowerCase();
    const isPattern = name.includes("*");
    const loose = isPattern
      ? ids.filter((id) => matchesGlob(lower, id.toLowerCase()))
      : (byLowerCase.get(lower) ?? []);
    const exact = loose.filter((id) => matchesGlob(name, id));
    if (exact.length > 0) return exact;
    if (!isPattern && loose.length > 1) throw invalid(`Ambiguous node ${name}: matches ${loose.join(", ")}.`);
    return loose;
  };
  return new Map(names.map((name) => [name, match(name)]));
}

/** The IDs that the names match. @throws RingRiftError `NODE_UNKNOWN` if any name matches nothing, and as {@link matchNodes} */
export function selectNodes(names: readonly string[], known: readonly string[]): readonly string[] {
  return [...new Set([...matchAll(names, known).values()].flat())];
}

/** Like {@link selectNodes}, but keeps wildcards as case-sensitive patterns, so that they cover nodes that join later. */
export function nodePatterns(names: readonly string[], known: readonly string[]): readonly string[] {
  const patterns = [...matchAll(names, known)].flatMap(([name, ids]) => {
    const spellings = [name, name.toLowerCase(), name.toUpperCase()];
    return spellings.find((pattern) => ids.every((id) => matchesGlob(pattern, id))) ?? ids;
  });
  return [...new Set(patterns)];
}

function matchAll(names: readonly string[], known: readonly string[]): ReturnType<typeof matchNodes> {
  const matches = matchNodes(names, known);
  const missing = names.filter((name) => name !== "*" && matches.get(name)?.length === 0);
  if (missing.length === 0) return matches;
  const more = missing.length > maxReported ? ` and ${missing.length - maxReported} more` : "";
  throw new RingRiftError(`No node matches ${missing.slice(0, maxReported).join(", ")}${more}.`, {
    code: "NODE_UNKNOWN",
    nextStep: "List nodes with: ringrift nodes",
  });
}

function invalid(message: string): RingRiftError {
  return new RingRiftError(message, { code: "NODE_LIST_INVALID" });
}
