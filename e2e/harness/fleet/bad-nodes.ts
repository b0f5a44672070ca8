import { readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { inflateView } from "@ringrift/mesh/internal";
import type { AlertRow } from "@ringrift/protocol";
import type { AlertList } from "@ringrift/protocol/internal";
import { agreedLeader } from "../cluster/agreement.ts";
import { type Cluster, type ClusterPlan, type Member, startCluster } from "../cluster/cluster.ts";
import { type Program, startCommand, waitFor } from "../cluster/program.ts";

/** Rare heartbeats keep thousands of agents cheap. */
const heartbeatSeconds = "4";

export interface BadCluster {
  readonly cluster: Cluster;
  readonly leader: Member;
  /** The agents connect to the first of them alone, which passes their reports on. */
  readonly others: readonly [Member, Member];
  readonly agents: Program;
}

/** Three servers, and so many agents with a critical fault each. Resolves when the leader has all their alerts. */
export async function startBadCluster(
  nodes: number,
  plan: Pick<ClusterPlan, "programs" | "serverEnv"> = {},
): Promise<BadCluster> {
  const serverEnv = {
    RINGRIFT_LOG_LEVEL: "warn",
    RINGRIFT_HEARTBEAT_INTERVAL: heartbeatSeconds,
    ...plan.serverEnv,
  };
  const cluster = await startCluster({ ...plan, servers: 3, agents: 0, serverEnv });
  try {
    const { id } = await agreedLeader(cluster.servers, cluster.servers);
    const leader = cluster.servers.find((server) => server.id === id) as Member;
    const others = cluster.servers.filter((server) => server !== leader) as [Member, Member];
    const main = fileURLToPath(new URL("agent-load.ts", import.meta.url));
    const mesh = `${others[0].url.replace("http", "ws")}/mesh`;
    const agents = startCommand(process.execPath, [main, mesh, `${nodes}`, heartbeatSeconds, "0", "1"], {});
    await waitFor("the agents", async () => agents.output().includes("connected") || null, agents.output);
    await waitFor("their alerts", async () => (await firingAlerts(leader)).length === nodes || null);
    return { cluster, leader, others, agents };
  } catch (error) {
    await cluster.stop();
    throw error;
  }
}

export async function ask<Answer>({ url }: Member, path: string): Promise<Answer> {
  return (await (await fetch(`${url}${path}`)).json()) as Answer;
}

/** Those of the agents' faults. */
export async function firingAlerts(server: Member): Promise<readonly AlertRow[]> {
  const { alerts } = await ask<AlertList>(server, "/v1/alerts");
  return alerts.filter(({ kind, state }) => kind.startsWith("gpu_") && state === "firing");
}

/** What a server has on its disk. `bytes`: of the deflated view, as it came over the wire. */
export function savedView({ dataDir, id }: Member): {
  readonly nodes: number;
  readonly bytes: number;
} {
  const file = JSON.parse(readFileSync(join(dataDir, "health-server", id, "cluster.json"), "utf8"));
  const bytes = Buffer.from(file.deflatedView ?? "", "base64");
  return {
    nodes: inflateView(bytes)?.nodes.filter(({ id }) => id.startsWith("load-")).length ?? 0,
    bytes: bytes.length,
  };
}
