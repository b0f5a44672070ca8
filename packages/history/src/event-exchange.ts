import type { HistoryMessage, KnownStart, NodeRole, RecordedEvent } from "@ringrift/protocol";
import { maxKnownStarts, maxSentEvents } from "@ringrift/protocol/internal";
import { type EventPage, eventsOf, pageOf } from "./core/event-pages.ts";
import type { EventLog } from "./event-log.ts";

export interface EventExchangeOptions {
  readonly log: EventLog;
  /** Sends a message to one program that is connected; with null, to every server that is. */
  readonly send: (message: HistoryMessage, to: string | null) => void;
  /** The host's clock as it is now, in seconds since 1970. */
  readonly wallSeconds: () => number;
  /** Milliseconds between two messages to one program: a server that lacks a year of events must still answer others. 20 unless given. */
  readonly pauseMs?: number;
}

/**
 * Gives each server every event that any of them, or a living agent, has. A program sends what it records at once. Whatever gets
 * lost on the way, or came while a server was away, follows start by start: one says up to which number it has all, and the one that
 * has more sends the rest.
 */
export class EventExchange {
  readonly #options: EventExchangeOptions;
  #recorded: RecordedEvent[] = [];

  constructor(options: EventExchangeOptions) {
    this.#options = options;
    options.log.onRecorded((event) => {
      this.#recorded.push(event);
      // What happens in one moment goes out together.
      if (this.#recorded.length === 1) this.#soon(() => this.#sendRecorded());
    });
  }

  /** To be called when a connection with a server is there. */
  async greet(server: string): Promise<void> {
    const { log } = this.#options;
    await log.opened;
    this.#sendHave(log.known.all(), server);
  }

  /** To be called every few seconds on a server: a message that was lost costs no event. */
  tick(): void {
    this.#sendHave(this.#options.log.known.takeChanged(), null);
  }

  /** @param peer the authenticated sender; an agent speaks for itself alone */
  async receive(peer: string, role: NodeRole, message: HistoryMessage): Promise<void> {
    await this.#options.log.opened;
    if (message.type === "have") {
      const starts = message.starts.filter(({ emitter }) => role === "server" || emitter === peer);
      for (const known of starts) await this.#compare(peer, known);
    } else if (role === "server" || message.emitter === peer) this.#take(peer, message);
  }

  async #compare(peer: string, { emitter, start, upTo }: KnownStart): Promise<void> {
    const { log } = this.#options;
    const own = log.known.upTo(emitter, start);
    if (own > upTo) await this.#sendRest(peer, { emitter, start, upTo });
    else if (own < upTo && !log.known.isForgotten(emitter, start))
      this.#sendHave([{ emitter, start, upTo: own }], peer);
  }

  async #sendRest(peer: string, { emitter, start, upTo: after }: KnownStart): Promise<void> {
    const { log, wallSeconds, send } = this.#options;
    // A disk that does not answer now is asked again when the servers compare next.
    const found = await log.ofStart(emitter, start, after, maxSentEvents).catch(() => []);
    const page = pageOf({ emitter, start, upTo: after }, found, wallSeconds());
    // What is not stored yet was sent when it came.
    if (page !== null) send(page, peer);
  }

  #take(peer: string, page: EventPage): void {
    const { emitter, start, after, upTo, more } = page;
    const { log, wallSeconds } = this.#options;
    const own = log.known.upTo(emitter, start);
    if (after > own) {
      // Something between was lost.
      this.#sendHave([{ emitter, start, upTo: own }], peer);
      return;
    }
    if (upTo > own) log.take(eventsOf(page, wallSeconds()), { emitter, start, upTo });
    if (more)
      this.#soon(() => this.#sendHave([{ emitter, start, upTo: log.known.upTo(emitter, start) }], peer));
  }

  #soon(act: () => void): void {
    const { pauseMs = 20 } = this.#options;
    if (pauseMs === 0) setImmediate(act);
    else setTimeout(act, pauseMs).unref();
  }

  #sendHave(starts: readonly KnownStart[], peer: string | null): void {
    for (let from = 0; from < starts.length; from += maxKnownStarts)
      this.#options.send({ type: "have", starts: starts.slice(from, from + maxKnownStarts) }, peer);
  }

  #sendRecorded(): void {
    const { send, wallSeconds } = this.#options;
    let rest = this.#recorded;
    this.#recorded = [];
    for (let [first] = rest; first !== undefined; [first] = rest) {
      const page = pageOf({ ...first, upTo: first.number - 1 }, rest.slice(0, maxSentEvents), wallSeconds());
      if (page === null) return;
      rest = rest.slice(page.events.length);
      send({ ...page, more: false }, null);
    }
  }
}
