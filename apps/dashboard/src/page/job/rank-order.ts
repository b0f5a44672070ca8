import type { JobRank } from "@ringrift/protocol/internal";

const mostLetters = 9;

/** The ranks of each node, by their numbers, so that each one always has the same place. */
export function nodesInOrder(ranks: readonly JobRank[]): readonly (readonly [string, readonly JobRank[]])[] {
  const last = Number.MAX_SAFE_INTEGER;
  const order = ranks.toSorted(
    (a, b) => (a.rank ?? last) - (b.rank ?? last) || a.node.localeCompare(b.node, "en") || a.pid - b.pid,
  );
  return [...Map.groupBy(order, ({ node }) => node)];
}

/** A node without its domain; of a long name the end, in which nodes differ. */
export function shortName(node: string): string {
  const [host = ""] = node.split(".");
  return host.length <= mostLetters ? host : `…${host.slice(1 - mostLetters)}`;
}
