import { pipeline } from "node:stream";
import { createGunzip } from "node:zlib";
import { type ClientTls, type HttpAnswer, HttpClient, readBody } from "@ringrift/http-client";
import { parseJson } from "@ringrift/protocol/internal";
import { type ApiResponse, connectionError } from "./api-errors.ts";
import type { Credentials } from "./credentials.ts";

const json = "application/json";
export const defaultTimeoutMs = 10_000;
/** After decompression. The metadata of 5,000 nodes take about 34 MB. */
const maxResponseBytes = 64 * 1024 * 1024;

export interface ApiRequest {
  readonly method?: "GET" | "POST" | "PATCH";
  /** Selects a representation, such as metadata only. */
  readonly accept?: string | undefined;
  readonly contentType?: string;
  readonly body?: object;
}

interface RequestOptions extends ApiRequest {
  readonly signal: AbortSignal;
  readonly gzip?: boolean;
  readonly unref?: boolean;
}

/** Sends authenticated requests over reused connections. Its methods throw SchedulerError. */
export class ApiConnection {
  readonly #credentials: Credentials;
  /** By client certificate, which a plugin can replace between two requests. */
  readonly #clients = new Map<ClientTls["own"], HttpClient>();

  constructor(credentials: Credentials) {
    this.#credentials = credentials;
  }

  async request(path: string, options: RequestOptions): Promise<ApiResponse> {
    return await this.read(await this.open(path, options), options.signal);
  }

  /** Resolves when the headers arrive. If a plugin's credential is rejected, retries once with a new one. */
  async open(path: string, options: RequestOptions): Promise<HttpAnswer> {
    const { plugin, token, tls } = this.#credentials;
    if (plugin === undefined) return await this.#send(path, options, token, tls.own);
    let credential = await plugin.get(options.signal);
    for (let isRetry = false; ; isRetry = true) {
      const response = await this.#send(path, options, credential.token, credential.certificate);
      plugin.report(credential, response.status !== 401);
      if (response.status !== 401 || isRetry) return response;
      const renewed = await plugin.get(options.signal);
      if (renewed === credential) return response;
      credential = renewed;
    }
  }

  async read(response: HttpAnswer, signal: AbortSignal): Promise<ApiResponse> {
    const { status, headers } = response;
    // The pipeline's errors reach the reader through its last stream.
    const body =
      headers["content-encoding"] === "gzip"
        ? pipeline(response.body, createGunzip(), () => undefined)
        : response.body;
    try {
      const text = await readBody({ status, headers, body }, maxResponseBytes);
      return { status, body: parseJson(text), retryAfterSeconds: Number(headers["retry-after"] ?? 0) };
    } catch (error) {
      throw connectionError(this.#credentials.server, error, signal);
    }
  }

  close(): void {
    for (const client of this.#clients.values()) client.close();
  }

  async #send(
    path: string,
    options: RequestOptions,
    token: string | null,
    own: ClientTls["own"],
  ): Promise<HttpAnswer> {
    const { method = "GET", accept = json, contentType = json, body, signal, gzip, unref = false } = options;
    const { server, tls } = this.#credentials;
    const client = this.#clients.get(own) ?? new HttpClient({ ca: tls.ca, own });
    this.#clients.set(own, client);
    try {
      return await client.ask(new URL(server.replace(/\/+$/, "") + path), {
        method,
        headers: {
          accept,
          "content-type": contentType,
          ...(gzip ? { "accept-encoding": "gzip" } : {}),
          ...(token === null ? {} : { authorization: `Bearer ${token}` }),
        },
        ...(body === undefined ? {} : { body: JSON.stringify(body) }),
        signal,
        unref,
      });
    } catch (error) {
      throw connectionError(server, error, signal);
    }
  }
}

export function withQuery(path: string, parameters: Readonly<Record<string, string>>): string {
  return `${path}${path.includes("?") ? "&" : "?"}${new URLSearchParams(parameters)}`;
}

/** Aborts `work` with the signal, or on a timeout that applies only until `work` settles. */
export async function withDeadline<T>(
  timeoutMs: number,
  signal: AbortSignal | undefined,
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const deadline = new AbortController();
  const timer = setTimeout(
    () => deadline.abort(new DOMException("Timed out", "TimeoutError")),
    timeoutMs,
  ).unref();
  try {
    return await work(signal === undefined ? deadline.signal : AbortSignal.any([signal, deadline.signal]));
  } finally {
    clearTimeout(timer);
  }
}
