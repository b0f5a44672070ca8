// core: pure
import { type AuditEntry, maxAuditSources } from "@ringrift/protocol/internal";

export type Positions = readonly (readonly [source: string, seq: number])[];

/** UTF-16 units. At 3 bytes each, a page still fits into a frame. */
const pageLength = 64 * 1024;
/** Trimming sorts all entries, so it is done in batches. */
const slack = 1.1;

/** Missing sequence numbers of a source, inclusive. */
export interface Gap {
  readonly source: string;
  readonly first: number;
  readonly last: number;
}

/** The newest entries of one category. */
export class AuditTable {
  readonly #limit: number;
  #bySource = new Map<string, AuditEntry[]>();
  /** Outlasts trimming, so that deleted entries are not pulled again. The least recently used source comes first. */
  readonly #positions = new Map<string, number>();
  readonly #endedSessions = new Set<string | undefined>();
  #oldestAt = Number.POSITIVE_INFINITY;
  #size = 0;

  constructor(limit: number) {
    this.#limit = limit;
  }

  get size(): number {
    return this.#size;
  }

  /** Entries before this time may have been deleted. Null while the table is not full. */
  get completeSince(): number | null {
    return this.#size >= this.#limit ? this.#oldestAt : null;
  }

  /** False for an entry that is already known, or was trimmed. */
  add(entry: AuditEntry): boolean {
    if (entry.seq <= this.position(entry.source)) {
      const list = this.#bySource.get(entry.source) ?? [];
      if (list[indexOf(list, entry.seq)]?.seq === entry.seq || entry.at <= (this.completeSince ?? 0))
        return false;
    } else {
      this.#positions.delete(entry.source);
      this.#positions.set(entry.source, entry.seq);
    }
    this.#insert(entry);
    if (this.#size > this.#limit * slack) this.#trim();
    return true;
  }

  /** In ascending order for each source. A gap at the start can also be due to retention. */
  gaps(): Gap[] {
    return [...this.#bySource].flatMap(([source, list]) => {
      const isConsecutive = (list.at(-1)?.seq ?? 0) - (list[0]?.seq ?? 0) < list.length;
      return (isConsecutive ? list.slice(0, 1) : list).flatMap(({ seq }, index) => {
        const first = (list[index - 1]?.seq ?? 0) + 1;
        return first < seq ? { source, first, last: seq - 1 } : [];
      });
    });
  }

  /** The number of entries that are known to be lost. */
  missing(): number {
    return this.gaps()
      .filter(({ first }) => first > 1 || this.completeSince === null)
      .reduce((sum, { first, last }) => sum + last - first + 1, 0);
  }

  position(source: string): number {
    return this.#positions.get(source) ?? 0;
  }

  positions(): Positions {
    return [...this.#positions].slice(-maxAuditSources);
  }

  all(): AuditEntry[] {
    return [...this.#bySource.values()].flat();
  }

  hasEnded(session: string): boolean {
    return this.#endedSessions.has(session);
  }

  /** The next page of entries that a peer with these positions lacks. */
  after(positions: Positions): { readonly entries: readonly AuditEntry[]; readonly hasMore: boolean } {
    const known = new Map(positions);
    const entries: AuditEntry[] = [];
    let length = 0;
    // Recent sources first: beyond `maxAuditSources`, a peer no longer lists the oldest.
    for (const [source] of this.positions().toReversed()) {
      const list = this.#bySource.get(source) ?? [];
      const position = known.get(source) ?? 0;
      for (const entry of list.slice(indexOf(list, position + 1))) {
        length += JSON.stringify(entry).length;
        if (length > pageLength) return { entries, hasMore: true };
        entries.push(entry);
      }
    }
    return { entries, hasMore: false };
  }

  #insert(entry: AuditEntry): void {
    const list = this.#bySource.get(entry.source) ?? [];
    this.#bySource.set(entry.source, list);
    list.splice(indexOf(list, entry.seq), 0, entry);
    this.#endedSessions.add(entry.endedSession);
    this.#oldestAt = Math.min(this.#oldestAt, entry.at);
    this.#size += 1;
  }

  #trim(): void {
    const all = this.all();
    const deleted = new Set(all.toSorted((a, b) => a.at - b.at).slice(0, -this.#limit));
    this.#bySource = new Map();
    this.#endedSessions.clear();
    this.#oldestAt = Number.POSITIVE_INFINITY;
    this.#size = 0;
    for (const entry of all) if (!deleted.has(entry)) this.#insert(entry);
  }
}

/** The index of the first entry at or after a sequence number. */
function indexOf(list: readonly AuditEntry[], seq: number): number {
  let [low, high] = [0, list.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((list[middle]?.seq ?? 0) < seq) low = middle + 1;
    else high = middle;
  }
  return low;
}
