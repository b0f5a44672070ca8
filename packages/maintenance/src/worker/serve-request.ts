import type { Readable, Writable } from "node:stream";
import { clip } from "@ringrift/probe-kit/internal";
import { errorText, RingRiftError } from "@ringrift/protocol";
import type { HostActions } from "../host-actions.ts";
import { invalidMessage, receive, send } from "./json-lines.ts";
import { maxText, type Request, type Response, requestSchema } from "./messages.ts";

const requestTimeoutMs = 60_000;

/** The signal fires when the caller is gone or the worker is stopped. */
export interface WorkerActions extends Pick<HostActions, "inspect" | "validate"> {
  saveEvidence(alert: string, signal: AbortSignal): Promise<string>;
  reboot(bootId: string, onStart: () => void, signal: AbortSignal): Promise<void>;
}

/** Responds to one request, and closes the output. Errors go to the caller. */
export async function serveRequest(
  { input, output }: { readonly input: Readable; readonly output: Writable },
  actions: WorkerActions,
  stopped: AbortSignal,
): Promise<void> {
  output.on("error", () => {});
  const requests = receive(input, requestSchema);
  const timer = setTimeout(() => input.destroy(), requestTimeoutMs);
  const response = await requests
    .next()
    .finally(() => clearTimeout(timer))
    .then(({ value: request }) => {
      if (!request) throw invalidMessage();
      return perform(request, actions, output, AbortSignal.any([stopped, abortSignalOf(requests)]));
    })
    .catch(errorResponse);
  send(output, response);
  await new Promise((resolve) => output.end(resolve));
}

function abortSignalOf(requests: AsyncGenerator<Request, void>): AbortSignal {
  const controller = new AbortController();
  requests.next().then(
    ({ value }) => controller.abort(value?.type === "abort" ? value.reason : "The agent disconnected."),
    (error: unknown) => controller.abort(errorText(error)),
  );
  return controller.signal;
}

async function perform(
  request: Request,
  actions: WorkerActions,
  output: Writable,
  signal: AbortSignal,
): Promise<Response> {
  const { type } = request;
  switch (type) {
    case "inspect":
      return { type, inspection: await actions.inspect() };
    case "validate":
      return {
        type,
        result: await actions.validate((progress) => send(output, { type: "progress", progress }), signal),
      };
    case "save_evidence":
      return { type, path: await actions.saveEvidence(request.alert, signal) };
    case "reboot":
      await actions.reboot(request.bootId, () => send(output, { type: "rebooting" }), signal);
      return { type };
    case "abort":
      throw invalidMessage();
  }
}

function errorResponse(error: unknown): Response {
  const known = error instanceof RingRiftError ? error : undefined;
  return {
    type: "error",
    code: known?.code ?? "WORKER_FAILED",
    message: clip(known?.message ?? errorText(error), maxText),
    nextStep: clip(known?.nextStep ?? "Fix the cause on the node and try again.", maxText),
  };
}
