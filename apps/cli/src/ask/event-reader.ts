import {
  type CloudEvent,
  cloudEventSchema,
  type EventList,
  eventListSchema,
  toCloudEvent,
} from "@ringrift/protocol/internal";
import { readJson } from "../screens/clean-text.ts";
import { type ClientOptions, getAnswer } from "./client.ts";
import { firstAnswer } from "./first-answer.ts";
import { KnownEvents } from "./known-events.ts";
import { followStream } from "./stream-follow.ts";

/** Which events to read. Times are seconds since 1970. */
export interface EventFilter {
  readonly since?: number | undefined;
  readonly until?: number | undefined;
  /** Servers filter by one node only, so several are filtered here. */
  readonly nodes?: ReadonlySet<string> | undefined;
  readonly names?: readonly string[] | undefined;
}

/** Most events that a server gives in one answer. */
export const mostPerPage = 1000;
/**
 * `seq` is the time at which a server got an event, in milliseconds. Servers get the same event at slightly different times, so a
 * reader that moves to another one goes back by this much.
 */
const overlapMs = 60_000;

/** Reads events from several servers as if they were one: it goes on at the next one when one dies, and gives no event twice. */
export class EventReader {
  readonly #servers: readonly ClientOptions[];
  readonly #filter: EventFilter;
  readonly #known = new KnownEvents();
  /** Up to where events were read, in the count of the server that gave them. */
  #place: { readonly server: string; readonly seq: number } | null = null;

  constructor(servers: readonly ClientOptions[], filter: EventFilter) {
    this.#servers = servers;
    this.#filter = filter;
  }

  /** The newest events, at most `limit`. @throws as `firstAnswer` */
  async newest(limit: number): Promise<EventList> {
    // Asked without `since`, a server begins at the end: one answer is enough, however long the time is.
    const { since = 0, ...filter } = this.#filter;
    const isList = (filter.nodes?.size ?? 0) > 1;
    const page = await this.#page(() => ({ ...filter, limit: isList ? mostPerPage : limit }));
    const mayHaveOlder = isList && page.events.length < limit && page.size === mostPerPage;
    const events = mayHaveOlder ? await this.#newestPerNode(filter, limit) : page.events.slice(-limit);
    const recent = events.filter(({ time }) => time >= since);
    const hasOlder = isList
      ? page.events.length > limit || (page.truncated && events.length === limit)
      : page.truncated;
    return { ...page, events: recent, truncated: hasOlder && recent.length === events.length };
  }

  /** Queries only the server that answered last, since `seq` differs between servers. */
  async #newestPerNode(filter: EventFilter, limit: number): Promise<EventList["events"]> {
    let events: EventList["events"] = [];
    for (const node of filter.nodes ?? []) {
      const path = pathOf({ ...filter, nodes: new Set([node]), limit });
      const { value } = await firstAnswer(this.#lastFirst().slice(0, 1), (server) =>
        getAnswer(path, eventListSchema, server),
      );
      events = [...events, ...value.events].sort((one, other) => one.seq - other.seq).slice(-limit);
    }
    for (const event of events) this.#known.add(toCloudEvent(event));
    return events;
  }

  /** True the first time that an event of the selected nodes is seen. */
  #accepts(event: CloudEvent): boolean {
    return (this.#filter.nodes?.has(String(event.data.nodeId)) ?? true) && this.#known.add(event);
  }

  /** All events of the filter, the oldest first, page by page. @throws as `firstAnswer` */
  async *all(): AsyncGenerator<EventList> {
    let server: string | undefined;
    let end = 0;
    for (;;) {
      const page = await this.#page((asked) => ({
        ...this.#filter,
        after: this.#after(asked) ?? 0,
        limit: mostPerPage,
      }));
      yield { ...page, truncated: false };
      // New events may come as fast as they are read: those that were there at the start are enough.
      if (server !== this.#place?.server) end = page.lastSeq;
      server = this.#place?.server;
      if (page.size === 0 || (this.#place?.seq ?? 0) >= end) return;
    }
  }

  /** Each further event, until `signal` aborts. @throws as `followStream` */
  async follow(
    listener: { onEvent(event: CloudEvent): void; onNotice(text: string): void },
    signal: AbortSignal,
  ): Promise<void> {
    const stream = {
      path: ({ server }: { readonly server: string }) =>
        pathOf({ ...this.#filter, after: this.#after(server) }),
      hasAnswered: this.#place !== null,
      onNotice: (text: string) => listener.onNotice(text),
      onMessage: ({ data }: { readonly data: string }) => {
        const event = cloudEventSchema.parse(readJson(data));
        if (this.#accepts(event)) listener.onEvent(event);
      },
    };
    await followStream(this.#lastFirst(), stream, signal);
  }

  async #page(queryAt: (server: string) => EventQuery): Promise<EventList & { readonly size: number }> {
    const { value, server } = await firstAnswer(this.#lastFirst(), async (options) => {
      const query = queryAt(options.server);
      return { query, list: await getAnswer(pathOf(query), eventListSchema, options) };
    });
    const { query, list } = value;
    // An event that came while the server answered may be above `lastSeq` or not, so that is no place to go on from.
    const seq = list.events.at(-1)?.seq ?? query.after ?? Math.max(0, list.lastSeq - overlapMs);
    this.#place = { server, seq };
    const events = list.events.filter((event) => this.#accepts(toCloudEvent(event)));
    return { ...list, events, size: list.events.length };
  }

  /** After which event to go on at a server; undefined before the first answer. */
  #after(server: string): number | undefined {
    if (this.#place === null) return undefined;
    const { seq } = this.#place;
    return server === this.#place.server ? seq : Math.max(0, seq - overlapMs);
  }

  /** The servers in turn, from the one that answered last. */
  #lastFirst(): readonly ClientOptions[] {
    const index = Math.max(
      0,
      this.#servers.findIndex(({ server }) => server === this.#place?.server),
    );
    return [...this.#servers.slice(index), ...this.#servers.slice(0, index)];
  }
}

interface EventQuery extends EventFilter {
  readonly after?: number | undefined;
  readonly limit?: number | undefined;
}

function pathOf({ names, nodes, ...query }: EventQuery): string {
  const [node] = nodes?.size === 1 ? nodes : [];
  const given = Object.entries({ ...query, node, name: names?.join(",") }).filter(
    ([, value]) => value !== undefined,
  );
  return `/v1/events?${new URLSearchParams(given.map(([key, value]) => [key, String(value)]))}`;
}
