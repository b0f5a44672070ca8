import { z } from "zod";
import { ApiConnection, type ApiRequest, defaultTimeoutMs } from "./api-connection.ts";
import { type ApiResponse, statusError, validate } from "./api-errors.ts";
import type { Credentials } from "./credentials.ts";

const statusSchema = z.object({ details: z.object({ kind: z.string(), name: z.string().optional() }) });

/**
 * Null if the node or pod does not exist or has changed since it was read, or if the Event already exists.
 *
 * @throws SchedulerError
 */
export type AskKubernetes = <T>(
  schema: z.ZodType<T>,
  path: string,
  request?: ApiRequest,
) => Promise<T | null>;

/** All requests of `work` share one connection and one timeout. @throws SchedulerError */
export async function askKubernetes<T>(
  credentials: Credentials,
  work: (ask: AskKubernetes) => Promise<T>,
  timeoutMs: number = defaultTimeoutMs,
): Promise<T> {
  const connection = new ApiConnection(credentials);
  const signal = AbortSignal.timeout(timeoutMs);
  try {
    return await work(async (schema, path, request) => {
      const response = await connection.request(path, { ...request, signal });
      if (response.status >= 200 && response.status < 300)
        return validate(credentials.server, schema, response.body);
      if (isMissingOrChanged(response)) return null;
      throw statusError(credentials.server, response);
    });
  } finally {
    connection.close();
  }
}

function isMissingOrChanged({ status, body }: ApiResponse): boolean {
  const { kind, name } = statusSchema.safeParse(body).data?.details ?? {};
  if (kind === "events") return status === 409;
  return (status === 404 || status === 409) && (kind === "nodes" || (kind === "pods" && name !== undefined));
}
