import type { ServerAddress } from "@ringrift/mesh-link";
import {
  agentBackOff,
  Connector,
  type Counts,
  type HandshakeClock,
  isFault,
  type Link,
  type LinkEnd,
  type LocalPeer,
  peerKey,
  type Refusals,
  rankServers,
  serversToConnect,
} from "@ringrift/mesh-link/internal";
import type { Frame } from "@ringrift/protocol/internal";
import type { MeshOptions } from "../mesh.ts";
import type { KnownServers } from "./known-servers.ts";

const shortestSilenceMs = 5_000;
const silentHeartbeats = 5;

export interface AgentLinksOptions {
  readonly mesh: MeshOptions;
  /** Milliseconds between two calls of `tick`. */
  readonly periodMs: number;
  readonly known: KnownServers;
  readonly local: LocalPeer;
  readonly clock: HandshakeClock;
  readonly refusals: Refusals;
  readonly dropped: Counts;
  readonly onOpen: (voter: string, link: Link) => void;
  readonly onFrame: (voter: string, link: Link, frame: Frame) => void;
  readonly onLost: (voter: string) => void;
}

interface ServerEntry {
  readonly connector: Connector;
  /** Monotonic milliseconds; null while there is a link. */
  linklessSince: number | null;
}

/**
 * An agent's connections: to up to three preferred servers, and to further ones while those do not
 * answer.
 */
export class AgentLinks {
  readonly #options: AgentLinksOptions;
  /** By URL, as the links. */
  readonly #entries = new Map<string, ServerEntry>();
  readonly #links = new Map<string, Link>();
  readonly #silentTicks: number;
  #stopped = false;

  constructor(options: AgentLinksOptions) {
    this.#options = options;
    const { heartbeatIntervalMs } = options.mesh;
    this.#silentTicks =
      Math.max(shortestSilenceMs, silentHeartbeats * heartbeatIntervalMs) / options.periodMs;
  }

  /** Ticks every link, and cuts those that are silent for too long. */
  tick(): void {
    for (const link of this.#links.values()) {
      link.tick();
      if (link.quietTicks > this.#silentTicks) link.end("silent_peer");
    }
  }

  /**
   * Connects to the servers that are needed, and closes other connections. Call it about once a
   * second.
   */
  connect(): void {
    if (this.#stopped) return;
    const { known, mesh, clock } = this.#options;
    const now = clock.now();
    const listed = serversToConnect(rankServers(known.addresses(), mesh.nodeId), ({ url }) => {
      const since = this.#entries.get(url)?.linklessSince ?? null;
      return since === null ? 0 : now - since;
    });
    const linked = listed.filter(({ url }) => this.#links.has(url)).length;
    const wanted = [...listed, ...known.otherHints({ any: linked > 0, all: linked === listed.length })];
    const kept = new Set(wanted.map(({ url }) => url));
    for (const [url, { connector }] of this.#entries) {
      if (kept.has(url)) continue;
      this.#entries.delete(url);
      connector.stop();
      this.#links.get(url)?.close();
    }
    for (const server of wanted) if (!this.#entries.has(server.url)) this.#connect(server);
  }

  /** Ends the waits after refusals. */
  retry(): void {
    for (const { connector } of this.#entries.values()) connector.retry();
  }

  all(): Link[] {
    return [...this.#links.values()];
  }

  /** Sends `leave` on every link and closes it. True when there was one. */
  leave(): boolean {
    this.#stopped = true;
    for (const { connector } of this.#entries.values()) connector.stop();
    const links = this.all();
    for (const link of links) {
      link.send({ type: "leave" });
      link.close();
    }
    return links.length > 0;
  }

  #connect(server: ServerAddress): void {
    const { local, clock, refusals, known } = this.#options;
    const connector = new Connector({
      url: server.url,
      voter: () => known.meantAt(server.url),
      local,
      clock,
      backOff: agentBackOff,
      random: Math.random,
      log: this.#options.mesh.log,
      admit: () => null,
      onLink: (link) => this.#open(server.url, link),
      onConnectionRefused: () => undefined,
      onPeerRefused: (reason, peer) => refusals.add(reason, peer, server.url),
    });
    this.#entries.set(server.url, { connector, linklessSince: clock.now() });
    connector.start();
  }

  #open(url: string, link: Link): void {
    const { mesh, periodMs, dropped, known, onFrame, onOpen } = this.#options;
    const voter = peerKey(link.peer);
    known.found(url, voter);
    link.listen(
      {
        onFrame: (frame) => onFrame(voter, link, frame),
        onPing: () => undefined,
        onDrop: (what) => dropped.add(what),
        onEnd: (end, detail) => this.#closed(url, link, end, detail),
      },
      mesh.heartbeatIntervalMs,
      periodMs,
    );
    this.#links.set(url, link);
    const entry = this.#entries.get(url);
    if (entry !== undefined) entry.linklessSince = null;
    mesh.log("info", "connection opened", { nodeId: link.peer.nodeId });
    onOpen(voter, link);
  }

  #closed(url: string, link: Link, end: LinkEnd, detail: string): void {
    const { mesh, refusals, clock, onLost } = this.#options;
    if (this.#links.get(url) === link) this.#links.delete(url);
    mesh.log("info", "connection closed", { nodeId: link.peer.nodeId, end, detail });
    if (isFault(end)) refusals.add(end, link.peer, detail);
    const voter = peerKey(link.peer);
    if (!this.all().some(({ peer }) => peer.voter === voter)) onLost(voter);
    const entry = this.#entries.get(url);
    if (entry === undefined || this.#stopped) return;
    entry.linklessSince = clock.now();
    entry.connector.linkEnded();
    // A server that has returned may know this node only through the lost one, and would declare it down during the backoff.
    for (const { connector } of this.#entries.values()) connector.retryIfUnreachable();
  }
}
