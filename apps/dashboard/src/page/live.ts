import { batch, computed, signal } from "@preact/signals";
import type { LiveHome, LiveSummary } from "@ringrift/protocol";
import type { LiveNode, LiveNodes } from "@ringrift/protocol/internal";
import { createParser } from "eventsource-parser";

/** The server that this page is from; it alone is asked to change something. */
export const ownServer: string = new URL(".", location.href).href;
const servers: readonly string[] = [
  ownServer,
  ...(document.documentElement.dataset.servers ?? "")
    .split(" ")
    .filter((origin) => origin !== "" && origin !== location.origin)
    .map((origin) => `${origin}/`),
];
export const otherServers: readonly string[] = servers.slice(1);

/** The server sends something every second. */
const silentMs = 2500;
const staleMs = 5000;
const bytesAtOnce = 100_000;
const tryOwnMs = 5000;
/**
 * Browsers allow six connections to a server for all tabs together. So a hidden tab closes its own
 * and asks now and then.
 */
const hiddenPauseMs = 15_000;

/** Whether all of the first turn has come, so that the first screen is drawn once. */
export const isComplete = computed(() => heardAt.value !== null && summary.value !== null);
export const summary = signal<LiveSummary | null>(null);
export const home = signal<LiveHome | null>(null);
/**
 * The nodes of the map. `fleetChange` says that some changed, `fleetShape` that nodes or labels
 * were added or removed.
 */
export const fleet = new Map<string, LiveNode>();
export const fleetChange = signal(0);
export const fleetShape = signal(0);

/** Where the page reads now. */
export const readsFrom = signal(ownServer);
/** The address of a page on the server that answers. */
export const onServer = (path: string): string => readsFrom.value + path;
export const runbookLink = (kind: string): string => onServer(`runbooks/${encodeURIComponent(kind)}`);
/** Whether the server wants people to sign in before they read. */
export const isClosed = signal(false);
/** The server's time at its last message, in seconds since 1970: curves end there. */
export const dataTime = signal(Math.floor(Date.now() / 1000));
const heardAt = signal<number | null>(null);
/** A hidden page asks nothing for a while, which is no silence of the server. */
const isResting = signal(false);
const clock = signal(Date.now());
/** By which the server's clock is ahead of this one's, milliseconds. */
let aheadMs = 0;

/** The server's time, seconds since 1970, renewed every second. */
export const now = computed(() => Math.floor((clock.value + aheadMs) / 1000));
/** Seconds since the last message of a server; null while the page is live. */
export const silence = computed(() => {
  const since = heardAt.value === null ? clock.value - openedAt : clock.value - heardAt.value;
  return since < staleMs || isResting.value ? null : Math.round(since / 1000);
});
export const isSilent = computed(() => silence.value !== null);
const openedAt = Date.now();
setInterval(() => {
  clock.value = Date.now();
}, 1000);

const forbiddenPauseMs = 60_000;
let isForbidden = false;
let retryNow = (): void => undefined;
/** Ends the pause after a refusal. */
export const reconnect = (): void => retryNow();

/** Follows the first server that answers, its own if that does; never ends. */
export async function follow(): Promise<never> {
  for (let turn = 0; ; ) {
    const server = servers[turn] ?? ownServer;
    const end = new AbortController();
    const watch = server === ownServer ? 0 : setInterval(() => returnToOwn(end), tryOwnMs);
    await read(server, end).catch(() => undefined);
    clearInterval(watch);
    if (end.signal.reason === "hidden") {
      isResting.value = true;
      await untilShown();
      heardAt.value = Date.now();
      isResting.value = false;
      continue;
    }
    const goesBack = end.signal.reason === "own";
    turn = goesBack || isClosed.value ? 0 : (turn + 1) % servers.length;
    // Each refused request of a proxy user without a role is audited, so do not poll.
    if (isForbidden)
      await new Promise<void>((resolve) => {
        retryNow = resolve;
        setTimeout(resolve, forbiddenPauseMs);
      });
    else if (turn === 0 && !goesBack) await new Promise((resolve) => setTimeout(resolve, 1000));
  }
}

/** Waits until the page is visible again, or for a while. */
function untilShown(): Promise<void> {
  return new Promise((resolve) => {
    const timer = setTimeout(done, hiddenPauseMs);
    function done(): void {
      clearTimeout(timer);
      document.removeEventListener("visibilitychange", done);
      resolve();
    }
    document.addEventListener("visibilitychange", done);
  });
}

async function returnToOwn(end: AbortController): Promise<void> {
  const answer = await fetch(`${ownServer}livez`, { signal: AbortSignal.timeout(1000) }).catch(() => null);
  if (answer?.ok) end.abort("own");
}

let lastId = "";

async function read(server: string, end: AbortController): Promise<void> {
  let timer = setTimeout(() => end.abort(), silentMs);
  try {
    const answer = await fetch(`${server}v1/live?after=${lastId}`, { signal: end.signal });
    isForbidden = server === ownServer && answer.status === 403;
    if (server === ownServer) isClosed.value = answer.status === 401 || isForbidden;
    if (!answer.ok || answer.body === null) return;
    readsFrom.value = server;
    let hasHome = false;
    const parser = createParser({
      onEvent: ({ event, data, id }) => {
        hasHome ||= event === "home";
        take(event, data);
        // The last event of each turn.
        if (event !== "time") return;
        // Another start of a server has sent all that it has.
        if (!hasHome && id?.split(".")[0] !== lastId.split(".")[0]) home.value = null;
        lastId = id ?? "";
        if (document.hidden) end.abort("hidden");
      },
    });
    const decoder = new TextDecoder();
    const reader = answer.body.getReader();
    for (;;) {
      const { done, value } = await reader.read();
      if (done) return;
      clearTimeout(timer);
      timer = setTimeout(() => end.abort(), silentMs);
      for (let first = 0; first < value.length; first += bytesAtOnce) {
        // Thousands of nodes may come at once. The first screen and a hidden page have no frame to keep.
        if (first > 0 && isComplete.peek() && !document.hidden)
          await new Promise((resolve) => setTimeout(resolve));
        parser.feed(decoder.decode(value.subarray(first, first + bytesAtOnce), { stream: true }));
      }
    }
  } finally {
    clearTimeout(timer);
  }
}

function take(event: string | undefined, data: string): void {
  switch (event) {
    case "summary":
      summary.value = JSON.parse(data);
      break;
    case "home":
      home.value = JSON.parse(data);
      break;
    case "nodes":
      takeNodes(JSON.parse(data));
      break;
    case "time":
      batch(() => {
        tellOfNodes();
        aheadMs = Number(data) * 1000 - Date.now();
        dataTime.value = Math.floor(Number(data));
        heardAt.value = Date.now();
        clock.value = Date.now();
      });
      break;
    default:
  }
}

/** What came since the last turn ended. */
let changed = { nodes: false, shape: false };

function takeNodes({ all, nodes }: LiveNodes): void {
  if (all) fleet.clear();
  changed.nodes = true;
  changed.shape ||= all;
  for (const node of nodes) {
    const known = fleet.get(node.id);
    changed.shape ||= known === undefined || !areSame(known.labels, node.labels);
    fleet.set(node.id, node);
  }
}

function areSame(a: LiveNode["labels"], b: LiveNode["labels"]): boolean {
  for (const name in a) if (a[name] !== b[name]) return false;
  for (const name in b) if (!(name in a)) return false;
  return true;
}

function tellOfNodes(): void {
  if (!changed.nodes) return;
  const { shape } = changed;
  changed = { nodes: false, shape: false };
  fleetChange.value += 1;
  if (shape) fleetShape.value += 1;
}
