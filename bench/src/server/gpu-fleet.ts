import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { startEtcd } from "@ringrift/e2e/etcd";
import type { Recording } from "@ringrift/e2e/gpu-load";
import { todaysPrograms } from "@ringrift/e2e/program";
import { unpackRelease } from "@ringrift/e2e/released";
import { TrainingRun } from "@ringrift/local/training-run";
import { type Figure, median } from "../figure.ts";
import { type FleetCost, measureFleets, type Role } from "./fleet-cost.ts";
import { watchHost } from "./watched-host.ts";

const gpusPerNode = 8;
const nodesPerJob = 64;
/** Every check that has readings runs at least once in this time. */
const periodSeconds = 60;
/** The first checks of an agent are not yet on their schedule. */
const startupSeconds = 8;
/** A leader and a follower. A third server does not fit on two cores beside the load. */
const servers = 2;
const roles = ["leader", "follower"] as const;
const comparisonRuns = 3;

/** Shared by the benchmarks of one invocation. */
let recorded: Promise<string> | undefined;

/** Measures one server with 2,048 nodes. */
export async function run(
  role: Role,
  { minutes = 1 }: { readonly minutes?: number },
  serverEnv: Readonly<Record<string, string>> = {},
): Promise<Figure[]> {
  const plan = { servers, serverEnv, only: role, nodes: 2_048, warmUpSeconds: 30, seconds: minutes * 60 };
  const { cost } = await measureFleets({ ...plan, recording: await recording() }, { cost: todaysPrograms });
  return [
    { name: `${role}_2048_gpu_nodes_cpu_cores`, unit: "cores", value: cost[role].cores },
    { name: `${role}_2048_gpu_nodes_peak_rss_mb`, unit: "MB", value: cost[role].peakRssBytes / 1e6 },
    { name: "false_suspicions", unit: "events", value: cost.suspicions, note: cost.note },
  ];
}

export async function runWithEtcd(role: Role, options: { readonly minutes?: number }): Promise<Figure[]> {
  const etcd = await startEtcd(1);
  try {
    const endpoints = etcd.members.map(({ url }) => url).join();
    return await run(role, options, { RINGRIFT_ELECTOR: "etcd", RINGRIFT_ETCD_ENDPOINTS: endpoints });
  } finally {
    await etcd.stop();
  }
}

/** Uses 512 nodes, so that both clusters and their load fit on two cores. */
export async function compareWithRelease(): Promise<Figure[]> {
  const plan = { servers, nodes: 512, warmUpSeconds: 30, seconds: 30, recording: await recording() };
  const release = unpackRelease("d2f7883d");
  const runs: Record<"current" | "released", FleetCost>[] = [];
  try {
    while (runs.length < comparisonRuns) {
      const costs = await measureFleets(plan, { current: todaysPrograms, released: release.programs });
      console.error(`  this version: ${costs.current.note}\n  0.2.0: ${costs.released.note}`);
      runs.push(costs);
    }
  } finally {
    release.remove();
  }
  const figure = (name: string, unit: string, read: (cost: FleetCost) => number): Figure => ({
    name,
    unit,
    value: median(runs.map(({ current }) => read(current))),
    peer: { name: "release", version: "0.2.0", value: median(runs.map(({ released }) => read(released))) },
    runs: runs.map(({ current }) => read(current)),
  });
  return roles.flatMap((role) => [
    figure(`${role}_cpu_per_gpu_node`, "millicores", (cost) => (cost[role].cores * 1000) / plan.nodes),
    figure(`${role}_${plan.nodes}_gpu_nodes_peak_rss_mb`, "MB", (cost) => cost[role].peakRssBytes / 1e6),
  ]);
}

function recording(): Promise<string> {
  recorded ??= record();
  return recorded;
}

/** Records one period of a real agent on a host that trains, and returns the file. */
async function record(): Promise<string> {
  const directory = mkdtempSync(join(tmpdir(), "ringrift-bench-"));
  process.once("exit", () => rmSync(directory, { recursive: true, force: true }));
  const jobs = [{ id: 88_121, name: "llama-70b", run: new TrainingRun(nodesPerJob * gpusPerNode) }];
  const host = { gpus: gpusPerNode, varies: true, jobs };
  const { full, later } = await watchHost(directory, host, (startupSeconds + periodSeconds) * 1000);
  // The margin excludes the previous run of the last report's checks.
  const reports = later.filter(({ sentAt }) => sentAt > full.sentAt - periodSeconds + 0.5);
  const file = join(directory, "recording.json");
  writeFileSync(file, JSON.stringify({ full, reports, periodSeconds, nodesPerJob } satisfies Recording));
  return file;
}
