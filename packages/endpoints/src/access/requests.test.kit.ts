import { TLSSocket } from "node:tls";
import type { EndpointsApp } from "../endpoints-app.ts";

export interface Caller {
  readonly headers?: Readonly<Record<string, string>>;
  /** Default: an unencrypted connection from another host. */
  readonly socket?: object;
  /** Stands in for the server's response stream. */
  readonly outgoing?: object;
}

const remote = { remoteAddress: "192.0.2.7", localAddress: "192.0.2.1" };

export function bearer(token: string): Caller {
  return { headers: { authorization: `Bearer ${token}` } };
}

/** @param fingerprint256 Of the client certificate, if any. */
export function tlsSocket(fingerprint256?: string): object {
  const socket = { ...remote, getPeerCertificate: () => ({ fingerprint256 }) };
  return Object.setPrototypeOf(socket, TLSSocket.prototype);
}

/** Calls the application in memory. @param request Such as `GET /status`. */
export async function send(
  app: EndpointsApp,
  request: string,
  { headers, socket = remote, outgoing }: Caller = {},
  body?: object,
): Promise<Response> {
  const [method = "", path = ""] = request.split(" ");
  const init = { method, headers: { host: "localhost", ...headers }, body: JSON.stringify(body) };
  return await app.request(path, init, { incoming: { socket }, outgoing });
}

/** `ok`, or the status and code of the problem. */
export async function outcomeOf(...request: Parameters<typeof send>): Promise<string> {
  const response = await send(...request);
  return response.ok ? "ok" : `${response.status} ${((await response.json()) as { code: string }).code}`;
}

export async function signIn(app: EndpointsApp, token: string, caller: Caller = {}): Promise<Caller> {
  const response = await send(app, "POST /v1/session", caller, { token });
  if (!response.ok) throw new Error(await response.text());
  return { headers: { cookie: response.headers.get("set-cookie")?.split(";")[0] ?? "" } };
}
