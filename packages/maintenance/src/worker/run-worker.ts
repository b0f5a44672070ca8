import { saveEvidence } from "../bundle/save-evidence.ts";
import { inspectHost } from "../host/inspect-host.ts";
import { runValidation } from "../validation/run-validation.ts";
import { rebootHost } from "./reboot-host.ts";
import { serveRequest } from "./serve-request.ts";
import { startWorker, type WorkerOptions } from "./worker-connection.ts";
import { listenForAgent } from "./worker-listener.ts";

/** Serves one request on standard input and output, then exits. @param options Its errors go to the agent. */
export async function runWorker(options: () => WorkerOptions): Promise<never> {
  // Tests must be stopped even if the agent and its log are gone. The CLI's own handler would exit at once.
  for (const stream of [process.stdout, process.stderr])
    stream.removeAllListeners("error").on("error", () => {});
  await serveRequest(
    { input: process.stdin, output: process.stdout },
    {
      inspect: () => inspectHost(options()),
      validate: (...args) => runValidation(options(), ...args),
      saveEvidence: (alert, signal) => saveEvidence(options(), alert, signal),
      reboot: (bootId, onStart, signal) => rebootHost(options(), { bootId, onStart, signal }),
    },
    stopSignal(),
  );
  // An exit waits for a blocked read, and each retry would leave another worker behind.
  if (process.getActiveResourcesInfo().includes("FSReqCallback")) process.kill(process.pid, "SIGKILL");
  // A tool that hangs in the kernel would keep the event loop alive.
  process.exit(0);
}

/** Starts a worker for each connection to a Unix socket, until SIGTERM. */
export function runWorkerListener(path: string, options: WorkerOptions): Promise<void> {
  return listenForAgent(path, () => startWorker(options), stopSignal());
}

function stopSignal(): AbortSignal {
  const controller = new AbortController();
  for (const name of ["SIGTERM", "SIGINT", "SIGHUP"])
    process.on(name, () => controller.abort("The maintenance worker was stopped."));
  return controller.signal;
}
