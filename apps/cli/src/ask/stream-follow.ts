import { setTimeout as sleep } from "node:timers/promises";
import { RingRiftError } from "@ringrift/protocol";
import { createParser, type EventSourceMessage } from "eventsource-parser";
import { type ClientOptions, openStream } from "./client.ts";

const firstRetryMs = 500;
const longestRetryMs = 10_000;
const maxEventCharacters = 1024 * 1024;
/**
 * Programs write something every 15 s. A host that lost power sends nothing, not even the end of
 * the connection.
 */
const defaultQuietMs = 45_000;

/** What is followed, and the functions that get it. */
export interface FollowedStream {
  /** Where to ask: the first time, and again after a lost connection. */
  path(place: { readonly server: string; readonly isFirst: boolean }): string;
  onMessage(message: EventSourceMessage): void;
  /** Something the reader should know: what was missed, a connection that was lost. */
  onNotice(text: string): void;
  /** One of the servers has answered other calls before, so that it is worth waiting for them. */
  readonly hasAnswered?: boolean;
  /** After this time without a byte the connection counts as lost; 45 s unless given. */
  readonly longestQuietMs?: number;
}

/**
 * Follows a stream of server-sent events until `signal` aborts. When the connection ends, it goes
 * on at the next server at once, after its last id. When no server answers, it asks all of them
 * again after a pause.
 *
 * @throws RingRiftError as `openStream` does, when no server answers at first, or all refuse
 */
export async function followStream(
  servers: readonly ClientOptions[],
  stream: FollowedStream,
  signal: AbortSignal,
): Promise<void> {
  let lastId: string | null = null;
  let retryMs = firstRetryMs;
  let connectedOnce = false;
  let isLost = false;
  /** All servers were asked in vain, and the reader knows. */
  let isWaiting = false;
  const print = (text: string): void => {
    if (!isWaiting) stream.onNotice(text);
  };
  /** Why each server that was asked since the last pause or message is not followed any more. */
  let losses: unknown[] = [];
  const take = (message: EventSourceMessage): void => {
    retryMs = firstRetryMs;
    losses = [];
    lastId = message.id ?? lastId;
    stream.onMessage(message);
  };
  for (let turn = 0; !signal.aborted; turn += 1) {
    const server = serverOf(servers, turn);
    let isConnected = false;
    try {
      const path = stream.path({ server: server.server, isFirst: !connectedOnce });
      const { longestQuietMs = defaultQuietMs } = stream;
      await readStream({ server, path, lastId, longestQuietMs, signal }, take, () => {
        if (isLost) stream.onNotice(`Reconnected to ${server.server}.`);
        isLost = false;
        isWaiting = false;
        isConnected = true;
        connectedOnce = true;
      });
      losses.push(null);
    } catch (error) {
      losses.push(error);
    }
    if (signal.aborted) return;
    const what = isConnected ? `Lost connection to ${server.server}` : `${server.server} is not responding`;
    isLost = true;
    if (losses.length < servers.length) {
      print(`${what}; trying ${serverOf(servers, turn + 1).server}.`);
      continue;
    }
    if (!(connectedOnce || stream.hasAnswered) || losses.every(isRefusal)) throw losses.at(-1);
    print(`${what}; retrying.`);
    isWaiting = true;
    await sleep(retryMs, undefined, { signal }).catch(() => {});
    retryMs = Math.min(longestRetryMs, retryMs * 2);
    losses = [];
  }
}

function serverOf(servers: readonly ClientOptions[], turn: number): ClientOptions {
  const server = servers[turn % servers.length];
  if (server === undefined) throw new Error("no server is configured");
  return server;
}

function isRefusal(error: unknown): boolean {
  return error instanceof RingRiftError && error.code !== "SERVER_UNREACHABLE";
}

interface Connection {
  readonly server: ClientOptions;
  readonly path: string;
  readonly lastId: string | null;
  readonly longestQuietMs: number;
  readonly signal: AbortSignal;
}

/** Reads one connection until it ends. */
async function readStream(
  { server, path, lastId, longestQuietMs, signal }: Connection,
  onMessage: (message: EventSourceMessage) => void,
  onConnected: () => void,
): Promise<void> {
  const silence = new AbortController();
  const timer = setTimeout(() => silence.abort(), longestQuietMs);
  try {
    const body = await openStream(path, server, lastId, AbortSignal.any([signal, silence.signal]));
    onConnected();
    const parser = createParser({ onEvent: onMessage, maxBufferSize: maxEventCharacters });
    const decoder = new TextDecoder();
    for await (const chunk of body) {
      timer.refresh();
      parser.feed(decoder.decode(chunk, { stream: true }));
    }
  } finally {
    clearTimeout(timer);
  }
}
