import { setTimeout as sleep } from "node:timers/promises";
import type { KnownStart } from "@ringrift/protocol";
import { eventsOf } from "../core/event-pages.ts";
import type { EventLog } from "../event-log.ts";
import { isPageAfter, type PeerRequests, type PeerResponse } from "./peer-requests.ts";

/** Their pages fit into a link's queue, and into the write buffer. */
const startsPerRequest = 5;

export interface Fetch {
  readonly peer: string;
  /** The peer's bounds. */
  readonly starts: readonly KnownStart[];
  /** This server's bounds. They are read before each request, because other peers raise them too. */
  held(starts: readonly KnownStart[]): readonly number[] | Promise<readonly number[]>;
  /** Whether to request events behind the peer's gaps, and those of old starts. */
  readonly includesAll?: boolean;
  /** Throws to abort. `isShort` means that a start got no page. */
  verify?(response: PeerResponse, isShort: boolean): void;
}

interface FetcherParts {
  readonly log: EventLog;
  readonly requests: PeerRequests;
  readonly wallSeconds: () => number;
  readonly msPerFrame: number;
  /** Resolves when the write buffer has room. */
  readonly written: () => Promise<unknown>;
}

interface Progress extends KnownStart {
  readonly after: number;
}

/** Copies events from peers, one request at a time, and within the frame budget of their links. */
export class EventFetcher {
  readonly #parts: FetcherParts;
  #previous: Promise<unknown> = Promise.resolve();

  constructor(parts: FetcherParts) {
    this.#parts = parts;
  }

  async fetch(fetch: Fetch): Promise<void> {
    const queue = fetch.starts.map((start): Progress => ({ ...start, after: 0 })).reverse();
    while (queue.length > 0) {
      const batch = this.#previous.then(() => this.#fetchBatch(fetch, queue.splice(-startsPerRequest)));
      this.#previous = batch.catch(() => undefined);
      queue.push(...(await batch));
    }
  }

  /** Returns the starts that have further events. */
  async #fetchBatch(
    { peer, held, includesAll, verify }: Fetch,
    batch: readonly Progress[],
  ): Promise<Progress[]> {
    const { log, requests, wallSeconds, msPerFrame, written } = this.#parts;
    const bounds = await held(batch);
    const missing = batch
      .map((each, index) => ({ ...each, after: Math.max(each.after, bounds[index] ?? 0) }))
      .filter(({ after, upTo }) => after < upTo);
    if (missing.length === 0) return [];
    const wanted = missing.map(({ emitter, start, after }) => ({ emitter, start, upTo: after }));
    const response = await requests.request(peer, wanted, includesAll ? {} : undefined);
    const pages = wanted.map((bound) => response.pages.find((page) => isPageAfter(page, bound)));
    verify?.(response, pages.includes(undefined));
    for (const page of response.pages) {
      const { emitter, start, upTo } = page;
      log.restore(eventsOf(page, wallSeconds()), { emitter, start, upTo });
    }
    await Promise.all([written(), sleep(msPerFrame * (wanted.length + 1), undefined, { ref: false })]);
    return missing
      .map((each, index) => ({ ...each, after: pages[index]?.upTo ?? each.upTo }))
      .filter(({ after, upTo }) => after < upTo);
  }
}
