import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { type Cluster, type Member, startCluster } from "@ringrift/e2e/cluster";
import { type Program, startCommand, waitFor } from "@ringrift/e2e/program";
import type { StatusDocument } from "@ringrift/protocol";
import { processCost } from "../process-cost.ts";
import { sleep } from "../timed.ts";

const scrapeSeconds = 15;
/** The default of Prometheus. */
const scrapeTimeoutMs = 10_000;

export type Role = "leader" | "follower";

export interface FleetPlan {
  /** File with the reports to replay. */
  readonly recording: string;
  readonly servers: number;
  readonly serverEnv?: Readonly<Record<string, string>>;
  /** Of two servers, only this one gets the reports, so that a large fleet fits on two cores. */
  readonly only?: Role;
  readonly nodes: number;
  readonly warmUpSeconds: number;
  readonly seconds: number;
}

interface ServerCost {
  readonly cores: number;
  /** Since the server started. */
  readonly peakRssBytes: number;
}

export interface FleetCost {
  readonly leader: ServerCost;
  readonly follower: ServerCost;
  /** Since the servers started. */
  readonly suspicions: number;
  /** The cluster's state at the end, which shows whether the run is valid. */
  readonly note: string;
}

/**
 * Measures real servers to which every simulated node connects, while their cluster metrics are scraped.
 *
 * @param versions Program directories. Each gets its own cluster, and all run at the same time, so that
 *   changes in the machine's speed affect them equally.
 */
export async function measureFleets<Name extends string>(
  plan: FleetPlan,
  versions: Readonly<Record<Name, string>>,
): Promise<Record<Name, FleetCost>> {
  const { servers, serverEnv = {} } = plan;
  const clusters = new Map<string, Cluster>();
  try {
    for (const [name, programs] of Object.entries<string>(versions))
      clusters.set(name, await startCluster({ servers, serverEnv, agents: 0, programs: () => programs }));
    const costs = [...clusters].map(async ([name, cluster]) => [name, await measure(plan, cluster)]);
    return Object.fromEntries(await Promise.all(costs));
  } finally {
    for (const cluster of clusters.values()) await cluster.stop();
  }
}

export interface LoadedCluster {
  readonly elected: StatusDocument["cluster"];
  /** The servers that get the reports. */
  readonly loaded: readonly Member[];
  readonly load: Program;
}

/** Connects the simulated nodes to a cluster, and lets it warm up. */
export async function startLoad(
  plan: Omit<FleetPlan, "seconds">,
  { servers }: Cluster,
): Promise<LoadedCluster> {
  const elected = await waitFor("a leader", async () => {
    const status = await servers[0]?.status();
    return status?.cluster.leaderId ? status.cluster : null;
  });
  const main = fileURLToPath(import.meta.resolve("@ringrift/e2e/gpu-load"));
  const loaded = servers.filter(({ id }) => plan.only !== (id === elected.leaderId ? "follower" : "leader"));
  const meshUrl = ({ url }: Member): string => `${url.replace("http", "ws")}/mesh`;
  const urls = [
    loaded.map(meshUrl).join(),
    ...servers.filter((server) => !loaded.includes(server)).map(meshUrl),
  ];
  // With a small heap, the load generator spends a quarter of its time in garbage collection.
  const load = startCommand(
    process.execPath,
    ["--initial-old-space-size=1024", main, plan.recording, `${plan.nodes}`, ...urls],
    {},
  );
  await waitFor(
    "all nodes to connect",
    async () => load.output().includes("connected") || null,
    load.output,
    120_000,
  );
  await scrapeFor(loaded, plan.warmUpSeconds);
  return { elected, loaded, load };
}

async function measure(plan: FleetPlan, cluster: Cluster): Promise<FleetCost> {
  const { servers } = cluster;
  const { elected, loaded, load } = await startLoad(plan, cluster);
  // A busy machine may hold an election while the nodes connect. That only matters if the load depends on the role.
  const before = (plan.only === undefined && (await servers[0]?.status())?.cluster) || elected;
  const meters = servers.map(({ program }) => startMeter(program.pid));
  const loadMeter = startMeter(load.pid);
  const failedScrapes = await scrapeFor(loaded, plan.seconds);
  const costs = meters.map((read) => read());
  const loadCores = loadMeter().cores;
  const status = JSON.parse(await get(`${loaded[0]?.url}/status`)) as StatusDocument;
  const keptRoles = status.cluster.epoch === before.epoch;
  const gpus = status.nodes.reduce((sum, node) => sum + (node.gpus?.healthy ?? 0), 0);
  const leader = costs[servers.findIndex(({ id }) => id === before.leaderId)];
  if (leader === undefined) throw new Error("The leader is not one of the servers.");
  const { events } = JSON.parse(await get(`${loaded[0]?.url}/v1/events?name=NODE_SUSPECT`)) as {
    events: unknown[];
  };
  const lost = load.output().split("lost its connection").length - 1;
  return {
    leader,
    follower: costs.find((cost) => cost !== leader) ?? leader,
    suspicions: events.length,
    note: `${gpus} healthy GPUs, ${status.alerts.length} alerts, ${keptRoles ? "no election" : "INVALID: there was an election"}, ${lost} lost connections, ${failedScrapes} failed scrapes, ${loadCores.toFixed(2)} cores for the load`,
  };
}

export function startMeter(pid: number): () => ServerCost {
  const [from, startMs] = [processCost(pid).cpuSeconds, performance.now()];
  return () => ({
    cores: (processCost(pid).cpuSeconds - from) / ((performance.now() - startMs) / 1000),
    peakRssBytes: Number(/^VmHWM:\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1]) * 1024,
  });
}

/** Returns the number of scrapes that failed or timed out. */
export async function scrapeFor(servers: readonly Member[], seconds: number): Promise<number> {
  let failed = 0;
  for (let elapsed = 0; elapsed < seconds; elapsed += scrapeSeconds) {
    const scrapes = servers.map(({ url }) => get(`${url}/metrics?nodes=no`, scrapeTimeoutMs));
    const results = await Promise.allSettled([sleep(scrapeSeconds * 1000), ...scrapes]);
    failed += results.filter(({ status }) => status === "rejected").length;
  }
  return failed;
}

export async function get(url: string, timeoutMs = 60_000): Promise<string> {
  return (await fetch(url, { signal: AbortSignal.timeout(timeoutMs) })).text();
}
