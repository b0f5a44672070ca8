// core: pure
import type { AuditEntry } from "@ringrift/protocol/internal";
import type { AuditTable, Positions } from "./audit-table.ts";

/** Tracks how far each peer has been searched for the gaps of one table, so that a gap it shares is not requested in a loop. */
export class AuditRepair {
  readonly #searched = new Map<string, Map<string, number>>();

  /** The table's positions, each moved back to the next gap that the peer may fill. Null if there is none. */
  positions(table: AuditTable, peer: string): Positions | null {
    const rewound = new Map<string, number>();
    for (const { source, first, last } of table.gaps()) {
      const searched = this.#searched.get(peer)?.get(source) ?? 0;
      if (last > searched && !rewound.has(source)) rewound.set(source, Math.max(first - 1, searched));
    }
    return rewound.size === 0
      ? null
      : table.positions().map(([source, seq]) => [source, rewound.get(source) ?? seq]);
  }

  /** Call it before the entries are added. */
  onPage(table: AuditTable, peer: string, entries: readonly AuditEntry[]): void {
    const searched = this.#searched.get(peer) ?? new Map<string, number>();
    this.#searched.set(peer, searched);
    const gaps = Map.groupBy(table.gaps(), ({ source }) => source);
    for (const { source, seq } of entries)
      if (gaps.has(source) && seq <= table.position(source))
        searched.set(source, Math.max(seq, searched.get(source) ?? 0));
  }

  /** Searches all peers again. */
  restart(): void {
    this.#searched.clear();
  }
}
