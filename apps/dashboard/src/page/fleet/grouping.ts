import type { LiveNode } from "@ringrift/protocol/internal";

/** Nodes that belong together, by name. */
export interface Group {
  /** Empty where nodes are not grouped. */
  readonly name: string;
  readonly nodes: readonly string[];
}

const natural = new Intl.Collator("en", { numeric: true });

/** The labels by which the map can be grouped: those that more than one node shares. */
export function groupings(nodes: Iterable<LiveNode>): readonly string[] {
  const values = new Map<string, Set<string>>();
  let total = 0;
  for (const { labels } of nodes) {
    total += 1;
    for (const [name, value] of Object.entries(labels)) {
      const known = values.get(name);
      if (known === undefined) values.set(name, new Set([value]));
      else known.add(value);
    }
  }
  return [...values]
    .filter(([, known]) => known.size < total || total === 1)
    .map(([name]) => name)
    .sort();
}

export function groupNodes(nodes: Iterable<LiveNode>, by: string): readonly Group[] {
  const groups = new Map<string, string[]>();
  for (const { id, labels } of nodes) {
    const name = by === "" ? "" : (labels[by] ?? `no ${by}`);
    const known = groups.get(name);
    if (known === undefined) groups.set(name, [id]);
    else known.push(id);
  }
  return [...groups]
    .map(([name, ids]) => ({ name, nodes: ids.sort(natural.compare) }))
    .sort((a, b) => natural.compare(a.name, b.name));
}
