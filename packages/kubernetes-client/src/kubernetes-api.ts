import {
  type ConnectionFault,
  connectionFault,
  type HttpAnswer,
  HttpClient,
  readBody,
} from "@ringrift/http-client";
import { SchedulerError } from "@ringrift/protocol/internal";
import { z } from "zod";
import type { Credentials } from "./credentials.ts";

const json = "application/json";
const defaultTimeoutMs = 10_000;
/** The metadata of 5,000 nodes have about 34 MB. */
const maxAnswerBytes = 64 * 1024 * 1024;

export const roleStep =
  "Bind the server's service account to the ClusterRole ringrift-recovery. `ringrift manual recovery-role.yaml` prints the manifest.";
const statusSchema = z.object({
  message: z.string().default(""),
  details: z.object({ kind: z.string().default(""), name: z.string().optional() }).default({ kind: "" }),
});
const connectionSteps: Partial<Record<ConnectionFault, string>> = {
  expired: "Renew the API server's certificate.",
  untrusted: "Add the API server's CA certificate to the KUBECONFIG file.",
};

interface KubernetesQuestion {
  readonly method?: "GET" | "POST" | "PATCH";
  /** Kinds of answers, such as one without specs and states. */
  readonly accept?: string;
  readonly contentType?: string;
  readonly body?: object;
}

/**
 * Null if the node or pod does not exist or has changed since it was read, or if the Event already exists.
 *
 * @throws SchedulerError
 */
export type AskKubernetes = <T>(
  schema: z.ZodType<T>,
  path: string,
  question?: KubernetesQuestion,
) => Promise<T | null>;

/** Asks the API with one connection and one time limit for all questions of `work`. @throws SchedulerError */
export async function askKubernetes<T>(
  { server, tls, token }: Credentials,
  work: (ask: AskKubernetes) => Promise<T>,
  timeoutMs: number = defaultTimeoutMs,
): Promise<T> {
  const client = new HttpClient(tls);
  const signal = AbortSignal.timeout(timeoutMs);

  async function send(path: string, question: KubernetesQuestion): Promise<readonly [HttpAnswer, string]> {
    const { method = "GET", accept = json, contentType = json, body } = question;
    try {
      const answer = await client.ask(new URL(server.replace(/\/+$/, "") + path), {
        method,
        headers: {
          accept,
          "content-type": contentType,
          ...(token === null ? {} : { authorization: `Bearer ${token}` }),
        },
        ...(body === undefined ? {} : { body: JSON.stringify(body) }),
        signal,
      });
      return [answer, await readBody(answer, maxAnswerBytes)];
    } catch (error) {
      const { fault, reason } = connectionFault(signal.aborted ? signal.reason : error);
      const step = connectionSteps[fault] ?? "Check that this server can reach the API server.";
      throw failed(server, `is unreachable: ${reason}`, step, { cause: error });
    }
  }

  try {
    return await work(async (schema, path, question = {}) => {
      const [{ status, headers }, text] = await send(path, question);
      if (status >= 200 && status < 300) return read(schema, text, server);
      const { message, details } = statusSchema
        .catch({ message: "", details: { kind: "" } })
        .parse(parsed(text));
      const isOfOne = details.kind === "nodes" || (details.kind === "pods" && "name" in details);
      if ((status === 404 || status === 409) && isOfOne) return null;
      if (status === 409 && details.kind === "events") return null;
      const seconds = Number(headers["retry-after"]);
      const why = `returned ${status} ${message.slice(0, 300)}`.trim();
      throw failed(server, why, stepOf(status), {
        isForbidden: status === 401 || status === 403,
        ...(seconds > 0 ? { retryAfterSeconds: seconds } : {}),
      });
    });
  } finally {
    client.close();
  }
}

function read<T>(schema: z.ZodType<T>, text: string, server: string): T {
  const { data, error } = schema.safeParse(parsed(text));
  if (error === undefined) return data as T;
  throw failed(server, "returned an invalid response", "Check the API server's address.", {
    cause: error,
  });
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return null;
  }
}

function stepOf(status: number): string {
  if (status === 401) return "Renew this server's service account token.";
  return status === 403 ? roleStep : "Check the API server's health: `kubectl get --raw='/readyz?verbose'`.";
}

function failed(
  server: string,
  why: string,
  nextStep: string,
  more: { readonly cause?: unknown; readonly retryAfterSeconds?: number; readonly isForbidden?: boolean },
): SchedulerError {
  return new SchedulerError(`Kubernetes at ${server} ${why.replace(/\.$/, "")}.`, {
    code: "SCHEDULER_FAILED",
    nextStep,
    ...more,
  });
}
