import { RingRiftError, type SchedulerAccess } from "@ringrift/protocol";
import { drainListSchema } from "@ringrift/protocol/internal";
import type { CommandLine } from "../command-line.ts";
import { type ClientOptions, getAnswer, postJson } from "./client.ts";

/** The commands of a busy scheduler take seconds, and a server needs several of them. */
const timeoutMs = 30_000;

/** Outlasts the server's own timeout, so that its error names the scheduler that is not responding. */
function patient(server: ClientOptions): ClientOptions {
  return { ...server, timeoutMs: Math.max(server.timeoutMs, timeoutMs) };
}

/**
 * Posts `/v1/nodes/ID/ACTION` to one server with scheduler access. A second one would find the node half changed.
 *
 * @param needsScheduler If false, any server is used when none has access.
 */
export function schedulerRequests(
  line: CommandLine,
  action: string,
  needsScheduler: boolean = true,
): (node: string, body: object) => Promise<unknown> {
  let found: Promise<string | null> | null = null;
  return async (node, body) => {
    found ??= needsScheduler ? findServer(line) : findServer(line).catch(() => null);
    const path = `/v1/nodes/${encodeURIComponent(node)}/${action}`;
    const only = await found;
    return await line.change(
      (server) => postJson(path, patient(server), body),
      only === null ? undefined : { server: only, timeoutMs },
    );
  };
}

/** The address of a server that can drain nodes. @throws RingRiftError that says why none can */
async function findServer(line: CommandLine): Promise<string> {
  let why: Pick<SchedulerAccess, "problem" | "nextStep"> = noScheduler;
  const ask = async (server: ClientOptions): Promise<void> => {
    const { schedulers } = await getAnswer("/v1/drains", drainListSchema, patient(server));
    if (schedulers.some(({ problem }) => problem === null)) return;
    // A job scheduler with a problem says more than none.
    [why = why] = schedulers;
    throw new RingRiftError("This server cannot drain nodes.", { code: "NOT_NOW" });
  };
  try {
    return (await line.ask(ask)).server;
  } catch (error) {
    if (!(error instanceof RingRiftError) || error.code !== "NOT_NOW") throw error;
    const { problem, nextStep } = why;
    throw new RingRiftError(problem ?? "", {
      code: "NO_SCHEDULER",
      ...(nextStep === null ? {} : { nextStep }),
    });
  }
}

const noScheduler = {
  problem: "Draining is unavailable: no reachable server has access to Slurm or Kubernetes.",
  nextStep: "Drain the node directly in the scheduler. With the Helm chart, set servers.drain=true.",
};
