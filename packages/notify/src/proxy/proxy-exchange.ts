import { unescape as decode } from "node:querystring";
import type { HttpQuestion } from "@ringrift/http-client";
import { exchange, type Outcome } from "../exchange.ts";
import { portOf } from "./proxy-choice.ts";

/** Sends a request through a proxy: in a tunnel for HTTPS, so that the proxy reads nothing. A failure names the proxy. */
export async function exchangeThroughProxy(proxy: URL, url: URL, question: HttpQuestion): Promise<Outcome> {
  const login = `${decode(proxy.username)}:${decode(proxy.password)}`;
  const headers =
    login === ":" ? {} : { "Proxy-Authorization": `Basic ${Buffer.from(login).toString("base64")}` };
  // They load `node:tls`, which takes 15 ms of a start.
  const { HttpProxyAgent } = await import("http-proxy-agent");
  const { HttpsProxyAgent } = await import("https-proxy-agent");
  const options = { headers, signal: question.signal };
  const agent =
    url.protocol === "https:"
      ? new HttpsProxyAgent(proxy.origin, options)
      : new HttpProxyAgent(proxy.origin, options);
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
