import { randomUUID } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { deflateRawSync } from "node:zlib";
import { killLeftovers, startProgram, waitFor } from "@ringrift/e2e/program";
import { TrainingHost } from "@ringrift/local/training-host";
import { createMesh, type Mesh } from "@ringrift/mesh";
import { encodeFrame, type NodeReport, packReport } from "@ringrift/protocol";
import { type Figure, median } from "../figure.ts";
import { sleep } from "../timed.ts";
import { costOfManyHosts } from "./many-hosts.ts";

const ordinaryProcesses = 3_000;
const tickSeconds = 0.2;
const watchMs = 65_000;
const runs = 3;

/** The reports of large hosts: how soon a server knows such a host, how long the messages are, and what many of them cost. */
export async function run(): Promise<Figure[]> {
  const folder = mkdtempSync(join(tmpdir(), "ringrift-bench-"));
  try {
    const seconds: number[] = [];
    for (let index = 0; index < runs; index += 1)
      seconds.push((await watchHost(join(folder, `large-${index}`), 16, 0)).knownSeconds);
    const { full, later } = await watchHost(join(folder, "ordinary"), 8, watchMs);
    const usual = later.map((report) => bytesOf(report) / 1000);
    return [
      { name: "host_of_16_gpus_known_seconds", unit: "s", value: median(seconds), runs: seconds },
      { name: "full_report_kb", unit: "KB", value: bytesOf(full) / 1000 },
      {
        name: "usual_report_kb",
        unit: "KB",
        value: median(usual),
        runs: usual,
      },
      ...(await costOfManyHosts(full, later)),
    ];
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

interface Watched {
  /** From the start of the agent until all its checks and GPUs are known. */
  readonly knownSeconds: number;
  /** All that is known of the host. */
  readonly full: NodeReport;
  /** What came after that, one after the other. */
  readonly later: readonly NodeReport[];
}

async function watchHost(root: string, gpus: number, afterwardsMs: number): Promise<Watched> {
  const reports: NodeReport[] = [];
  const { url, stop } = await startServer(join(root, "server"), (report) => reports.push(report));
  const host = new TrainingHost(join(root, "host"), { name: "gpu-1", gpus, processes: ordinaryProcesses });
  const timer = setInterval(() => host.tick(tickSeconds), tickSeconds * 1000);
  try {
    const from = performance.now();
    startProgram("node-agent", [], {
      ...host.environment(),
      RINGRIFT_NODE_ID: "gpu-1",
      RINGRIFT_DATA_DIR: join(root, "agent"),
      RINGRIFT_AGENT_PORT: "0",
      RINGRIFT_SERVERS: url,
    });
    const seen = (): Map<string, NodeReport["checks"][number]> =>
      new Map(reports.flatMap(({ checks }) => checks.map((check) => [check.check, check])));
    await waitFor("all checks and GPUs", async () => {
      const pending = reports.findLast(({ pendingChecks }) => pendingChecks !== undefined)?.pendingChecks;
      const listed = reports.findLast((report) => report.gpus !== undefined)?.gpus;
      return pending?.length === 0 && listed?.length === gpus ? true : null;
    });
    const knownSeconds = (performance.now() - from) / 1000;
    const first = reports.length;
    await sleep(afterwardsMs);
    const whole = Object.assign({}, ...reports, { full: true, checks: [...seen().values()] }) as NodeReport;
    return { knownSeconds, full: whole, later: reports.slice(first) };
  } finally {
    clearInterval(timer);
    await killLeftovers();
    await stop();
  }
}

/** As the mesh sends it. */
function bytesOf(report: NodeReport): number {
  return deflateRawSync(encodeFrame(packReport("gpu-1", report))).length;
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
