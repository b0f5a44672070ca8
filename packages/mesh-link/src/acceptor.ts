import type { IncomingMessage } from "node:http";
import type { Duplex } from "node:stream";
import { TLSSocket } from "node:tls";
import { isLoopbackAddress, type PeerIdentity } from "@ringrift/protocol/internal";
import { WebSocketServer } from "ws";
import { isOpenToOthers } from "./credentials/credentials.ts";
import { type CertifiedPeer, certifiedPeer } from "./credentials/mesh-tls.ts";
import type { LocalPeer, RefusalReason } from "./handshake/auth.ts";
import { acceptHandshake, type HandshakeClock } from "./handshake/handshake.ts";
import { AddressLimiter, type HandshakeFailure } from "./limits/address-limiter.ts";
import { AdmissionLimit } from "./limits/admission-limit.ts";
import { limits } from "./limits.ts";
import { type Link, socketOptions } from "./link.ts";

export interface AcceptorOptions {
  readonly local: LocalPeer;
  readonly clock: HandshakeClock;
  readonly admit: (peer: PeerIdentity) => RefusalReason | null;
  readonly onLink: (link: Link, address: string) => void;
  readonly onRefused: (reason: RefusalReason, peer: PeerIdentity | null, address: string) => void;
}

/** Turns upgrades of the HTTP server into links. */
export class Acceptor {
  readonly #options: AcceptorOptions;
  readonly #sockets = new WebSocketServer({ ...socketOptions, noServer: true, clientTracking: true });
  readonly #admission: AdmissionLimit;
  readonly #addresses = new AddressLimiter();
  /** Handshakes under way, by address. */
  readonly #pending = new Map<string, number>();
  #allPending = 0;

  constructor(options: AcceptorOptions) {
    this.#options = options;
    this.#admission = new AdmissionLimit(options.clock.now());
  }

  handleUpgrade(request: IncomingMessage, socket: Duplex, head: Buffer): void {
    const { local, clock, admit, onLink, onRefused } = this.#options;
    // The same whether this server listens on IPv4 alone or on IPv6 too.
    const address = request.socket.remoteAddress?.replace(/^::ffff:(?=\d+\.)/, "") ?? "unknown";
    const problem = this.#problemWith(request, address);
    if (problem !== null) {
      const retryAfterMs = problem === "too_many" ? this.#admission.retryAfterMs(clock.now()) : null;
      refuseUpgrade(socket, statusLines[problem] ?? "403 Forbidden", retryAfterMs);
      onRefused(problem, null, address);
      return;
    }
    this.#notePending(address, 1);
    const startedAt = clock.now();
    let pending = true;
    const settled = (failure: HandshakeFailure | null): void => {
      if (!pending) return;
      pending = false;
      // The listener would keep the whole request in memory.
      socket.off("close", onClose);
      this.#notePending(address, -1);
      this.#admission.noteHandshake(clock.now() - startedAt);
      if (failure !== null) this.#addresses.failed(address, failure, clock.now());
    };
    const onClose = (): void => settled("hung_up");
    socket.once("close", onClose);
    this.#sockets.handleUpgrade(request, socket, head, (webSocket) => {
      const certified = (): CertifiedPeer | null => certifiedPeer(request.socket);
      acceptHandshake(
        webSocket,
        { local, clock, certified, admit, issuedAtMs: issuedAtMs(request) },
        {
          onLink: (link) => {
            settled(null);
            onLink(link, address);
          },
          onRefused: (reason, peer) => {
            settled(failureOf(reason));
            // A closed connection is no refusal.
            if (reason !== "closed") onRefused(reason, peer, address);
          },
        },
      );
    });
  }

  /** Cuts every socket that is still open. */
  stop(): void {
    for (const client of this.#sockets.clients) client.terminate();
    this.#sockets.close();
  }

  #problemWith(request: IncomingMessage, address: string): RefusalReason | null {
    const now = this.#options.clock.now();
    // Only browsers send this header, and no browser is a peer.
    if (request.headers.origin !== undefined) return "origin_header";
    if (!isOpenToOthers(this.#options.local.credentials) && !isLoopbackAddress(address))
      return "not_loopback";
    if (this.#addresses.isBlocked(address, now)) return "address_blocked";
    const hasRoom =
      this.#allPending < limits.pendingHandshakes &&
      (this.#pending.get(address) ?? 0) < limits.pendingPerAddress;
    return hasRoom && this.#admission.enter(now) ? null : "too_many";
  }

  #notePending(address: string, change: 1 | -1): void {
    this.#allPending += change;
    const count = (this.#pending.get(address) ?? 0) + change;
    if (count === 0) this.#pending.delete(address);
    else this.#pending.set(address, count);
  }
}

function issuedAtMs({ socket }: IncomingMessage): number | null {
  const certificate = socket instanceof TLSSocket ? socket.getPeerX509Certificate() : undefined;
  return certificate === undefined ? null : Date.parse(certificate.validFrom);
}

/**
 * A peer that closes, is too slow or refuses this server failed no check: overloaded agents do the
 * same.
 */
function failureOf(reason: RefusalReason | "closed"): HandshakeFailure {
  const isHangUp = reason === "closed" || reason === "handshake_timeout" || reason === "refused_by_peer";
  // A revoked or outdated agent that keeps retrying must not lock out others behind the same address.
  return isHangUp || reason === "revoked" || reason === "version" ? "hung_up" : "refused";
}

const statusLines: Partial<Readonly<Record<RefusalReason, string>>> = {
  address_blocked: "429 Too Many Requests",
  too_many: "503 Service Unavailable",
};

/** Time to wait before the next attempt, in milliseconds. `Retry-After` has only whole seconds. */
const retryAfterHeader = "ringrift-turn-ms";

/**
 * Answers an upgrade with an HTTP error and closes. `retryAfterMs`: how long the peer should wait.
 */
export function refuseUpgrade(socket: Duplex, statusLine: string, retryAfterMs: number | null = null): void {
  const retryAfter = retryAfterMs === null ? "" : `${retryAfterHeader}: ${retryAfterMs}\r\n`;
  socket.on("error", () => socket.destroy());
  // Not left half open: a peer that never closes its side would keep the connection for ever.
  socket.end(`HTTP/1.1 ${statusLine}\r\n${retryAfter}Connection: close\r\nContent-Length: 0\r\n\r\n`, () =>
    socket.destroy(),
  );
}

/** The wait that a full server asks for; null when it gives none, or one above the limit. */
export function readRetryAfterMs(answer: IncomingMessage): number | null {
  const text = answer.headers[retryAfterHeader];
  const retryAfterMs = typeof text === "string" && /^\d{1,6}$/.test(text) ? Number(text) : null;
  return retryAfterMs !== null && retryAfterMs <= limits.longestRetryAfterMs ? retryAfterMs : null;
}
