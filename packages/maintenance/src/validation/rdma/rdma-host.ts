import { once } from "node:events";
import { createServer } from "node:net";
import { fabricLimits } from "@ringrift/protocol/internal";
import type { RdmaConfig } from "../../config/config-schema.ts";
import { withDeadline } from "../../host/deadline.ts";
import { type Finding, type TestedGpu, untested } from "../core/verdict.ts";
import { computePorts, portProblem } from "./compute-ports.ts";
import type { Target } from "./perftest.ts";
import { readPortContext, readRdmaPorts } from "./read-ports.ts";

export interface TestPort extends Target {
  /** Why it cannot be tested. */
  readonly problem: string | undefined;
}

export interface RdmaHost {
  readonly ports: readonly TestPort[];
  readonly managementInterface: string | undefined;
  /** Names the active ports that are left out. */
  readonly notes: readonly string[];
}

/** The firmware of a broken adapter may never respond. */
const readTimeoutMs = 30_000;

export const noPorts: Finding = untested(
  "No active InfiniBand or RoCE compute ports were found.",
  "Check the ports with `ibstat`, or list them under rdma.ports in maintenance.yaml.",
);

export function noPerftest({ path }: RdmaConfig): Finding {
  return untested(
    `${path} was not found.`,
    "Install perftest on the node, or set rdma.path in maintenance.yaml.",
  );
}

/** Finds the ports to test, and gives each its own TCP port. @throws if a configured port is missing or an adapter hangs */
export async function readRdmaHost(
  config: RdmaConfig,
  hostRoot: string,
  gpus: readonly TestedGpu[],
): Promise<RdmaHost> {
  const busIds = gpus.flatMap(({ busId }) => busId ?? []);
  const [all, context] = await withDeadline(readTimeoutMs, () =>
    Promise.all([readRdmaPorts(hostRoot), readPortContext(hostRoot, busIds)]),
  ).catch(() => Promise.reject(new Error(`the adapters did not respond within ${readTimeoutMs / 1000} s`)));
  const configured = config.ports?.map((name) => {
    const port = all.find((each) => each.name === name);
    if (port === undefined)
      throw new Error(`rdma.ports lists ${name}, which is not an InfiniBand or RoCE port`);
    return port;
  });
  const chosen = (configured ?? computePorts(all, context)).slice(0, fabricLimits.ports);
  const ports = chosen.map(async (port, index) => {
    const tcpPort = config.tcpPort + index;
    return { port, tcpPort, problem: portProblem(port) ?? (await tcpProblem(tcpPort)) };
  });
  const others = configured ? [] : all.filter((port) => port.isActive && !chosen.includes(port));
  const note = `Not tested, as storage or management ports (see rdma.ports): ${others.map(({ name }) => name).join(", ")}.`;
  return { ...context, ports: await Promise.all(ports), notes: others.length > 0 ? [note] : [] };
}

/** A test that connects to another service hangs, which would look like a dead link. */
async function tcpProblem(port: number): Promise<string | undefined> {
  const server = createServer().listen(port, "0.0.0.0");
  try {
    await once(server, "listening");
    return undefined;
  } catch {
    return `TCP port ${port} is in use. Stop its process, or change rdma.tcpPort.`;
  } finally {
    server.close();
  }
}
