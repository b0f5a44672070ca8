import type { KnownStart, ListedEvent } from "@ringrift/protocol";

/** Which events somebody asks for. Times are seconds since 1970. */
export interface EventFilter {
  /** Only those that speak of this node. */
  readonly node?: string | undefined;
  readonly names?: readonly string[] | undefined;
  readonly exceptName?: string | readonly string[] | undefined;
  /** Omits the `JOB_ENDED` events of ranks that are known not to have failed. */
  readonly exceptCleanExits?: boolean | undefined;
  /** Only those about alerts of this fault kind. */
  readonly kind?: string | undefined;
  readonly since?: number | undefined;
  readonly until?: number | undefined;
}

export interface EventQuery extends EventFilter {
  /** Only events with a higher `seq`. Without it the answer is the newest events. */
  readonly after?: number | undefined;
  readonly limit: number;
  /** Ends a long search early, with a partial result. */
  readonly signal?: AbortSignal | undefined;
}

export interface QueuedEvent extends ListedEvent {
  /** True if it belongs near its `seq`, before events that are already stored. */
  readonly isBackfill?: boolean;
}

/** What an earlier run stored. */
export interface StoredBefore {
  /** Highest `seq`; 0 before the first event. */
  readonly lastSeq: number;
  /** The last starts of each emitter. */
  readonly starts: readonly KnownStart[];
}

/** Where events outlive the program. Nothing in it makes the caller wait or throws; a promise always settles. */
export interface EventStore {
  open(): StoredBefore | Promise<StoredBefore>;
  /** Stores events soon. One whose identity is known is left out. `starts` are the new bounds up to which all events are known. */
  append(events: readonly ListedEvent[], starts: readonly KnownStart[]): void;
  /** In the order of `seq`. Never rejects: where the disk cannot be read, it answers with what is in memory. */
  query(query: EventQuery): Promise<readonly ListedEvent[]>;
  /** Events of one start of an emitter, numbered above `after`, in the order of their numbers. */
  ofStart(emitter: string, start: number, after: number, limit: number): Promise<readonly ListedEvent[]>;
  /** Why nothing can be stored now, in a sentence for people; null when it can. */
  problem(): string | null;
  /** Writes what waits, then closes. */
  close(): Promise<void>;
}
