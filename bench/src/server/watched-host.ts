import { randomUUID } from "node:crypto";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { startProgram, waitFor } from "@ringrift/e2e/program";
import { type HostPlan, TrainingHost } from "@ringrift/local/training-host";
import { createMesh, type Mesh } from "@ringrift/mesh";
import type { NodeReport } from "@ringrift/protocol";
import { sleep } from "../timed.ts";

const ordinaryProcesses = 3_000;
const tickSeconds = 0.2;

interface Watched {
  /** From the start of the agent until all its checks and GPUs are known. */
  readonly knownSeconds: number;
  /** All that is known of the host. */
  readonly full: NodeReport;
  /** What came after that, one after the other. */
  readonly later: readonly NodeReport[];
}

/** Records the reports of a real agent on a simulated host. */
export async function watchHost(
  root: string,
  plan: Omit<HostPlan, "name">,
  afterwardsMs: number,
): Promise<Watched> {
  const reports: NodeReport[] = [];
  const { url, stop } = await startServer(join(root, "server"), (report) => reports.push(report));
  const host = new TrainingHost(join(root, "host"), { name: "gpu-1", processes: ordinaryProcesses, ...plan });
  const timer = setInterval(() => host.tick(tickSeconds), tickSeconds * 1000);
  const from = performance.now();
  const agent = startProgram("node-agent", [], {
    ...host.environment(),
    RINGRIFT_NODE_ID: "gpu-1",
    RINGRIFT_DATA_DIR: join(root, "agent"),
    RINGRIFT_AGENT_PORT: "0",
    RINGRIFT_SERVERS: url,
  });
  try {
    const seen = (): Map<string, NodeReport["checks"][number]> =>
      new Map(reports.flatMap(({ checks }) => checks.map((check) => [check.check, check])));
    await waitFor("all checks and GPUs", async () => {
      const pending = reports.findLast(({ pendingChecks }) => pendingChecks !== undefined)?.pendingChecks;
      const listed = reports.findLast((report) => report.gpus !== undefined)?.gpus;
      return pending?.length === 0 && listed?.length === host.gpus.length ? true : null;
    });
    const knownSeconds = (performance.now() - from) / 1000;
    const first = reports.length;
    await sleep(afterwardsMs);
    const whole = Object.assign({}, ...reports, { full: true, checks: [...seen().values()] }) as NodeReport;
    return { knownSeconds, full: whole, later: reports.slice(first) };
  } finally {
    clearInterval(timer);
    await agent.kill("SIGKILL");
    await stop();
  }
}

async function startServer(
  dataDir: string,
  onReport: (report: NodeReport) => void,
): Promise<{ readonly url: string; readonly stop: () => Promise<void> }> {
  const server = createServer();
  await new Promise<void>((resolve) => {
    server.listen(0, "127.0.0.1", resolve);
  });
  const url = `ws://127.0.0.1:${(server.address() as AddressInfo).port}/mesh`;
  const voter = `server-${randomUUID()}`;
  const mesh: Mesh = createMesh({
    clusterId: "ringrift",
    nodeId: "server",
    role: "server",
    version: "bench",
    servers: [{ voter, url }],
    self: voter,
    dataDir,
    keyring: null,
    heartbeatIntervalMs: 1_000,
    log: () => undefined,
  });
  server.on("upgrade", (request, socket, head) => mesh.handleUpgrade(request, socket, head));
  mesh.onEvent((event) => {
    if (event.type === "report") onReport(event.report);
  });
  await mesh.start();
  return {
    url,
    stop: async () => {
      await mesh.stop();
      server.close();
    },
  };
}
