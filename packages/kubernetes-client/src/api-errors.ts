import { type ConnectionFault, connectionFault } from "@ringrift/http-client";
import { SchedulerError } from "@ringrift/protocol/internal";
import { z } from "zod";

export const roleStep =
  "Bind the server's service account to the ClusterRole ringrift-recovery. `ringrift manual recovery-role.yaml` prints the manifest.";
const healthStep = "Check the API server's health: `kubectl get --raw='/readyz?verbose'`.";
const statusSteps: Readonly<Record<number, string>> = {
  401: "Renew this server's service account token, or check the identity that its credential plugin uses.",
  403: roleStep,
};
const connectionSteps: Partial<Record<ConnectionFault, string>> = {
  expired: "Renew the API server's certificate.",
  untrusted: "Add the API server's CA certificate to the KUBECONFIG file.",
};
const messageSchema = z.object({ message: z.string() }).catch({ message: "" });

export interface ApiResponse {
  readonly status: number;
  /** Parsed JSON, or null. */
  readonly body: unknown;
  readonly retryAfterSeconds?: number;
}

/** @throws SchedulerError */
export function validate<T>(server: string, schema: z.ZodType<T>, value: unknown): T {
  const result = schema.safeParse(value);
  if (result.success) return result.data;
  throw apiError(server, "returned an invalid response", "Check the API server's address.", {
    cause: result.error,
  });
}

export function statusError(
  server: string,
  { status, body, retryAfterSeconds = 0 }: ApiResponse,
): SchedulerError {
  const { message } = messageSchema.parse(body);
  return apiError(server, `returned ${status} ${message.slice(0, 300)}`.trim(), statusSteps[status], {
    httpStatus: status,
    isForbidden: status === 401 || status === 403,
    ...(retryAfterSeconds > 0 ? { retryAfterSeconds } : {}),
  });
}

export function connectionError(server: string, cause: unknown, signal: AbortSignal): SchedulerError {
  if (cause instanceof SchedulerError) return cause;
  const { fault, reason } = connectionFault(signal.aborted ? signal.reason : cause);
  const step = connectionSteps[fault] ?? "Check that this server can reach the API server.";
  return apiError(server, `is unreachable: ${reason}`, step, { cause });
}

export function apiError(
  server: string,
  problem: string,
  nextStep: string = healthStep,
  facts: Partial<ConstructorParameters<typeof SchedulerError>[1]> = {},
): SchedulerError {
  return new SchedulerError(`Kubernetes at ${server} ${problem.replace(/\.$/, "")}.`, {
    code: "SCHEDULER_FAILED",
    nextStep,
    ...facts,
  });
}
