import type { PeerIdentity } from "@ringrift/protocol/internal";
import type { WebSocket } from "ws";
import type { LocalPeer, RefusalReason } from "../handshake/auth.ts";
import { connectHandshake, type HandshakeClock } from "../handshake/handshake.ts";
import type { Link } from "../link.ts";
import type { MeshLog } from "../mesh-log.ts";
import { type BackOff, backOffMs, busyBackOff, refusedBackOff, stableLinkMs } from "./back-off.ts";
import { ClientSocket } from "./client-socket.ts";
import { tlsProblem } from "./tls-problem.ts";

export interface ConnectorOptions {
  readonly url: string;
  /** The server that is meant; null for whichever has this address. */
  readonly voter: () => string | null;
  readonly local: LocalPeer;
  readonly clock: HandshakeClock;
  readonly backOff: BackOff;
  readonly random: () => number;
  /** Decides about a peer that has proved who it is; null admits it. */
  readonly admit: (peer: PeerIdentity) => RefusalReason | null;
  readonly onLink: (link: Link) => void;
  /** The host answered "connection refused": nothing listens there. */
  readonly onConnectionRefused: () => void;
  /** `refusedBy`: the server's node id, where it says it. */
  readonly onPeerRefused: (reason: RefusalReason, peer: PeerIdentity | null, refusedBy?: string) => void;
  /** Receives the cause of a persistent TLS failure, once. */
  readonly log?: MeshLog;
}

/** Keeps one connection to one server: connects, and connects again after `linkEnded`. */
export class Connector {
  readonly #options: ConnectorOptions;
  #timer: NodeJS.Timeout | null = null;
  #socket: WebSocket | null = null;
  #failures = 0;
  /** How often in a row the server had no room. */
  #turnedAway = 0;
  /** Whether nothing listened there at some time since the last connection. */
  #hadEnded = false;
  #linkedAt = Number.NEGATIVE_INFINITY;
  /** When the next attempt is due, if the last one got no response. */
  #unreachableUntil = Number.NEGATIVE_INFINITY;
  #stopped = false;
  #tlsFailure: { readonly problem: string; readonly count: number } | null = null;

  constructor(options: ConnectorOptions) {
    this.#options = options;
  }

  start(): void {
    this.#connect();
  }

  /**
   * Call this when the connection has ended. After a long one the next attempt comes soon, so that
   * a restart is noticed at once.
   */
  linkEnded(): void {
    const lastedMs = this.#options.clock.now() - this.#linkedAt;
    if (lastedMs >= stableLinkMs) {
      this.#failures = 0;
      this.#options.local.start.keep();
    }
    this.#retryIn(backOffMs(this.#options.backOff, this.#failures, this.#options.random()));
    this.#failures += 1;
  }

  /** Tries again soon where it waits, as after new credentials. */
  retry(): void {
    if (this.#timer === null) return;
    this.#failures = 0;
    this.#retryIn(backOffMs(refusedBackOff, 0, this.#options.random()));
  }

  /** Brings one attempt at an unreachable server forward. The backoff keeps growing, and a busy or refusing server is left alone. */
  retryIfUnreachable(): void {
    const { backOff, clock, random } = this.#options;
    const waitMs = backOffMs(backOff, 0, random());
    if (this.#timer !== null && clock.now() + waitMs < this.#unreachableUntil) this.#retryIn(waitMs);
  }

  stop(): void {
    this.#stopped = true;
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#socket?.terminate();
    this.#socket = null;
  }

  #retryIn(waitMs: number, isUnreachable = false): void {
    if (this.#stopped) return;
    this.#unreachableUntil = isUnreachable ? this.#options.clock.now() + waitMs : Number.NEGATIVE_INFINITY;
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#connect(), waitMs);
  }

  #waitAfter({ busy, retryAfterMs, refusedByHost }: ClientSocket, cause: RefusalReason | "closed"): number {
    const { backOff, random } = this.#options;
    // A starting server also responds with 503, and its peers must reach it within `listenFirstMs`.
    if (busy) return retryAfterMs ?? backOffMs(backOff.ofEnded ?? busyBackOff, this.#turnedAway, random());
    if (isRefusal(cause)) return backOffMs(refusedBackOff, this.#failures, random());
    return backOffMs(refusedByHost ? (backOff.ofEnded ?? backOff) : backOff, this.#failures, random());
  }

  #logTlsFailure({ socket, error, untrusted }: ClientSocket): void {
    const problem = tlsProblem(socket.url, error?.code ?? "");
    const count = this.#tlsFailure?.problem === problem ? this.#tlsFailure.count + 1 : 1;
    this.#tlsFailure = problem === null ? null : { problem, count };
    // A server that is shutting down also resets a connection.
    if (problem !== null && count === (untrusted ? 1 : 3))
      this.#options.log?.("warn", `Failed to connect to ${socket.url}. ${problem}`, { code: error?.code });
  }

  /**
   * A server refuses a hello without a common version before it identifies itself. So the hello offers every version, and
   * the challenge reveals a server that is too old. A second hello with the real range lets that server report the mismatch too.
   */
  #connect(isSecondHello = false): void {
    this.#timer = null;
    const { url, voter, local, clock, admit } = this.#options;
    const client = new ClientSocket(url, local.credentials);
    const { socket } = client;
    this.#socket = socket;
    const certified = (): ClientSocket["certified"] => client.certified;
    const oldestVersion = isSecondHello ? local.versions.oldest : 1;
    connectHandshake(socket, { local, clock, certified, admit, oldestVersion }, voter(), {
      onLink: (link) => {
        this.#linkedAt = clock.now();
        this.#turnedAway = 0;
        this.#tlsFailure = null;
        // Calls to a process that had ended say nothing of the next one, whose end must be noticed as soon.
        if (this.#hadEnded && this.#options.backOff.ofEnded !== undefined) this.#failures = 0;
        this.#hadEnded = false;
        // From here on only the link closes this socket.
        this.#socket = null;
        if (this.#stopped) link.close();
        else this.#options.onLink(link);
      },
      onRefused: (reason, peer, refusedBy) => {
        if (this.#stopped) return;
        if (reason === "version" && !isSecondHello) {
          this.#options.onPeerRefused(reason, peer);
          if (!this.#stopped) this.#connect(true);
          return;
        }
        this.#logTlsFailure(client);
        const { busy } = client;
        this.#hadEnded ||= client.refusedByHost;
        const cause = client.insecure ? "not_loopback" : client.untrusted ? "certificate" : reason;
        this.#retryIn(this.#waitAfter(client, cause), !busy && !isRefusal(cause));
        // A full server has not failed, so later waits must not grow.
        if (busy) this.#turnedAway += 1;
        else this.#failures += 1;
        if (isSecondHello) return;
        if (cause !== "closed") this.#options.onPeerRefused(cause, peer, refusedBy);
        else if (client.refusedByHost) this.#options.onConnectionRefused();
      },
    });
  }
}

/** A slow server may be faster soon. One that refuses will refuse again. */
function isRefusal(cause: RefusalReason | "closed"): boolean {
  return cause !== "closed" && cause !== "handshake_timeout";
}
