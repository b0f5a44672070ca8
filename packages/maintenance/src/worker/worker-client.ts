import { RingRiftError, type ValidationProgress } from "@ringrift/protocol";
import { errorText } from "@ringrift/protocol/internal";
import type { FabricLink, HostActions } from "../host-actions.ts";
import { invalidMessage, receive, send } from "./json-lines.ts";
import { type Request, type Response, responseSchema } from "./messages.ts";
import { connectWorker, type WorkerConnection, type WorkerOptions } from "./worker-connection.ts";

/**
 * On an overloaded node, the worker's start and nvidia-smi can each take over a minute.
 * A validation has the timeouts of its tests, which only the worker knows.
 */
const timeoutSeconds = {
  inspect: 180,
  validate: null,
  fabric_step: null,
  save_evidence: 900,
  reboot: 240,
  abort: 90,
} as const;

interface Observer {
  readonly onProgress?: (progress: ValidationProgress) => void;
  readonly signal?: AbortSignal;
  readonly fabric?: FabricLink | undefined;
}

/** Runs each action in a new worker process. Nothing is started or opened before the first action. */
export function createHostActions(options: WorkerOptions): HostActions {
  return workerClient(() => connectWorker(options));
}

export function workerClient(connect: () => Promise<WorkerConnection>): HostActions {
  async function call<Type extends Request["type"]>(
    request: Request & { readonly type: Type },
    observer: Observer = {},
  ): Promise<Extract<Response, { type: Type }>> {
    const response = await exchange(await connect(), request, observer);
    if (response.type === "error") throw new RingRiftError(response.message, response);
    if (response.type !== request.type) throw invalidMessage();
    return response as Extract<Response, { type: Type }>;
  }
  return {
    inspect: async () => (await call({ type: "inspect" })).inspection,
    validate: async (onProgress, signal, fabric) =>
      (await call({ type: "validate", isFabricTest: fabric && true }, { onProgress, signal, fabric })).result,
    saveEvidence: async (alert) => (await call({ type: "save_evidence", alert })).path,
    reboot: async (bootId) => void (await call({ type: "reboot", bootId })),
  };
}

async function exchange(
  { input, output, ifFailed }: WorkerConnection,
  request: Request,
  { onProgress, signal, fabric }: Observer,
): Promise<Response> {
  let timer: NodeJS.Timeout | undefined;
  let timeout: string | null = null;
  let isRebooting = false;
  const ask = (message: Request): void => {
    send(output, message);
    const seconds = timeoutSeconds[message.type];
    if (seconds === null) return;
    timer = setTimeout(() => {
      timeout = `did not respond within ${seconds} s`;
      input.destroy();
    }, seconds * 1000);
  };
  const abort = (): void => ask({ type: "abort", reason: errorText(signal?.reason) });
  ask(request);
  fabric?.onStep((step) => ask({ type: "fabric_step", step }));
  if (signal?.aborted) abort();
  signal?.addEventListener("abort", abort);
  try {
    for await (const response of receive(input, responseSchema)) {
      if (response.type === "progress") onProgress?.(response.progress);
      else if (response.type === "fabric_status") fabric?.report(response.status);
      else if (response.type === "rebooting") isRebooting = true;
      else return response;
    }
    if (isRebooting && timeout === null) return { type: "reboot" };
    throw new RingRiftError(`The maintenance worker ${timeout ?? "exited without a result"}.`, {
      code: request.type === "reboot" && !isRebooting ? "WORKER_UNAVAILABLE" : "WORKER_FAILED",
      nextStep: ifFailed,
    });
  } finally {
    clearTimeout(timer);
    fabric?.onStep(() => {});
    signal?.removeEventListener("abort", abort);
    // The worker stops when its connection closes.
    input.destroy();
    output.destroy();
  }
}
