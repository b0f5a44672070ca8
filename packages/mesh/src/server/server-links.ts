import type { IncomingMessage } from "node:http";
import type { Duplex } from "node:stream";
import { maxServers } from "@ringrift/consensus/internal";
import {
  Acceptor,
  type AcceptorOptions,
  BoundedLog,
  type Counts,
  everyTicks,
  type HandshakeClock,
  isFault,
  type Link,
  type LinkEnd,
  LinkTable,
  type LocalPeer,
  limits,
  peerKey,
  type RefusalReason,
  type Refusals,
  tickMs,
  timingWarning,
} from "@ringrift/mesh-link/internal";
import type { Frame, PeerIdentity } from "@ringrift/protocol/internal";
import type { MeshOptions } from "../mesh.ts";
import { batchMs, minBatchPeers, ReportBatch } from "../report/report-batch.ts";
import { type DialOutcome, type DialTarget, ServerDialer } from "./server-dialer.ts";

/**
 * After so many missed heartbeats a peer is not reached, and a new process of its node is accepted.
 */
const missedHeartbeats = 3;
/** After so many missed heartbeats a link is cut. The peer is suspect far earlier. */
const silentHeartbeats = 10;
const shortestSilenceMs = 10_000;

export interface ServerLinksOptions {
  readonly mesh: MeshOptions;
  readonly local: LocalPeer;
  readonly clock: HandshakeClock;
  readonly refusals: Refusals;
  readonly dropped: Counts;
  /** False for a server of another cluster. */
  readonly isOfCluster: (link: Link) => boolean;
  /** `address`: of a peer that has connected to this server. */
  readonly onOpen: (link: Link, address: string | undefined) => void;
  /** `message`: the frame as it came. */
  readonly onFrame: (link: Link, frame: Frame, message: string | Buffer) => void;
  /** A ping of the peer. */
  readonly onPing: (link: Link) => void;
  /** The last link of a peer is gone. */
  readonly onLost: (link: Link, end: LinkEnd) => void;
  /** A voter's host answered "connection refused", and no link to it is left. */
  readonly onHostRefused: (voter: string) => void;
  /** This server has refused a connection. */
  readonly onRefused: AcceptorOptions["onRefused"];
  /** A connection to a voter was refused, and no link to it is left. `name`: its node id, where it says it. */
  readonly onVoterRefused: (
    voter: string,
    reason: RefusalReason,
    peer: PeerIdentity | null,
    name: string | undefined,
  ) => void;
}

/** A server's connections: it connects to the other servers and accepts peers. */
export class ServerLinks {
  readonly #options: ServerLinksOptions;
  readonly #table: LinkTable;
  readonly #dialer: ServerDialer;
  readonly #acceptor: Acceptor;
  readonly #agentLog: BoundedLog;
  readonly #silentTicks: number;
  readonly #batch = new ReportBatch();
  readonly #isBatchDue = everyTicks(batchMs);
  #called: string | null = null;
  #stopped = false;

  constructor(options: ServerLinksOptions) {
    this.#options = options;
    const { mesh, local, clock } = options;
    this.#table = new LinkTable((missedHeartbeats * mesh.heartbeatIntervalMs) / tickMs);
    this.#silentTicks = Math.max(shortestSilenceMs, silentHeartbeats * mesh.heartbeatIntervalMs) / tickMs;
    this.#agentLog = new BoundedLog(mesh.log, limits.changesLogged, clock.now);
    this.#acceptor = new Acceptor({
      local,
      clock,
      admit: (peer) => this.#admit(peer),
      onLink: (link, address) => this.#open(link, address),
      onRefused: (reason, peer, address) => {
        options.refusals.add(reason, peer, address);
        options.onRefused(reason, peer, address);
      },
    });
    this.#dialer = new ServerDialer({
      local,
      clock,
      log: mesh.log,
      table: this.#table,
      admit: (peer) => this.#admit(peer),
      onLink: (link) => this.#open(link),
      onHostRefused: ({ voter }) => {
        if (!this.#table.has(voter)) options.onHostRefused(voter);
      },
      onRefused: ({ voter, url }, reason, peer, refusedBy) => {
        options.refusals.add(reason, peer, url);
        if (!this.#table.has(voter)) options.onVoterRefused(voter, reason, peer, refusedBy);
      },
    });
  }

  /** Connects to these addresses from now on, and to `called`, where a server is to be added. */
  connect(targets: readonly DialTarget[], called: string | null): void {
    this.#called = called;
    const asked = called === null ? [] : [{ voter: called, url: called, isSure: false }];
    if (!this.#stopped) this.#dialer.dial([...targets, ...asked]);
  }

  /** What came of the call to this address; null until it was made and answered. */
  outcomeOfCall(url: string): DialOutcome {
    return url === this.#called ? this.#dialer.outcomeAt(url) : null;
  }

  /** The server that answers at this address: a linked one, or this one. */
  serverAt(url: string): Pick<PeerIdentity, "nodeId" | "voter"> | null {
    if (this.#dialer.isOwnAddress(url)) return this.#options.local;
    const outcome = this.#dialer.outcomeAt(url);
    return outcome !== null && "peer" in outcome && this.has(peerKey(outcome.peer)) ? outcome.peer : null;
  }

  isClosedAt(url: string): boolean {
    return this.#dialer.isClosedAt(url);
  }

  get hasTriedAll(): boolean {
    return this.#dialer.hasTriedAll;
  }

  /** Ends the waits after refusals. */
  retry(): void {
    this.#dialer.retry();
  }

  accept(request: IncomingMessage, socket: Duplex, head: Buffer): void {
    this.#acceptor.handleUpgrade(request, socket, head);
  }

  /** Counts one tick of silence for every peer and cuts those that were silent for too long. */
  tick(): void {
    if (this.#isBatchDue()) this.#batch.flush();
    this.#table.tick(this.#silentTicks);
  }

  /** Whether the peer is connected and sent a heartbeat within the last three. */
  reaches(key: string): boolean {
    return this.#table.reaches(key);
  }

  has(key: string): boolean {
    return this.#table.has(key);
  }

  of(key: string): Link[] {
    return this.#table.of(key);
  }

  ofNode(nodeId: string): Link[] {
    return this.#table.ofNode(nodeId);
  }

  all(): Link[] {
    return this.#table.all();
  }

  /** One link to each server of this cluster. */
  servers(): Link[] {
    return oneOfEach(this.#table.peers("server")).filter(this.#options.isOfCluster);
  }

  /** Every link to a server: each needs its own heartbeats. */
  allOfServers(): Link[] {
    return [...this.#table.peers("server")].flat();
  }

  agents(): Link[] {
    return oneOfEach(this.#table.peers("agent"));
  }

  /** Opens no more connections, and closes every new one. */
  stopConnecting(): void {
    this.#stopped = true;
    this.#dialer.dial([]);
  }

  /** Sends `leave` on every link and closes it. True when there was one. */
  leave(): boolean {
    const links = this.all();
    for (const link of links) {
      link.send({ type: "leave" });
      link.close();
    }
    return links.length > 0;
  }

  /** Cuts every socket that is still open. */
  stop(): void {
    this.#acceptor.stop();
  }

  #admit(peer: PeerIdentity): RefusalReason | null {
    const { voters } = this.#options.local;
    const isGuest = ({ voter }: PeerIdentity): boolean => voter !== null && !voters.includes(voter);
    if (isGuest(peer) && !this.#table.has(peerKey(peer))) {
      const guests = oneOfEach(this.#table.peers("server")).filter((link) => isGuest(link.peer));
      if (guests.length >= 2 * maxServers) return "too_many";
    }
    return this.#table.problemWith(peer);
  }

  #open(link: Link, address?: string): void {
    const { peer } = link;
    link.listen(
      {
        onFrame: (frame, message) => this.#options.onFrame(link, frame, message),
        // The node's own connection delivers the same reports.
        ignoresReportsOf: (nodeId) => peer.role === "server" && nodeId !== peer.nodeId && this.has(nodeId),
        defers: (text) => this.#table.size >= minBatchPeers && this.#batch.defers(link, text),
        onPing: () => this.#options.onPing(link),
        onDrop: (what) => this.#options.dropped.add(what),
        onEnd: (end, detail) => this.#closed(link, end, detail),
      },
      this.#options.mesh.heartbeatIntervalMs,
    );
    if (this.#stopped) {
      link.close();
      return;
    }
    this.#table.add(link);
    this.#log(link, "connection opened", { role: peer.role });
    const warning = timingWarning(this.#options.local.timing, peer);
    if (warning !== null) this.#agentLog.write("warn", "peer configuration mismatch", { warning });
    this.#options.onOpen(link, address);
  }

  #closed(link: Link, end: LinkEnd, detail: string): void {
    const { peer, direction } = link;
    if (isFault(end)) this.#options.refusals.add(end, peer, detail);
    if (end === "slow_peer") this.#options.dropped.add("slow_peer");
    const last = this.#table.remove(link);
    this.#log(link, "connection closed", { end, detail });
    if (direction === "out") this.#dialer.linkEnded(link);
    if (last && !this.#stopped) this.#options.onLost(link, end);
  }

  /**
   * Logs connections with servers always, and those with agents up to a limit, since there may be
   * thousands.
   */
  #log({ peer, direction }: Link, message: string, fields: Readonly<Record<string, string>>): void {
    const log = peer.role === "server" ? this.#options.mesh.log : this.#agentLog.write;
    log("info", message, { nodeId: peer.nodeId, direction, ...fields });
  }
}

function oneOfEach(peers: Iterable<readonly Link[]>): Link[] {
  const first: Link[] = [];
  for (const [link] of peers) if (link !== undefined) first.push(link);
  return first;
}
