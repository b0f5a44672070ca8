// core: pure
import { commonLabel } from "./common-label.ts";
import type { AlertNode } from "./visibility.ts";

const maxSummaryLength = 80;
const maxNamed = 5;

/** Names the nodes' common label: "20 nodes went down together, all in rack r12". */
export function outageSummary(ids: ReadonlySet<string | null>, nodes: readonly AlertNode[]): string {
  const stopped = nodes.filter(({ id }) => ids.has(id));
  const others = nodes.filter(({ id, state }) => state !== "retired" && !ids.has(id));
  if (others.length === 0) return `All ${stopped.length} nodes went down together`;
  const what = `${stopped.length} nodes went down together`;
  const common = commonLabel(stopped, others);
  if (common === null) return `${what}, with no label in common`;
  const { name, values, count } = common;
  const who = count === stopped.length ? "all" : `${count} of them`;
  const named = `${what}, ${who} in ${values.length === 1 ? name : plural(name)} ${list(values)}`;
  return named.length <= maxSummaryLength ? named : `${what}, ${who} in ${values.length} ${plural(name)}`;
}

export function outageEvidence(ids: readonly string[]): string {
  return `Currently down: ${shortNodeList(ids)}`;
}

export function shortNodeList(ids: readonly string[], limit: number = maxNamed): string {
  const more = ids.length - limit;
  const named = ids.slice(0, limit).join(", ");
  return `${named}${more > 0 ? ` and ${more} more` : ""}`;
}

function plural(name: string): string {
  return /(?:s|x|ch|sh)$/.test(name) ? `${name}es` : `${name}s`;
}

function list(values: readonly string[]): string {
  return values.length < 2 ? values.join("") : `${values.slice(0, -1).join(", ")} and ${values.at(-1)}`;
}
