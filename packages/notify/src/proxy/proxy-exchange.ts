import { once } from "node:events";
import type { Socket } from "node:net";
import { unescape as decode } from "node:querystring";
import type { HttpQuestion } from "@ringrift/http-client";
import type { HttpsProxyAgent as Tunnel } from "https-proxy-agent";
import { exchange, type Outcome } from "../exchange.ts";
import { portOf } from "./proxy-choice.ts";

/** Sends a request through a proxy: in a tunnel for HTTPS, so that the proxy reads nothing. A failure names the proxy. */
export async function exchangeThroughProxy(proxy: URL, url: URL, question: HttpQuestion): Promise<Outcome> {
  const { signal } = question;
  const login = `${decode(proxy.username)}:${decode(proxy.password)}`;
  const headers =
    login === ":" ? {} : { "Proxy-Authorization": `Basic ${Buffer.from(login).toString("base64")}` };
  // They load `node:tls`, which takes 15 ms of a start.
  const { HttpProxyAgent } = await import("http-proxy-agent");
  const { HttpsProxyAgent } = await import("https-proxy-agent");
  /** Node.js 26 closes a socket that it receives with unread data, such as that of a handshake in progress. */
  class TunnelAgent extends HttpsProxyAgent<string> {
    override async connect(...args: Parameters<Tunnel<string>["connect"]>): Promise<Socket> {
      const socket = (await super.connect(...args)).on("error", () => undefined);
      if ("encrypted" in socket) await once(socket, "secureConnect", { signal });
      return socket;
    }
  }
  const agent = new (url.protocol === "https:" ? TunnelAgent : HttpProxyAgent)(proxy.origin, {
    headers,
    signal,
  });
  let isConnected = false;
  let refusal: string | undefined;
  agent.once("proxyConnect", ({ statusCode = 200, statusText = "" }) => {
    isConnected = statusCode === 200;
    if (!isConnected) refusal = `the proxy returned ${statusCode} ${statusText}`.trim();
  });

  const outcome = await exchange(url, { ...question, agent });
  const way = `through the proxy ${proxy.hostname}:${portOf(proxy)}`;
  // A refused tunnel arrives as a response, which says nothing about the receiver or the notification.
  if (refusal !== undefined)
    return { problem: `${way}: ${refusal}`, mayHaveArrived: false, cause: undefined };
  if ("status" in outcome) return { ...outcome, way };
  return {
    ...outcome,
    problem: `${way}: ${outcome.problem}`,
    mayHaveArrived: isConnected && outcome.mayHaveArrived,
  };
}
