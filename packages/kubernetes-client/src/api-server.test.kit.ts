import { readFileSync } from "node:fs";
import type { RequestListener } from "node:http";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { onTestFinished } from "vitest";
import type { Credentials } from "./credentials.ts";

export const pem = (name: string): string =>
  readFileSync(new URL(`../../mesh/fixtures/tls/${name}.pem`, import.meta.url), "utf8");

/** Starts a simulated API server for the current test. */
export async function startApi(respond: RequestListener, certificate = "server-1"): Promise<Credentials> {
  const tls = {
    cert: pem(certificate),
    key: pem(`${certificate}-key`),
    requestCert: true,
    rejectUnauthorized: false,
  };
  const server = createServer(tls, respond);
  onTestFinished(() => void server.close().closeAllConnections());
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  return {
    server: `https://127.0.0.1:${(server.address() as AddressInfo).port}/clusters/a/`,
    tls: { ca: pem("authority"), own: null },
    token: "secret",
  };
}
