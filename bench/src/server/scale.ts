import { fileURLToPath } from "node:url";
import { startCluster } from "@ringrift/e2e/cluster";
import { startCommand, waitFor } from "@ringrift/e2e/program";
import type { Figure } from "../figure.ts";
import { processCost } from "../process-cost.ts";
import { sleep } from "../timed.ts";

const agentCount = 5_000;
const settleMs = 15_000;
const measureMs = 60_000;

/** One server with 5,000 agents, each with a heartbeat a second and a real host's report every 10 s. */
export async function run(): Promise<Figure[]> {
  const cluster = await startCluster({ servers: 1, agents: 0, serverEnv: { RINGRIFT_LOG_LEVEL: "warn" } });
  const [server] = cluster.servers;
  if (server === undefined) throw new Error("no server was started");
  try {
    await waitFor("the server to lead", async () => ((await server.status()).cluster.leaderId ? true : null));
    const main = fileURLToPath(import.meta.resolve("@ringrift/e2e/agent-load"));
    const load = startCommand(
      process.execPath,
      [main, `${server.url.replace("http", "ws")}/mesh`, `${agentCount}`],
      {},
    );
    await waitFor(
      `${agentCount} agents to be connected`,
      async () => (load.output().includes("connected") ? true : null),
      load.output,
      240_000,
    );
    console.error(`  ${load.output().trim()}`);
    await sleep(settleMs);
    const from = processCost(server.program.pid).cpuSeconds;
    const at = performance.now();
    await sleep(measureMs);
    const { cpuSeconds, rssBytes } = processCost(server.program.pid);
    const cpu = (cpuSeconds - from) / ((performance.now() - at) / 1000);
    const { counts } = (await server.status()).cluster;
    const suspected = (await server.events()).filter(({ name }) => name === "NODE_SUSPECT").length;
    const note = `${counts.alive - 1} of ${agentCount} alive, ${counts.suspect} suspect, ${suspected} suspected since the start`;
    return [
      { name: "server_5000_agents_cpu_cores", unit: "cores", value: cpu, note },
      { name: "server_5000_agents_rss_mb", unit: "MB", value: rssBytes / 1e6, note },
    ];
  } finally {
    await cluster.stop();
  }
}
