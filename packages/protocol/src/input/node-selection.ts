// core: pure
import { errorText, RingRiftError } from "../health/errors.ts";
import { matchesGlob } from "./glob.ts";
import { expandNodeList } from "./node-list.ts";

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
  const matches = matchNodes(names, known);
  const problem = unmatchedText(matches);
  if (problem !== null)
    throw new RingRiftError(problem, { code: "NODE_UNKNOWN", nextStep: "List nodes with: ringrift nodes" });
  return [...new Set([...matches.values()].flat())];
}

interface ListMatches {
  readonly ids: readonly string[];
  /** Case-sensitive names and wildcards. They also cover nodes that join later. */
  readonly patterns: readonly string[];
  /** One sentence for each malformed part, and one for the unknown names. */
  readonly warnings: readonly string[];
}

/** Resolves the node list of a filter or silence, which may name nodes that are absent. @throws as {@link matchNodes} */
export function matchNodeList(list: string, known: readonly string[]): ListMatches {
  const warnings: string[] = [];
  const matches = matchNodes(
    expandNodeList(list, (error) => warnings.push(errorText(error))),
    known,
  );
  const patterns = [...matches].flatMap(([name, ids]) => {
    const spellings = [name, name.toLowerCase(), name.toUpperCase()];
    return spellings.find((pattern) => ids.every((id) => matchesGlob(pattern, id))) ?? ids;
  });
  return {
    ids: [...new Set([...matches.values()].flat())],
    patterns: [...new Set(patterns)],
    warnings: warnings.concat(unmatchedText(matches) ?? []),
  };
}

function unmatchedText(matches: ReturnType<typeof matchNodes>): string | null {
  const missing = [...matches].flatMap(([name, ids]) => (name !== "*" && ids.length === 0 ? name : []));
  if (missing.length === 0) return null;
  const more = missing.length > maxReported ? ` and ${missing.length - maxReported} more` : "";
  return `No node matches ${missing.slice(0, maxReported).join(", ")}${more}.`;
}

function invalid(message: string): RingRiftError {
  return new RingRiftError(message, { code: "NODE_LIST_INVALID" });
}
