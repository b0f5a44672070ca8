// core: pure
import { silencesLabel } from "@ringrift/alerts/internal";
import { byRoleAndId } from "@ringrift/cluster-monitor/internal";
import type { NodeHealth } from "@ringrift/protocol";
import { labelsOf } from "@ringrift/rules/internal";

/** What changes only when a node joins, leaves, is retired, or gets other labels or hardware. */
export class NodeIndex {
  /** Servers first, then in natural order. */
  readonly ids: readonly string[];
  /** The number of agents that are not retired. */
  readonly fleetSize: number;
  /** The agents that have each label, by its name and value. */
  readonly labels = new Map<string, Map<string, string[]>>();
  readonly #positions: ReadonlyMap<string, number>;

  constructor(nodes: readonly NodeHealth[]) {
    const sorted = nodes.toSorted(byRoleAndId);
    const agents = sorted.filter(({ role }) => role === "agent");
    this.ids = sorted.map(({ id }) => id);
    this.fleetSize = agents.filter(({ retired }) => retired === null).length;
    this.#positions = new Map(this.ids.map((id, position) => [id, position]));
    for (const node of agents)
      for (const [name, value] of Object.entries(labelsOf(node))) {
        const values = this.labels.get(name) ?? new Map<string, string[]>();
        if (values.get(value)?.push(node.id) === undefined) values.set(value, [node.id]);
        this.labels.set(name, values);
      }
  }

  positionOf(id: string): number {
    return this.#positions.get(id) ?? this.ids.length;
  }

  /** The IDs in the order of the index, without duplicates. */
  sorted(ids: Iterable<string>): string[] {
    return [...new Set(ids)].sort((a, b) => this.positionOf(a) - this.positionOf(b));
  }

  /** The agents that a silence with this label would match. */
  withLabel(pattern: string): string[] {
    const found: string[][] = [];
    for (const [name, values] of this.labels)
      if (pattern.includes("*") || pattern.startsWith(`${name}=`))
        for (const [value, ids] of values) if (silencesLabel(pattern, { [name]: value })) found.push(ids);
    return this.sorted(found.flat());
  }
}
