import type { Readable, Writable } from "node:stream";
import { RingRiftError } from "@ringrift/protocol";
import { clip, errorText, type FabricStep } from "@ringrift/protocol/internal";
import type { FabricLink, HostActions } from "../host-actions.ts";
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
      let listener = (_: FabricStep): void => {};
      const fabric: FabricLink = {
        onStep: (next) => {
          listener = next;
        },
        report: (status) => send(output, { type: "fabric_status", status }),
      };
      const aborted = followRequests(requests, (step) => listener(step));
      return perform(request, actions, output, AbortSignal.any([stopped, aborted]), fabric);
    })
    .catch(errorResponse);
  send(output, response);
  await new Promise((resolve) => output.end(resolve));
}

/** The signal fires at the first message that is not a step. */
function followRequests(
  requests: AsyncGenerator<Request, void>,
  onStep: (step: FabricStep) => void,
): AbortSignal {
  async function follow(): Promise<string> {
    for (;;) {
      const { value } = await requests.next();
      if (value?.type !== "fabric_step")
        return value?.type === "abort" ? value.reason : "The agent disconnected.";
      onStep(value.step);
    }
  }
  const controller = new AbortController();
  void follow()
    .catch(errorText)
    .then((reason) => controller.abort(reason));
  return controller.signal;
}

async function perform(
  request: Request,
  actions: WorkerActions,
  output: Writable,
  signal: AbortSignal,
  fabric: FabricLink,
): Promise<Response> {
  const { type } = request;
  switch (type) {
    case "inspect":
      return { type, inspection: await actions.inspect() };
    case "validate":
      return {
        type,
        result: await actions.validate(
          (progress) => send(output, { type: "progress", progress }),
          signal,
          request.isFabricTest && fabric,
        ),
      };
    case "save_evidence":
      return { type, path: await actions.saveEvidence(request.alert, signal) };
    case "reboot":
      await actions.reboot(request.bootId, () => send(output, { type: "rebooting" }), signal);
      return { type };
    case "fabric_step":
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
