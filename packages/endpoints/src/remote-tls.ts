import type { Server } from "node:http";
import type { Socket } from "node:net";
import { createServer, type TlsOptions, type Server as TlsServer } from "node:tls";
import { isLoopbackAddress } from "@ringrift/protocol/internal";

/** Makes an HTTP server require TLS from all but loopback clients, on the same port. */
export function requireRemoteTls(http: Server, options: TlsOptions): TlsServer {
  const listeners = http.listeners("connection");
  const serve = (socket: Socket): void => {
    for (const listener of listeners) listener.call(http, socket);
  };
  const tls = createServer(options, serve).on("tlsClientError", (_error, socket) => socket.destroy());
  http.removeAllListeners("connection").on("connection", (socket: Socket) => {
    if (isLoopbackAddress(socket.remoteAddress)) serve(socket);
    else tls.emit("connection", socket);
  });
  return tls;
}
