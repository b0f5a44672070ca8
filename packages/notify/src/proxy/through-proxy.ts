import { once } from "node:events";
import { type IncomingMessage, request } from "node:http";
import { connect, isIP, type Socket } from "node:net";
import { unescape as decode } from "node:querystring";
import type { HttpAnswer, HttpQuestion } from "@ringrift/http-client";
import { hostOf, portOf } from "./proxy-choice.ts";

/** A connection that leads to the receiver. Nothing of the message has been sent on it yet. */
export type Passage = (question: HttpQuestion) => Promise<HttpAnswer>;

/**
 * Connects to a proxy. For HTTPS it opens a tunnel, so that the proxy reads nothing.
 *
 * @throws what the connection threw, an Error with the proxy's refusal, or the reason of the signal
 */
export async function openPassage(proxy: URL, url: URL, signal: AbortSignal): Promise<Passage> {
  const login = `${decode(proxy.username)}:${decode(proxy.password)}`;
  const credentials =
    login === ":" ? {} : { "proxy-authorization": `Basic ${Buffer.from(login).toString("base64")}` };
  const plain = connect(portOf(proxy), hostOf(proxy)).on("error", () => undefined);
  try {
    await once(plain, "connect", { signal });
    const socket = proxy.protocol === "https:" ? await encrypted(plain, proxy, signal) : plain;
    if (url.protocol === "http:") return (question) => ask(socket, url, url.href, question, credentials);
    const path = `${url.hostname}:${portOf(url)}`;
    const headers = { host: path, ...credentials };
    const tunnel = request({ method: "CONNECT", path, headers, createConnection: () => socket });
    tunnel.on("error", () => undefined).end();
    const [{ statusCode, statusMessage }] = (await once(tunnel, "connect", { signal })) as [IncomingMessage];
    if (statusCode !== 200) throw new Error(`the proxy returned ${statusCode} ${statusMessage}`.trim());
    const inner = await encrypted(socket, url, signal);
    return (question) => ask(inner, url, url.pathname + url.search, question, {});
  } catch (error) {
    plain.destroy();
    throw signal.aborted ? signal.reason : error;
  }
}

async function encrypted(socket: Socket, to: URL, signal: AbortSignal): Promise<Socket> {
  // Loading it takes 15 ms of every start.
  const tls = process.getBuiltinModule("node:tls");
  const host = hostOf(to);
  const secure = tls.connect({ socket, host, ...(isIP(host) === 0 ? { servername: host } : {}) });
  await once(
    secure.on("error", () => undefined),
    "secureConnect",
    { signal },
  );
  return secure;
}

function ask(
  socket: Socket,
  { host }: URL,
  path: string,
  { method, headers, body, signal }: HttpQuestion,
  credentials: Readonly<Record<string, string>>,
): Promise<HttpAnswer> {
  return new Promise((resolve, reject) => {
    const all = { host, connection: "close", ...headers, ...credentials };
    request({ method, path, headers: all, signal, createConnection: () => socket }, (answer) =>
      resolve({ status: answer.statusCode ?? 0, headers: answer.headers, body: answer }),
    )
      .on("error", (error) => reject(signal.aborted ? signal.reason : error))
      .end(body);
  });
}
