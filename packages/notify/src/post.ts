import { connectionFault } from "@ringrift/http-client";
import { exchange } from "./exchange.ts";
import { NotifyError } from "./notify-error.ts";
import { type ProxyVariables, proxyFor } from "./proxy/proxy-choice.ts";
import { exchangeThroughProxy } from "./proxy/proxy-exchange.ts";
import { connectionAdvice, statusAdvice } from "./repair-advice.ts";

const longestPauseSeconds = 3600;
/** The service does not understand this message, or it is too long. Others may be taken. */
const ofMessage: ReadonlySet<number> = new Set([400, 413, 422]);

export interface Question {
  readonly method?: "GET" | "POST";
  readonly body?: unknown;
  readonly contentType?: string | undefined;
}

/**
 * Sends a request to a service, by the proxy of the environment where there is one, and waits for its answer. A user and password in the URL are sent as such.
 *
 * @returns status and text of the answer, such as `200 ok`
 * @throws NotifyError
 */
export async function post(
  address: string,
  { method = "POST", body, contentType = "application/json" }: Question,
  signal: AbortSignal,
  env: ProxyVariables = process.env,
): Promise<string> {
  const url = new URL(address);
  const { username, password } = url;
  url.username = "";
  url.password = "";
  const login = `${decodeURIComponent(username)}:${decodeURIComponent(password)}`;
  const text = body === undefined ? undefined : JSON.stringify(body);
  const headers = {
    "user-agent": "RingRift-Health",
    ...(text === undefined
      ? {}
      : { "content-type": contentType, "content-length": String(Buffer.byteLength(text)) }),
    ...(login === ":" ? {} : { authorization: `Basic ${Buffer.from(login).toString("base64")}` }),
  };
  const question = { method, headers, signal, ...(text === undefined ? {} : { body: text }) };
  const proxy = proxyFor(url, env);
  const outcome = await (proxy === null
    ? exchange(url, question)
    : exchangeThroughProxy(proxy, url, question));
  if ("problem" in outcome)
    throw new NotifyError(`${url.host} is unreachable: ${outcome.problem}`, {
      code: outcome.mayHaveArrived ? "UNCERTAIN" : "NOT_REACHED",
      nextStep: connectionAdvice(connectionFault(outcome.cause).fault, proxy !== null),
      cause: outcome.cause,
    });
  const { status, retryAfter, way } = outcome;
  const said = `${status} ${outcome.text}`.trim();
  if (status >= 200 && status < 300) return said;
  const seconds = askedSeconds(retryAfter);
  throw new NotifyError(`${url.host} returned ${said}${way === undefined ? "" : ` (${way})`}`, {
    code: ofMessage.has(status) ? "MESSAGE_REFUSED" : "REFUSED",
    nextStep: statusAdvice(status, proxy !== null && url.protocol === "http:"),
    ...(seconds > 0 ? { retryAfterSeconds: Math.min(seconds, longestPauseSeconds) } : {}),
  });
}

/** `Retry-After` holds seconds or a date. */
function askedSeconds(retryAfter = ""): number {
  const seconds = Number(retryAfter);
  return Number.isNaN(seconds) ? (Date.parse(retryAfter) - Date.now()) / 1000 : seconds;
}

/** @returns what is wrong with the URL of a service; null where it can be asked */
export function mistakeInUrl(target: string): string | null {
  const url = URL.parse(target);
  if (url === null) return "Invalid URL.";
  return url.protocol === "https:" || url.protocol === "http:"
    ? null
    : "The URL must start with https:// or http://.";
}
