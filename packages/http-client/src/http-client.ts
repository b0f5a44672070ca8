import { Agent as HttpAgent, type IncomingHttpHeaders, type IncomingMessage, request } from "node:http";
import type { Agent as HttpsAgent } from "node:https";
import { RingRiftError } from "@ringrift/protocol";
import type { ClientTls } from "./client-tls.ts";
import { httpsModule } from "./late-modules.ts";

export interface HttpQuestion {
  readonly method: "GET" | "POST" | "PATCH" | "DELETE";
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
  /** Ends the question and the reading of its answer. */
  readonly signal: AbortSignal;
  /** Lets the process exit while it waits for the response. */
  readonly unref?: boolean;
  /** @internal Connects instead of the client's own agents, such as through a proxy. */
  readonly agent?: HttpAgent;
}

export interface HttpAnswer {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  /** To be read to its end or aborted: an answer that nobody reads holds its connection. */
  readonly body: AsyncIterable<Uint8Array>;
}

/**
 * Asks over HTTP and HTTPS with connections that are kept. `fetch` can neither trust an authority of its own nor show a
 * certificate. Redirects are answers like others: whoever follows one may be led anywhere.
 */
export class HttpClient {
  readonly #plain = new HttpAgent({ keepAlive: true });
  readonly #tls: ClientTls;
  #secure: HttpsAgent | null = null;

  constructor(tls: ClientTls = { ca: null, own: null }) {
    this.#tls = tls;
  }

  /** @throws the signal's reason when it aborts, else what the connection threw: see `connectionFault` */
  ask(url: URL, { method, headers = {}, body, signal, unref, agent }: HttpQuestion): Promise<HttpAnswer> {
    return new Promise((resolve, reject) => {
      const options = { method, headers: { ...headers }, signal };
      const answered = (answer: IncomingMessage): void => {
        resolve({ status: answer.statusCode ?? 0, headers: answer.headers, body: answer });
      };
      const asked =
        url.protocol === "https:"
          ? httpsModule().request(url, { ...options, agent: agent ?? this.#secureAgent() }, answered)
          : request(url, { ...options, agent: agent ?? this.#plain }, answered);
      asked.on("error", (error) => reject(signal.aborted ? signal.reason : error));
      if (unref) asked.on("socket", (socket) => socket.unref());
      asked.end(body);
    });
  }

  /** Ends the connections that are kept. */
  close(): void {
    this.#plain.destroy();
    this.#secure?.destroy();
  }

  #secureAgent(): HttpsAgent {
    this.#secure ??= new (httpsModule().Agent)({
      keepAlive: true,
      minVersion: "TLSv1.2",
      ...(this.#tls.ca === null ? {} : { ca: this.#tls.ca }),
      ...this.#tls.own,
    });
    return this.#secure;
  }
}

/** The answer's whole text. @throws RingRiftError `ANSWER_TOO_LONG` beyond `maxBytes`, and what the connection threw */
export async function readBody({ body }: HttpAnswer, maxBytes: number): Promise<string> {
  const chunks: Uint8Array[] = [];
  let length = 0;
  // Leaving the loop ends the connection.
  for await (const chunk of body) {
    length += chunk.byteLength;
    if (length > maxBytes)
      throw new RingRiftError(`The response exceeds ${maxBytes} bytes.`, { code: "ANSWER_TOO_LONG" });
    chunks.push(chunk);
  }
  return Buffer.concat(chunks).toString("utf8");
}
