import { setTimeout as sleep } from "node:timers/promises";
import {
  type EventOccurrence,
  HealthCheckBase,
  type KnownStart,
  type ListedEvent,
  type RecordedEvent,
} from "@ringrift/protocol";
import { checkEventData, type JobErrorDetail, maskEvent } from "@ringrift/protocol/internal";
import { findEvents } from "./core/event-filter.ts";
import { KnownStarts } from "./core/known-starts.ts";
import type { EventQuery, EventStore, QueuedEvent, StoredBefore } from "./event-store.ts";

export interface EventLogOptions {
  /** The node id of this program, and a number that is higher than that of each earlier start. */
  readonly emitter: string;
  readonly start: number;
  readonly store: EventStore;
  /** The host's clock as it is now, in seconds since 1970. */
  readonly wallSeconds: () => number;
  /**
   * How many of the newest events also stay in memory, for readers that follow them; 1,000 by
   * default.
   */
  readonly inMemory?: number;
  /** What readers get of job errors; `masked` by default. Older versions sent and stored them unmasked. */
  readonly jobErrors?: JobErrorDetail;
}

/** Times are Unix timestamps. */
export interface HistoryCoverage {
  /** Why events from this time on may be missing. Undefined if they are complete. */
  incomplete(since?: number): string | undefined;
  /** When the uninterrupted history begins; 0 if unknown. */
  recordedSince(): number;
}

/** The log starts without a disk that hangs, and adds the stored bounds once they are readable. */
const openMs = 10_000;

/**
 * Every event that this program knows, its own and those of others. `seq` is its place in this log:
 * when it arrived, in milliseconds since 1970. So a reader that moves to another program's log
 * finds its place within the difference of their clocks.
 */
export class EventLog extends HealthCheckBase {
  readonly #options: EventLogOptions;
  readonly #known = new KnownStarts();
  readonly #newest: ListedEvent[] = [];
  readonly #listeners = new Set<() => void>();
  readonly #ownListeners = new Set<(event: RecordedEvent) => void>();
  readonly #backfillListeners = new Set<(events: readonly RecordedEvent[]) => void>();
  #isLoaded = false;
  #lastSeq = 0;
  #lastNumber = 0;
  /** Own events until it is known where the log of the earlier run ends; null from then on. */
  #early: RecordedEvent[] | null = [];
  readonly #opened = Promise.withResolvers<void>();

  /** @internal A server's repair replaces it. */
  coverage: HistoryCoverage = { incomplete: () => undefined, recordedSince: () => 0 };
  /** @internal Received events from before this time are history rather than news. */
  backfillBefore = (): number => Number.NEGATIVE_INFINITY;

  constructor(options: EventLogOptions) {
    super();
    this.#options = options;
  }

  /**
   * Reads what an earlier run stored. Own events can be recorded before, events of others only
   * afterwards.
   */
  async open(): Promise<void> {
    const opening = this.#options.store.open();
    if (opening instanceof Promise) {
      const hung = new AbortController();
      const timeout = sleep(openMs, undefined, { signal: hung.signal, ref: false });
      // The store has logged what it could not read. The log works without it.
      await Promise.race([opening.then((stored) => this.#load(stored)), timeout]).catch(() => undefined);
      hung.abort();
    } else this.#load(opening);
    this.#begin();
  }

  /** @internal False while the store has not been read. */
  get isLoaded(): boolean {
    return this.#isLoaded;
  }

  /** @internal Reads the store if `open` could not. Never rejects. */
  async retryOpen(): Promise<void> {
    const { store } = this.#options;
    try {
      if (!this.#isLoaded) this.#load(await store.open());
    } catch {
      // The store reports its own problem.
    }
  }

  #load({ lastSeq, starts }: StoredBefore): void {
    for (const start of starts) this.#known.raise(start);
    this.#lastSeq = Math.max(this.#lastSeq, lastSeq);
    this.#isLoaded = true;
  }

  #begin(): void {
    const early = this.#early ?? [];
    this.#early = null;
    const last = early.at(-1);
    if (last !== undefined) this.#add(early, { ...this.#own, upTo: last.number });
    this.#opened.resolve();
  }

  /** Resolves once it is known what the earlier run stored. */
  get opened(): Promise<void> {
    return this.#opened.promise;
  }

  /** `seq` of the newest event; 0 before the first. */
  get lastSeq(): number {
    return this.#lastSeq;
  }

  /** Up to which number all events of each start are known. */
  get known(): KnownStarts {
    return this.#known;
  }

  /**
   * Records what this program saw.
   *
   * @throws RingRiftError `EVENT_INVALID` when the data does not match the event's schema.
   */
  record(occurrence: EventOccurrence, time: number, epoch: string | null): void {
    checkEventData(occurrence);
    this.#lastNumber += 1;
    const number = this.#lastNumber;
    const { name, data } = occurrence;
    const event: RecordedEvent = { ...this.#own, number, time, epoch, name, data: { ...data } };
    if (this.#early === null) this.#add([event], { ...this.#own, upTo: number });
    else this.#early.push(event);
    for (const listener of this.#ownListeners) listener(event);
  }

  /**
   * Takes over the next events of another program. `known` says up to which number all are known
   * then.
   */
  take(events: readonly RecordedEvent[], known: KnownStart): void {
    const upTo = this.#known.upTo(known.emitter, known.start);
    this.#accept(
      events.filter(({ number }) => number > upTo),
      known,
      upTo,
    );
  }

  /** @internal Like `take`, but it also stores events below the bound, which the store may have lost. */
  restore(events: readonly RecordedEvent[], known: KnownStart): void {
    const { emitter, start } = known;
    if (this.#known.isForgotten(emitter, start)) this.#backfill(events);
    else this.#accept(events, known, this.#known.upTo(emitter, start));
  }

  /** @internal Calls `listener` with past events that are new to this process. Subscribers do not get them. */
  onBackfilled(listener: (events: readonly RecordedEvent[]) => void): void {
    this.#backfillListeners.add(listener);
  }

  #accept(events: readonly RecordedEvent[], known: KnownStart, seenUpTo: number): void {
    const before = this.backfillBefore();
    const { past = [], live = [] } = Object.groupBy(events, ({ number, time }) =>
      number <= seenUpTo || time < before ? "past" : "live",
    );
    this.#backfill(past);
    this.#add(
      live.map((event) => maskEvent(event)),
      known,
    );
    const unseen = past.filter(({ number }) => number > seenUpTo);
    if (unseen.length > 0) for (const listener of this.#backfillListeners) listener(unseen);
  }

  /** Stores events at the position of their time, so that they are neither streamed nor listed as the newest. */
  #backfill(events: readonly RecordedEvent[]): void {
    if (events.length === 0) return;
    const { store, wallSeconds } = this.#options;
    const now = wallSeconds();
    this.#lastSeq = Math.max(this.#lastSeq, Math.floor(now * 1000));
    const placed = events.map(
      (event): QueuedEvent => ({
        ...maskEvent(event),
        seq: Math.max(1, Math.floor(Math.min(event.time, now) * 1000)),
        isBackfill: true,
      }),
    );
    store.append(placed, []);
  }

  /** The newest events, which are in memory. */
  get newest(): readonly ListedEvent[] {
    return this.#newest;
  }

  /** Events in the order in which they came here. */
  async query(query: EventQuery): Promise<readonly ListedEvent[]> {
    const { after } = query;
    const [first] = this.#newest;
    if (after !== undefined && (after >= this.#lastSeq || (first !== undefined && after >= first.seq)))
      return findEvents(this.#newest, query);
    return this.masked(await this.#options.store.query(query));
  }

  /** Events of one start, numbered above `after`, for another program. */
  async ofStart(
    emitter: string,
    start: number,
    after: number,
    limit: number,
  ): Promise<readonly RecordedEvent[]> {
    return this.masked(await this.#options.store.ofStart(emitter, start, after, limit));
  }

  /** Calls `listener` whenever there are new events. Returns a function that ends this. */
  subscribe(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Calls `listener` with each event that this program records itself. */
  onRecorded(listener: (event: RecordedEvent) => void): void {
    this.#ownListeners.add(listener);
  }

  async close(): Promise<void> {
    await this.#options.store.close();
  }

  get #own(): Pick<KnownStart, "emitter" | "start"> {
    const { emitter, start } = this.#options;
    return { emitter, start };
  }

  /** @internal */
  masked<Event extends RecordedEvent>(events: readonly Event[]): Event[] {
    return events.map((event) => maskEvent(event, this.#options.jobErrors));
  }

  #add(events: readonly RecordedEvent[], known: KnownStart): void {
    const { store, wallSeconds, inMemory = 1000 } = this.#options;
    const listed = events.map((event): ListedEvent => {
      this.#lastSeq = Math.max(this.#lastSeq + 1, Math.floor(wallSeconds() * 1000));
      return { ...event, seq: this.#lastSeq };
    });
    this.#known.raise(known);
    store.append(listed, [known]);
    const problem = store.problem();
    if (problem === null) this.recordSuccess();
    else this.recordError(problem);
    if (listed.length === 0) return;
    this.#newest.push(...this.masked(listed));
    this.#newest.splice(0, this.#newest.length - inMemory);
    for (const listener of this.#listeners) listener();
  }
}
