import type { HistoryMessage, KnownStart } from "@ringrift/protocol";
import type { EventPage, Have } from "../core/event-pages.ts";

/**
 * Each request ends with a start of this emitter, which is not a valid node ID. Every peer processes starts in order
 * and replies that it lacks this one, which marks the end of the response.
 */
export const marker = "/";

export interface PeerResponse {
  readonly pages: readonly EventPage[];
  /** Only in the response of a server to a repair request. */
  readonly replica: Have["replica"];
}

interface OpenRequest {
  readonly peer: string;
  readonly starts: readonly KnownStart[];
  readonly pages: EventPage[];
  end(response: Have): void;
}

/** Requests and responses on top of the history messages. */
export class PeerRequests {
  readonly #send: (message: HistoryMessage, to: string) => void;
  readonly #timeoutMs: number;
  readonly #open = new Map<number, OpenRequest>();
  /** A response to the previous process must not match. */
  #lastId = Date.now();

  constructor(send: (message: HistoryMessage, to: string) => void, timeoutMs: number) {
    this.#send = send;
    this.#timeoutMs = timeoutMs;
  }

  /** Requests one page of events after each bound. Rejects after the timeout. */
  async request(peer: string, starts: readonly KnownStart[], repair?: Have["repair"]): Promise<PeerResponse> {
    this.#lastId += 1;
    const id = this.#lastId;
    const { promise, resolve, reject } = Promise.withResolvers<Have>();
    const pages: EventPage[] = [];
    const timer = setTimeout(() => reject(new Error(`${peer} did not respond.`)), this.#timeoutMs).unref();
    this.#open.set(id, { peer, starts, pages, end: resolve });
    try {
      this.#send(
        { type: "have", starts: [...starts, { emitter: marker, start: id, upTo: 1 }], repair },
        peer,
      );
      return { replica: (await promise).replica, pages };
    } finally {
      clearTimeout(timer);
      this.#open.delete(id);
    }
  }

  /** True if the message is part of a response. */
  receive(peer: string, message: HistoryMessage): boolean {
    if (message.type === "have") {
      const [first] = message.starts;
      if (first?.emitter !== marker || first.upTo !== 0) return false;
      const request = this.#open.get(first.start);
      if (request?.peer === peer) request.end(message);
      return true;
    }
    const request = [...this.#open.values()].find(
      (open) =>
        open.peer === peer &&
        open.pages.length < 2 * open.starts.length &&
        open.starts.some((bound) => isPageAfter(message, bound)),
    );
    request?.pages.push(message);
    return request !== undefined;
  }
}

export function isPageAfter(page: EventPage, { emitter, start, upTo }: KnownStart): boolean {
  return page.emitter === emitter && page.start === start && page.after === upTo && page.upTo > upTo;
}
