// core: pure
import type { EventOccurrence, RecordedEvent } from "@ringrift/protocol";

interface PendingEvent {
  readonly occurrence: EventOccurrence;
  /** Unix timestamp. */
  readonly time: number;
}

/** Two servers observe the same event within this window. */
const duplicateWindowSeconds = 10;
const maxEvents = 1000;
/** The fields that identify an event's subject. */
const subjects = ["nodeId", "alertId", "silenceId", "leaderId", "circuit"] as const;

/**
 * Events that this server observed as a follower. The leader records them; if it fails at that moment, the
 * next leader does. Each event is therefore recorded exactly once.
 */
export class PendingEvents {
  readonly #server: string;
  #events: readonly PendingEvent[] = [];
  #hasSeenLeader = false;

  /** @param server This server's node ID. */
  constructor(server: string) {
    this.#server = server;
  }

  add(occurrence: EventOccurrence, time: number): void {
    this.#events = [...this.#events, { occurrence, time }].slice(-maxEvents);
  }

  /**
   * A view from the leader implies that it has recorded the older events. Anything observed before the first
   * view happened before this server started, and is discarded.
   */
  onLeaderView(now: number): void {
    if (!this.#hasSeenLeader) this.#events = [];
    this.#hasSeenLeader = true;
    if (this.#events.length > 0)
      this.#events = this.#events.filter(({ time }) => now - time < duplicateWindowSeconds);
  }

  /** Treats the next leader view as the first. */
  forgetLeader(): void {
    this.#hasSeenLeader = false;
  }

  /**
   * Removes all pending events and returns those that no other server has recorded.
   *
   * @param recorded The most recent known events.
   */
  take(recorded: readonly RecordedEvent[]): readonly PendingEvent[] {
    const pending = this.#events;
    if (pending.length === 0) return pending;
    this.#events = [];
    const recordedByOthers = recorded.filter(({ emitter }) => emitter !== this.#server);
    return pending.filter((event) => !recordedByOthers.some((other) => isSame(event, other)));
  }
}

function isSame({ occurrence, time }: PendingEvent, other: RecordedEvent): boolean {
  const data: Readonly<Record<string, unknown>> = { ...occurrence.data };
  return (
    occurrence.name === other.name &&
    Math.abs(time - other.time) < duplicateWindowSeconds &&
    subjects.every((subject) => data[subject] === other.data[subject])
  );
}
