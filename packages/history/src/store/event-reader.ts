import type { KnownStart, ListedEvent } from "@ringrift/protocol";
import { errorText } from "@ringrift/protocol/internal";
import type { EventQuery, StoredBefore } from "../event-store.ts";
import {
  edgeStep,
  eventsIn,
  eventsPerOrder,
  knownStartsIn,
  knownStartsStep,
  lastSeqStep,
  ofStartStep,
  queryStep,
  startsPerPage,
} from "./event-table.ts";
import type { HistoryFile } from "./history-file.ts";
import type { RecentEvents } from "./recent-events.ts";
import type { SqlStep } from "./sqlite-worker.ts";

/** Reads in pages, so that no long answer holds up the main thread. @throws HistoryError */
export interface EventReader {
  before(): Promise<StoredBefore>;
  query(query: EventQuery): Promise<readonly ListedEvent[]>;
  ofStart(emitter: string, start: number, after: number, limit: number): Promise<readonly ListedEvent[]>;
}

const minWindowRows = 1000;
const maxWindowRows = 50_000;

export function createEventReader(file: HistoryFile, recent: RecentEvents): EventReader {
  /** `pageAfter` gets the last event so far. */
  async function read(
    limit: number,
    pageAfter: (last: ListedEvent | undefined, size: number) => SqlStep,
  ): Promise<readonly ListedEvent[]> {
    const events: ListedEvent[] = [];
    while (events.length < limit) {
      const size = Math.min(eventsPerOrder, limit - events.length);
      const page = await readPage(pageAfter(events.at(-1), size));
      events.push(...page);
      if (page.length < size) break;
    }
    return events;
  }
  /** A filter can reject millions of rows, so each statement scans one window of them. */
  async function search(query: EventQuery): Promise<readonly ListedEvent[]> {
    let events: readonly ListedEvent[] = [];
    let start: number | null = null;
    for (let rows = minWindowRows; !query.signal?.aborted; rows = Math.min(4 * rows, maxWindowRows)) {
      const edge = ((await file.read(edgeStep(query, start, rows)))?.edge?.[0] ?? null) as number | null;
      events = events.concat(
        await read(query.limit - events.length, (last, size) =>
          queryStep(query, last?.seq ?? start, size, edge),
        ),
      );
      if (edge === null || events.length >= query.limit) break;
      start = edge;
    }
    return events;
  }
  async function readPage(step: SqlStep): Promise<readonly ListedEvent[]> {
    const columns = await file.read(step);
    try {
      return eventsIn(columns);
    } catch (error) {
      throw await file.damaged(errorText(error));
    }
  }

  return {
    before: async () => {
      const [last] = await file.run([lastSeqStep]);
      const starts: KnownStart[] = [];
      for (let page = 0; ; page += 1) {
        const [columns] = await file.run([knownStartsStep(page)]);
        const known = knownStartsIn(columns);
        starts.push(...known);
        if (known.length < startsPerPage) return { lastSeq: Number(last?.lastSeq?.[0] ?? 0), starts };
      }
    },
    query: async (query) => {
      const waiting = recent.select(query, "waiting");
      try {
        const stored = await search(query);
        return cut(union(stored, waiting), query);
      } catch {
        // The problem of the store says why older ones are missing.
        return cut(recent.select(query, "all"), query);
      }
    },
    ofStart: (emitter, start, after, limit) =>
      read(limit, (last, size) => ofStartStep(emitter, start, last?.number ?? after, size)),
  };
}

/** Events may have been stored while the file was read, so some are in both lists. */
function union(stored: readonly ListedEvent[], waiting: readonly ListedEvent[]): readonly ListedEvent[] {
  if (waiting.length === 0) return stored;
  const known = new Set(stored.map(identityOf));
  return [...stored, ...waiting.filter((event) => !known.has(identityOf(event)))];
}

function identityOf({ emitter, start, number }: ListedEvent): string {
  return `${start} ${number} ${emitter}`;
}

/** The newest ones, or the first ones after `after`, in the order of `seq`. */
function cut(events: readonly ListedEvent[], { after, limit }: EventQuery): readonly ListedEvent[] {
  const sorted = events.toSorted((a, b) => a.seq - b.seq);
  return after === undefined ? sorted.slice(Math.max(0, sorted.length - limit)) : sorted.slice(0, limit);
}
