import { createServer } from "node:http";
import { expect, it, vi } from "vitest";
import { requireRemoteTls } from "./remote-tls.ts";

it.each([
  ["127.0.0.1", "plain"],
  ["::1", "plain"],
  ["192.0.2.7", "tls"],
  [undefined, "tls"],
])("serves a connection from %s as %s", (remoteAddress, expected) => {
  const served = vi.fn();
  const http = createServer()
    .removeAllListeners("connection")
    .on("connection", () => served("plain"));
  requireRemoteTls(http, {})
    .removeAllListeners("connection")
    .on("connection", () => served("tls"));
  http.emit("connection", { remoteAddress });
  expect(served).toHaveBeenCalledExactlyOnceWith(expected);
});
