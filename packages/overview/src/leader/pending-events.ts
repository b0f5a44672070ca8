// core: pure
import type { EventOccurrence, RecordedEvent } from "@ringrift/protocol";

interface PendingEvent {
  readonly occurrence: EventOccurrence;
  /** Seconds since 1970. */
  readonly time: number;
}

/** Two servers see the same thing within this time. */
const sameSeconds = 10;
const most = 1000;
/** What says that two events are about the same thing. */
const subjects = ["nodeId", "alertId", "silenceId", "leaderId", "circuit"] as const;

/**
 * Events that a server saw while another one led. The leader records them. If it stopped at that
 * moment, the next leader does. So each event is recorded once, and none is lost.
 */
export class PendingEvents {
  readonly #server: string;
  #events: readonly PendingEvent[] = [];
  #hasSeenLeader = false;

  /** @param server the node id of this server */
  constructor(server: string) {
    this.#server = server;
  }

  add(occurrence: EventOccurrence, time: number): void {
    this.#events = [...this.#events, { occurrence, time }].slice(-most);
  }

  /**
   * A message of the leader came, so it has recorded the older events. What a server saw before
   * its first message of a leader had happened before it started, and is no event.
   */
  onLeaderView(now: number): void {
    if (!this.#hasSeenLeader) this.#events = [];
    this.#hasSeenLeader = true;
    if (this.#events.length > 0) this.#events = this.#events.filter(({ time }) => now - time < sameSeconds);
  }

  /** The next message of a leader counts as the first. */
  forgetLeader(): void {
    this.#hasSeenLeader = false;
  }

  /**
   * The events that no other server recorded, for this one to record.
   *
   * @param recorded the newest events that are known
   */
  take(recorded: readonly RecordedEvent[]): readonly PendingEvent[] {
    const pending = this.#events;
    if (pending.length === 0) return pending;
    this.#events = [];
    const ofOthers = recorded.filter(({ emitter }) => emitter !== this.#server);
    return pending.filter((event) => !ofOthers.some((other) => isSame(event, other)));
  }
}

function isSame({ occurrence, time }: PendingEvent, other: RecordedEvent): boolean {
  const data: Readonly<Record<string, unknown>> = { ...occurrence.data };
  return (
    occurrence.name === other.name &&
    Math.abs(time - other.time) < sameSeconds &&
    subjects.every((subject) => data[subject] === other.data[subject])
  );
}
