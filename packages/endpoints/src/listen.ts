import { constants } from "node:crypto";
import { createServer, type IncomingMessage, type RequestListener, type Server } from "node:http";
import { createServer as createTlsServer, type ServerOptions, Server as TlsServer } from "node:https";
import { type AddressInfo, isIPv6 } from "node:net";
import type { Duplex } from "node:stream";
import { RingRiftError } from "@ringrift/protocol";
import { hostAndPort } from "@ringrift/protocol/internal";
import type { EndpointsApp } from "./endpoints-app.ts";
import type { PolledRoutes } from "./polled-routes.ts";
import { requireRemoteTls } from "./remote-tls.ts";

/** A certificate with its key, and the authority that proves the clients' certificates; all PEM. */
interface ListenTls {
  readonly cert: string;
  readonly key: string;
  readonly ca: string;
  /** Not mutual TLS: clients are not asked for a certificate, and `ca` may be empty. */
  readonly isServerOnly?: boolean;
}

export interface Listening {
  /** The port in use, also where 0 asked for any free one. */
  readonly port: number;
  /** Takes another certificate for the connections from now on; nothing without TLS. */
  renewTls(tls: ListenTls): void;
  close(): Promise<void>;
}

export interface ListenOptions {
  readonly app: EndpointsApp;
  /** @internal Tried first. Hono's adapter is then loaded with the first request that they leave to the app. */
  readonly polledRoutes?: PolledRoutes;
  /** `::` is every IPv4 and IPv6 address, and also works where IPv6 is disabled. */
  readonly host: string;
  readonly port: number;
  /**
   * HTTPS instead of HTTP. Clients may show a certificate. The code that takes an upgrade checks
   * whether it is valid.
   */
  readonly tls?: ListenTls | null;
  /** Asks clients for an optional certificate even with `tls.isServerOnly`. */
  readonly requestsClientCert?: boolean;
  /** Applies `tls` only to clients that do not connect from a loopback address. */
  readonly isPlainOnLoopback?: boolean;
  /** Requests wait until it resolves. Upgrades do not. */
  readonly opened?: Promise<void>;
  /** Takes over WebSocket upgrades; any upgrade is refused when absent. */
  readonly onUpgrade?: (request: IncomingMessage, socket: Duplex, head: Buffer) => void;
}

const maxHeaderBytes = 16_384;

function tlsOptions(
  { cert, key, ca, isServerOnly }: ListenTls,
  { requestsClientCert }: ListenOptions,
): ServerOptions {
  return {
    cert,
    key,
    // An empty string would make Node trust the system's CAs.
    ca: ca === "" ? [] : ca,
    maxHeaderSize: maxHeaderBytes,
    minVersion: "TLSv1.3",
    requestCert: isServerOnly !== true || requestsClientCert === true,
    rejectUnauthorized: false,
    handshakeTimeout: 5_000,
    // A resumed session would stand on a certificate that was checked before a reload.
    secureOptions: constants.SSL_OP_NO_TICKET,
  };
}

/**
 * Serves the app on one port.
 * @throws RingRiftError `PORT_IN_USE`, `PORT_DENIED` or `LISTEN_FAILED`, naming host and port.
 */
export async function listen(options: ListenOptions): Promise<Listening> {
  const { host, port } = options;
  const onRequest = await requestListener(options);
  const server = await new Promise<Server>((resolve, reject) => {
    const http =
      options.tls == null || options.isPlainOnLoopback === true
        ? createServer({ maxHeaderSize: maxHeaderBytes }, onRequest)
        : createTlsServer(tlsOptions(options.tls, options), onRequest);
    const onError = (error: NodeJS.ErrnoException): void => reject(listenError(error, host, port));
    http.once("error", onError);
    http.on("upgrade", (request: IncomingMessage, socket: Duplex, head: Buffer) => {
      if (options.onUpgrade !== undefined) options.onUpgrade(request, socket, head);
      else refuseUpgrade(socket);
    });
    // Without a host, Node binds `::` for both families, or 0.0.0.0 where IPv6 is disabled.
    http.listen(host === "::" ? { port } : { host, port }, () => {
      http.off("error", onError);
      resolve(http);
    });
  });
  server.headersTimeout = 10_000;
  server.requestTimeout = 30_000;
  server.maxConnections = 16_384;
  const tlsServer =
    server instanceof TlsServer
      ? server
      : options.tls && requireRemoteTls(server, tlsOptions(options.tls, options));
  let clientCa = options.tls?.ca ?? "";
  return {
    port: (server.address() as AddressInfo).port,
    renewTls: (tls) => {
      if (tlsServer == null) return;
      const renewed = tlsOptions(tls, options);
      tlsServer.setSecureContext(renewed);
      // An open connection would stay authorized by a removed CA. Upgraded connections are not affected.
      if (renewed.requestCert === true && !tls.ca.includes(clientCa)) server.closeAllConnections();
      clientCa = tls.ca;
    },
    close: () =>
      new Promise((resolve) => {
        server.close(() => resolve());
        server.closeAllConnections();
      }),
  };
}

async function requestListener({ app, host, opened, polledRoutes }: ListenOptions): Promise<RequestListener> {
  let isOpen = opened === undefined;
  void opened?.then(() => {
    isOpen = true;
  });
  async function loadAdapter(): Promise<RequestListener> {
    const { getRequestListener } = await import("@hono/node-server");
    return getRequestListener(
      (request, env) => (isOpen ? app.fetch(request, env) : opened?.then(() => app.fetch(request, env))),
      // Goes into the URL of an HTTP/1.0 request without a Host header, as load balancers send.
      { hostname: isIPv6(host) ? `[${host}]` : host },
    );
  }
  if (polledRoutes === undefined) return await loadAdapter();
  let adapter: Promise<RequestListener> | undefined;
  return async (incoming, outgoing) => {
    if (isOpen && (await polledRoutes(incoming, outgoing))) return;
    adapter ??= loadAdapter();
    (await adapter)(incoming, outgoing);
  };
}

/**
 * Closes both sides: otherwise a client that never closes its own would keep the connection open.
 */
function refuseUpgrade(socket: Duplex): void {
  socket.on("error", () => socket.destroy());
  socket.end("HTTP/1.1 404 Not Found\r\nConnection: close\r\nContent-Length: 0\r\n\r\n", () =>
    socket.destroy(),
  );
}

function listenError(error: NodeJS.ErrnoException, host: string, port: number): RingRiftError {
  const where = hostAndPort(host, port);
  switch (error.code) {
    case "EADDRINUSE":
      return new RingRiftError(`Port ${port} on ${host} is already in use.`, {
        code: "PORT_IN_USE",
        nextStep: "Stop the process that is using it, or choose another port with --port.",
        cause: error,
      });
    case "EACCES":
      return new RingRiftError(`Permission denied to listen on ${where}.`, {
        code: "PORT_DENIED",
        nextStep: "Choose a port above 1023 with --port.",
        cause: error,
      });
    default:
      return new RingRiftError(`Cannot listen on ${where}: ${error.message}.`, {
        code: "LISTEN_FAILED",
        nextStep: "Check that the address is assigned to this host.",
        cause: error,
      });
  }
}
