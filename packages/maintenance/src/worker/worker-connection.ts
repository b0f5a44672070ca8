import { type ChildProcessByStdio, spawn } from "node:child_process";
import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { connect } from "node:net";
import type { Readable, Writable } from "node:stream";
import { fileURLToPath } from "node:url";
import { hostTrees } from "@ringrift/probe-kit/internal";
import { RingRiftError } from "@ringrift/protocol";
import { errorText } from "@ringrift/protocol/internal";
import type { BundleOptions } from "../bundle/bundle-options.ts";
import type { MaintenanceOptions } from "../config/maintenance-options.ts";
import { type SocketRoute, workerRoute } from "./worker-route.ts";

export type WorkerOptions = MaintenanceOptions & Pick<BundleOptions, "kernelLog">;

export interface WorkerConnection {
  readonly input: Readable;
  readonly output: Writable;
  /** The next step if the worker does not respond. */
  readonly ifFailed: string;
}

/** @throws RingRiftError `WORKER_UNAVAILABLE` */
export async function connectWorker(options: WorkerOptions): Promise<WorkerConnection> {
  const { hostRoot } = options;
  const other = hostTrees(hostRoot).ownPid === null ? "simulated" : "mounted";
  const route = workerRoute({
    cgroups: await readFile("/proc/self/cgroup", "utf8").catch(() => ""),
    isInPod: process.env.KUBERNETES_SERVICE_HOST !== undefined,
    host: hostRoot === "/" ? "own" : other,
  });
  if (route.type === "socket") return await connectSocket(route);
  if (route.type === "child") return await startWorker(options);
  throw unavailable(
    `the sandboxed agent monitors ${hostRoot} instead of this host`,
    "Remove the hostRoot setting.",
  );
}

export async function connectSocket({
  path,
  ifUnreachable,
  ifFailed,
}: SocketRoute): Promise<WorkerConnection> {
  const socket = connect(path).on("error", () => {});
  await once(socket, "connect").catch((error: unknown) => {
    throw unavailable(errorText(error), ifUnreachable);
  });
  return { input: socket, output: socket, ifFailed };
}

export async function startWorker(options: WorkerOptions): Promise<WorkerConnection> {
  try {
    const child = spawnWorker(options);
    await once(child, "spawn");
    child.stdin.on("error", () => {});
    return { input: child.stdout, output: child.stdin, ifFailed: "Check the agent's log." };
  } catch (error) {
    throw unavailable(
      errorText(error),
      "Check the node's free memory and process limits, and restart the agent.",
    );
  }
}

function spawnWorker(options: WorkerOptions): ChildProcessByStdio<Writable, Readable, null> {
  // Callers pass their whole configuration, which does not belong on a command line.
  const { hostRoot, nvidiaSmi, expectedGpus, maintenanceFile, dataDir, nodeId, kernelLog = null } = options;
  const own: WorkerOptions = {
    hostRoot,
    nvidiaSmi,
    expectedGpus,
    maintenanceFile,
    dataDir,
    nodeId,
    kernelLog,
  };
  const extension = import.meta.url.endsWith(".ts") ? "ts" : "js";
  const program = fileURLToPath(new URL(`./maintenance-worker.${extension}`, import.meta.url));
  // Detached, so that it survives a kill of the agent's process group and can stop the tests cleanly.
  return spawn(process.execPath, [program, JSON.stringify(own)], {
    detached: true,
    stdio: ["pipe", "pipe", "inherit"],
  });
}

function unavailable(cause: string, nextStep: string): RingRiftError {
  return new RingRiftError(`The maintenance worker is unavailable: ${cause}.`, {
    code: "WORKER_UNAVAILABLE",
    nextStep,
  });
}
