import { startCluster } from "@ringrift/e2e/cluster";
import { waitFor } from "@ringrift/e2e/program";
import { createMesh, type Mesh, parseServers } from "@ringrift/mesh";
import type { NodeReport } from "@ringrift/protocol";
import type { Figure } from "../figure.ts";
import { processCost } from "../process-cost.ts";
import { sleep } from "../timed.ts";

const hosts = 256;
const settleMs = 10_000;
const measureMs = 40_000;

/** One server with many hosts that send what one real agent sent, at the same intervals. */
export async function costOfManyHosts(full: NodeReport, later: readonly NodeReport[]): Promise<Figure[]> {
  const cluster = await startCluster({ servers: 1, agents: 0, serverEnv: { RINGRIFT_LOG_LEVEL: "warn" } });
  const [server] = cluster.servers;
  if (server === undefined) throw new Error("no server was started");
  const meshes: Mesh[] = [];
  const timers = new Set<NodeJS.Timeout>();
  try {
    await waitFor("the server to lead", async () => ((await server.status()).cluster.leaderId ? true : null));
    const servers = `${server.url.replace("http", "ws")}/mesh`;
    for (let index = 0; index < hosts; index += 1) {
      const mesh = createHost(`gpu-${index + 1}`, servers, full);
      meshes.push(mesh);
      await mesh.start();
      replay(mesh, later, index % later.length, timers);
    }
    const countKnown = async (): Promise<number> =>
      (await server.status()).nodes.filter(({ gpus }) => gpus?.total === full.gpus?.length).length;
    await waitFor("all hosts", async () => ((await countKnown()) === hosts ? true : null));
    await sleep(settleMs);
    const from = processCost(server.program.pid).cpuSeconds;
    await sleep(measureMs);
    const { cpuSeconds, rssBytes } = processCost(server.program.pid);
    const cores = (cpuSeconds - from) / (measureMs / 1000);
    const note = `${await countKnown()} of ${hosts} hosts known`;
    const pageOf = async (query: string): Promise<number> =>
      (await (await fetch(`${server.url}/metrics${query}`)).arrayBuffer()).byteLength / 1e6;
    return [
      { name: "server_256_large_hosts_metrics_mb", unit: "MB", value: await pageOf(""), note },
      {
        name: "server_256_large_hosts_metrics_without_nodes_mb",
        unit: "MB",
        value: await pageOf("?nodes=no"),
        note,
      },
      { name: "server_256_large_hosts_cpu_cores", unit: "cores", value: cores, note },
      { name: "server_256_large_hosts_rss_mb", unit: "MB", value: rssBytes / 1e6, note },
    ];
  } finally {
    for (const timer of timers) clearTimeout(timer);
    await Promise.all(meshes.map((mesh) => mesh.stop()));
    await cluster.stop();
  }
}

function createHost(id: string, servers: string, full: NodeReport): Mesh {
  return createMesh({
    clusterId: "ringrift",
    nodeId: id,
    role: "agent",
    version: full.version,
    servers: parseServers(servers),
    self: null,
    dataDir: "",
    keyring: null,
    heartbeatIntervalMs: 1_000,
    fullReport: () => full,
    log: () => undefined,
  });
}

/** Sends one report after the other, as long after the one before as it was at first, and begins again after the last. */
function replay(
  mesh: Mesh,
  reports: readonly NodeReport[],
  index: number,
  timers: Set<NodeJS.Timeout>,
): void {
  const [now, next] = [reports[index], reports[(index + 1) % reports.length]];
  if (now === undefined || next === undefined) return;
  mesh.sendReport({ ...now, full: false });
  const seconds = next.sentAt > now.sentAt ? next.sentAt - now.sentAt : 5;
  const timer = setTimeout(() => {
    timers.delete(timer);
    replay(mesh, reports, (index + 1) % reports.length, timers);
  }, seconds * 1000);
  timers.add(timer);
}
