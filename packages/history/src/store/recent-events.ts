// core: pure
import type { KnownStart, ListedEvent } from "@ringrift/protocol";
import { fitsFilter } from "../core/event-filter.ts";
import type { EventQuery, QueuedEvent } from "../event-store.ts";

/** The last events in memory: those that wait until they are stored, and stored ones for when the file cannot be read. */
export class RecentEvents {
  readonly #limit: number;
  #events: QueuedEvent[] = [];
  /** How many at the end of the list are not stored. */
  #waiting = 0;
  #dropped = 0;
  /** Of each start with a dropped event, the lowest dropped number. */
  readonly #gaps = new Map<string, number>();

  readonly #onOverflow: ((dropped: readonly QueuedEvent[]) => void) | undefined;

  constructor(limit: number, onOverflow?: (dropped: readonly QueuedEvent[]) => void) {
    this.#onOverflow = onOverflow;
    this.#limit = limit;
  }

  get waiting(): number {
    return this.#waiting;
  }

  /** Events that were never stored because there were too many. */
  get dropped(): number {
    return this.#dropped;
  }

  add(events: readonly ListedEvent[]): void {
    for (const event of events) this.#events.push(event);
    this.#waiting += events.length;
    // Some more than the limit may stay, so that not each event moves the whole list.
    if (this.#events.length < this.#limit * 1.1) return;
    const gone = this.#events.splice(0, this.#events.length - this.#limit);
    const stored = this.#events.length + gone.length - this.#waiting;
    if (gone.length <= stored) return;
    this.#waiting -= gone.length - stored;
    this.#drop(gone.slice(stored));
    this.#onOverflow?.(gone.slice(stored));
  }

  /** A repair has taken over the dropped events. */
  forgetGaps(): void {
    this.#gaps.clear();
  }

  #drop(events: readonly ListedEvent[]): void {
    this.#dropped += events.length;
    for (const event of events) {
      const key = keyOf(event);
      this.#gaps.set(key, Math.min(event.number, this.#gaps.get(key) ?? event.number));
    }
  }

  /** The oldest events that wait. */
  next(count: number): readonly QueuedEvent[] {
    const from = this.#events.length - this.#waiting;
    return this.#events.slice(from, from + count);
  }

  /** Up to the last event in `events`, all that waited are stored. */
  stored(events: readonly ListedEvent[]): void {
    const last = events.at(-1);
    if (last === undefined) return;
    const index = this.#events.lastIndexOf(last);
    if (index >= 0) this.#waiting = Math.min(this.#waiting, this.#events.length - 1 - index);
  }

  /** A new file took the place of the one that held them. */
  storeAgain(): void {
    this.#waiting = this.#events.length;
  }

  /** Gives up events that cannot be stored whatever is tried. */
  refuse(events: readonly ListedEvent[]): void {
    const before = this.#waiting;
    this.stored(events);
    this.#drop(events.slice(events.length - (before - this.#waiting)));
  }

  /** A start is known no further than up to its first dropped event, so that others send what is missing. */
  limited(start: KnownStart): KnownStart {
    const gap = this.#gaps.get(keyOf(start));
    return gap === undefined ? start : { ...start, upTo: Math.min(start.upTo, gap - 1) };
  }

  /** Those that wait, or all, that `query` asks for; without its limit. */
  select(query: EventQuery, which: "waiting" | "all"): readonly ListedEvent[] {
    const { after = -Infinity } = query;
    const events = which === "all" ? this.#events : this.next(this.#waiting);
    // A backfilled event can be a duplicate, and its `seq` is not final.
    return events.filter((event) => !event.isBackfill && event.seq > after && fitsFilter(event, query));
  }
}

function keyOf({ emitter, start }: KnownStart | ListedEvent): string {
  return `${start} ${emitter}`;
}
