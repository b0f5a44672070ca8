import type { IncomingMessage } from "node:http";
import { isLoopbackAddress } from "@ringrift/protocol/internal";
import { type ClientOptions, WebSocket } from "ws";
import { readRetryAfterMs } from "../acceptor.ts";
import { type Credentials, isOpenToOthers } from "../credentials/credentials.ts";
import { type CertifiedPeer, certifiedPeer } from "../credentials/mesh-tls.ts";
import { limits } from "../limits.ts";
import { socketOptions } from "../link.ts";
import { tlsUrl } from "./own-addresses.ts";

/**
 * A WebSocket that connects to a server, and what is known of that server before its first frame.
 */
export class ClientSocket {
  readonly socket: WebSocket;
  /** What the server's certificate proves. */
  certified: CertifiedPeer | null = null;
  /** The server is on another machine, and this node has neither key nor certificate. */
  insecure = false;
  /** The HTTP status of a server that refused the upgrade. */
  status: number | null = null;
  /** How long a full server asks this node to wait. */
  retryAfterMs: number | null = null;
  error: (Error & { code?: string }) | null = null;

  constructor(url: string, credentials: Credentials) {
    this.socket = new WebSocket(credentials.ca == null ? url : tlsUrl(url), {
      ...socketOptions,
      handshakeTimeout: limits.handshakeMs,
      followRedirects: false,
      ...clientTls(credentials),
    });
    this.socket.on("upgrade", (response) => {
      this.certified = certifiedPeer(response.socket);
      this.insecure = !isOpenToOthers(credentials) && !isLoopbackAddress(response.socket.remoteAddress);
      if (this.insecure) this.socket.terminate();
    });
    this.socket.on("unexpected-response", (_request, response) => this.#turnedAway(response));
    this.socket.on("error", (error: Error) => {
      this.error ??= error;
    });
  }

  /** The server is full now. */
  get busy(): boolean {
    return this.status === 503;
  }

  /** Nothing listens there. */
  get refusedByHost(): boolean {
    return this.error !== null && isConnectionRefused(this.error);
  }

  /** One side did not accept the other's certificate. */
  get untrusted(): boolean {
    return this.error !== null && isCertificateError(this.error);
  }

  #turnedAway(response: IncomingMessage): void {
    this.status = response.statusCode ?? null;
    this.retryAfterMs = this.busy ? readRetryAfterMs(response) : null;
    this.socket.terminate();
  }
}

// A name with several addresses fails with one error for each. It is refused when all of them are.
function isConnectionRefused(error: Error & { code?: string }): boolean {
  if (error instanceof AggregateError && error.errors.length > 0)
    return error.errors.every((each: unknown) => each instanceof Error && isConnectionRefused(each));
  return error.code === "ECONNREFUSED";
}

// Certificate errors have codes of OpenSSL's verification or of TLS alerts, such as
// CERT_HAS_EXPIRED and ERR_SSL_…
function isCertificateError({ code }: Error & { code?: string }): boolean {
  return code !== undefined && /CERT|^ERR_(?:SSL|TLS)_|SELF_SIGNED|UNABLE_TO_/.test(code);
}

/**
 * With mutual TLS, the handshake checks the node that the certificate names, with its address. So Node
 * need not check the host name.
 */
function clientTls({ tls, ca: serverCa }: Credentials): ClientOptions {
  if (tls === null) return serverCa == null ? {} : { ca: serverCa, rejectUnauthorized: true };
  const { cert, key, ca } = tls;
  return {
    cert,
    key,
    ca,
    minVersion: "TLSv1.3",
    rejectUnauthorized: true,
    // Node refuses the server when this returns an error, and accepts it on anything false.
    checkServerIdentity: () => false,
  };
}
