import {
  type ConnectionFault,
  connectionFault,
  type HttpAnswer,
  type HttpClient,
  type HttpQuestion,
  readBody,
} from "@ringrift/http-client";
import { RingRiftError, type StatusDocument } from "@ringrift/protocol";
import { baselineVersion, isBeforeBaseline, statusDocumentSchema } from "@ringrift/protocol/internal";
import { z } from "zod";
import { cleanText, readJson } from "../screens/clean-text.ts";

/** What a verb needs to ask a server. */
export interface ClientOptions {
  /** Base address, e.g. `http://127.0.0.1:8790`. */
  readonly server: string;
  readonly http: HttpClient;
  readonly timeoutMs: number;
  /** Sent as bearer token, for calls that need one. */
  readonly token?: string | null;
  /** Finds a read-only token if there is no `token`. */
  readonly fallbackToken?: () => Promise<string | null>;
}

type Question = Omit<HttpQuestion, "signal">;

const maxAnswerBytes = 64 * 1024 * 1024;
const maxCsvBytes = 400 * 1024 * 1024;

/**
 * GETs JSON from a server or agent.
 * @throws RingRiftError `SERVER_UNREACHABLE`, `SERVER_DENIED`, `NOT_FOUND`, `SERVER_TOO_OLD` or `SERVER_ANSWER_BAD`, naming the address.
 */
async function getJson(path: string, options: ClientOptions): Promise<unknown> {
  return await askJson(path, options, { method: "GET" });
}

/**
 * POSTs to a server or agent, and gives its JSON answer.
 * @throws RingRiftError as {@link getJson}, and `REFUSED` with the server's reason, whose own code is its `cause`.
 */
export async function postJson(path: string, options: ClientOptions, body?: object): Promise<unknown> {
  const question =
    body === undefined
      ? ({ method: "POST" } as const)
      : ({
          method: "POST",
          headers: { "content-type": "application/json" },
          body: JSON.stringify(body),
        } as const);
  return await askJson(path, options, question);
}

/** Ends something on a server, and gives its JSON answer. @throws as {@link postJson} */
export async function deleteJson(path: string, options: ClientOptions): Promise<unknown> {
  return await askJson(path, options, { method: "DELETE" });
}

/** Reads the whole export first, so that a lost connection leaves no partial file. @throws as {@link getJson} */
export async function getCsv(path: string, options: ClientOptions): Promise<string> {
  const url = new URL(options.server + path);
  const answer = await ask(url, options, { method: "GET" }, AbortSignal.timeout(options.timeoutMs));
  const text = await textOf(url, options, answer, maxCsvBytes);
  if (!isGood(answer.status)) throw await explained(refusal(url, answer.status, text), options);
  if (answer.headers["content-type"]?.startsWith("text/csv")) return text;
  throw new RingRiftError(`Invalid response from ${url.href}: expected CSV.`, { code: "SERVER_ANSWER_BAD" });
}

/** False also where the program does not answer. */
export async function hasPage(path: string, options: ClientOptions): Promise<boolean> {
  const url = new URL(options.server + path);
  try {
    const answer = await ask(url, options, { method: "GET" }, AbortSignal.timeout(options.timeoutMs));
    await textOf(url, options, answer);
    return isGood(answer.status);
  } catch {
    return false;
  }
}

async function askJson(path: string, options: ClientOptions, question: Question): Promise<unknown> {
  const url = new URL(options.server + path);
  const answer = await ask(url, options, question, AbortSignal.timeout(options.timeoutMs));
  const text = await textOf(url, options, answer);
  if (!isGood(answer.status)) throw await explained(refusal(url, answer.status, text), options);
  try {
    return readJson(text);
  } catch (cause) {
    throw new RingRiftError(`Invalid response from ${url.href}: expected JSON.`, {
      code: "SERVER_ANSWER_BAD",
      nextStep: "Check that --server points to a RingRift server or agent.",
      cause,
    });
  }
}

async function textOf(
  url: URL,
  options: ClientOptions,
  answer: HttpAnswer,
  maxBytes: number = maxAnswerBytes,
): Promise<string> {
  try {
    return await readBody(answer, maxBytes);
  } catch (error) {
    if (error instanceof RingRiftError)
      throw new RingRiftError(`${url.href}: ${error.message}`, { code: "SERVER_ANSWER_BAD", cause: error });
    throw unreachable(url, options, error);
  }
}

function isGood(status: number): boolean {
  return status >= 200 && status < 300;
}

/**
 * Opens a stream of server-sent events after `lastId`; only the connection is timed, not the stream.
 * @throws RingRiftError as {@link getJson}.
 */
export async function openStream(
  path: string,
  options: ClientOptions,
  lastId: string | null,
  signal: AbortSignal,
): Promise<AsyncIterable<Uint8Array>> {
  const url = new URL(options.server + path);
  const connecting = new AbortController();
  const timer = setTimeout(
    () => connecting.abort(new DOMException("no response", "TimeoutError")),
    options.timeoutMs,
  );
  const headers = { accept: "text/event-stream", ...(lastId === null ? {} : { "last-event-id": lastId }) };
  try {
    const question = { method: "GET", headers } as const;
    const answer = await ask(url, options, question, AbortSignal.any([signal, connecting.signal]));
    if (!isGood(answer.status)) throw refusal(url, answer.status, await textOf(url, options, answer));
    if (!answer.headers["content-type"]?.startsWith("text/event-stream")) {
      connecting.abort();
      throw new RingRiftError(`Invalid response from ${url.href}: expected an event stream.`, {
        code: "SERVER_ANSWER_BAD",
        nextStep: "Check that --server points to a RingRift server or agent of the same version.",
      });
    }
    return answer.body;
  } finally {
    clearTimeout(timer);
  }
}

async function ask(
  url: URL,
  options: ClientOptions,
  question: Question,
  signal: AbortSignal,
): Promise<HttpAnswer> {
  const { http } = options;
  const token = options.token ?? (await options.fallbackToken?.()) ?? null;
  const headers = { ...question.headers, ...(token === null ? {} : { authorization: `Bearer ${token}` }) };
  try {
    return await http.ask(url, { ...question, headers, signal });
  } catch (cause) {
    throw unreachable(url, options, cause);
  }
}

function unreachable(url: URL, { timeoutMs }: ClientOptions, cause: unknown): RingRiftError {
  const { fault, reason } = connectionFault(cause);
  const why = fault === "timeout" ? `timed out after ${timeoutMs / 1000} s` : cleanText(reason);
  const nextStep =
    fault === "hung_up" ? (hungUp[url.protocol] ?? elsewhere) : (nextSteps[fault] ?? elsewhere);
  return new RingRiftError(`No response from ${url.origin}: ${why}.`, {
    code: "SERVER_UNREACHABLE",
    nextStep,
    cause,
  });
}

const elsewhere =
  "Check that the server is running and that --server is correct. To query the local agent instead, use --server 127.0.0.1:8791.";
const nextSteps: Partial<Readonly<Record<ConnectionFault, string>>> = {
  untrusted:
    "Specify the CA that signed the server certificates with --mesh-tls-ca-file FILE or RINGRIFT_MESH_TLS_CA_FILE.",
  expired:
    "Renew the server certificate. The server reloads it within 1 minute. `ringrift leader` shows the expiration date.",
  not_yet_valid: "Check the clocks on this host and on the server.",
  wrong_name:
    "Use an address listed in the certificate, or add this address to its subject alternative names (DNS or IP).",
  certificate_refused:
    "Provide a client certificate signed by the server's CA: --mesh-tls-cert-file and --mesh-tls-key-file, or RINGRIFT_MESH_TLS_CERT_FILE and RINGRIFT_MESH_TLS_KEY_FILE.",
  no_tls: "Use http:// for this server, or configure TLS on it.",
};
const hungUp: Readonly<Record<string, string>> = {
  "http:": "If the server uses TLS, use https:// in --server.",
};

function refusal(url: URL, status: number, body: string): RingRiftError {
  const { detail, code } = problemOf(body);
  if (status === 401 || status === 403) {
    // The server explains how programs send a token; people name its file.
    const isAboutToken = code === null || code === "TOKEN_MISSING" || code === "TOKEN_WRONG";
    return new RingRiftError(
      `Access to ${url.href} was denied (HTTP ${status}).${isAboutToken || detail === null ? "" : ` ${detail}`}`,
      {
        code: "SERVER_DENIED",
        ...(isAboutToken ? { nextStep: tokenAdvice(code) } : {}),
      },
    );
  }
  if (status === 404)
    return new RingRiftError(detail ?? `${url.href} was not found.`, { code: "NOT_FOUND", cause: code });
  // Another server may be able to answer.
  if (detail !== null)
    return new RingRiftError(detail, { code: status === 503 ? "NOT_NOW" : "REFUSED", cause: code });
  return new RingRiftError(`${url.href} returned HTTP ${status}.`, {
    code: "SERVER_ANSWER_BAD",
    nextStep: "See the server log for details.",
  });
}

function tokenAdvice(code: string | null): string {
  return code === "TOKEN_WRONG"
    ? "The API token is invalid for this server. Check --token-file, and that the token or this node has not been revoked."
    : "This request requires the API token. Use sudo on a server, or specify --token-file.";
}

/** GETs an answer that has a schema. @throws as {@link getJson} */
export async function getAnswer<Value>(
  path: string,
  schema: z.ZodType<Value>,
  options: ClientOptions,
): Promise<Value> {
  const parsed = schema.safeParse(await getJson(path, options));
  if (parsed.success) return parsed.data;
  const issue = parsed.error.issues[0];
  const error = new RingRiftError(
    `Invalid response from ${options.server}${path}: field ${issue?.path.join(".") ?? ""}: ${issue?.message ?? ""}.`,
    { code: "SERVER_ANSWER_BAD", nextStep: "Use a ringrift CLI that matches the server version." },
  );
  throw (await unsupportedVersion(options)) ?? error;
}

/** The server's codes for an unknown route, field and parameter. */
const mismatchCodes: readonly unknown[] = ["NOT_FOUND", "BODY_INVALID", "QUERY_INVALID"];
const identitySchema = z.object({ node: z.object({ version: z.string() }) });

/** Replaces a refusal that is due to an unsupported version. */
async function explained(error: RingRiftError, options: ClientOptions): Promise<RingRiftError> {
  return (mismatchCodes.includes(error.cause) ? await unsupportedVersion(options) : null) ?? error;
}

/** Null unless the server or agent is known to be older than the baseline. It costs a request, so it runs only after a failure. */
async function unsupportedVersion(options: ClientOptions): Promise<RingRiftError | null> {
  const url = new URL(`${options.server}/status`);
  try {
    const answer = await ask(url, options, { method: "GET" }, AbortSignal.timeout(options.timeoutMs));
    const { version } = identitySchema.parse(readJson(await textOf(url, options, answer))).node;
    if (isBeforeBaseline(version) !== true) return null;
    return new RingRiftError(`${options.server} runs RingRift ${version}, which this CLI does not support.`, {
      code: "SERVER_TOO_OLD",
      nextStep: `Upgrade it to ${baselineVersion} first. Until then, use the CLI of its version.`,
    });
  } catch {
    return null;
  }
}

/** The status document. @throws as {@link getJson} */
export async function getStatus(options: ClientOptions): Promise<StatusDocument> {
  return await getAnswer("/status", statusDocumentSchema, options);
}

const problemSchema = z.object({ detail: z.string(), code: z.string() });

/** What a server says of its refusal; null where it says nothing. */
function problemOf(body: string): { readonly detail: string | null; readonly code: string | null } {
  try {
    const problem = problemSchema.safeParse(readJson(body));
    if (problem.success) return problem.data;
  } catch {
    // Not a problem document: the status says enough.
  }
  return { detail: null, code: null };
}
