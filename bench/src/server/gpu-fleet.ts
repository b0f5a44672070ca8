import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { startEtcd } from "@ringrift/e2e/etcd";
import type { Recording } from "@ringrift/e2e/gpu-load";
import { todaysPrograms } from "@ringrift/e2e/program";
import { unpackRelease } from "@ringrift/e2e/released";
import { TrainingRun } from "@ringrift/local/training-run";
import type { Figure } from "../figure.ts";
import { measureFleet, type Role } from "./fleet-cost.ts";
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

/** Measures one server with 2,048 nodes. */
export async function run(
  role: Role,
  { minutes = 1.5 }: { readonly minutes?: number },
  serverEnv: Readonly<Record<string, string>> = {},
): Promise<Figure[]> {
  const plan = { servers, serverEnv, only: role, nodes: 2_048, warmUpSeconds: 30, seconds: minutes * 60 };
  const cost = await withRecording((recording) =>
    measureFleet({ ...plan, recording, programs: todaysPrograms }),
  );
  return [
    { name: `${role}_2048_gpu_nodes_cpu_cores`, unit: "cores", value: cost[role].cores },
    { name: `${role}_2048_gpu_nodes_peak_rss_mb`, unit: "MB", value: cost[role].peakRssBytes / 1e6 },
    { name: "false_suspicions", unit: "events", value: cost.suspicions, note: cost.note },
  ];
}

export async function runWithEtcd(options: { readonly minutes?: number }): Promise<Figure[]> {
  const etcd = await startEtcd(1);
  try {
    const endpoints = etcd.members.map(({ url }) => url).join();
    return await run("leader", options, { RINGRIFT_ELECTOR: "etcd", RINGRIFT_ETCD_ENDPOINTS: endpoints });
  } finally {
    await etcd.stop();
  }
}

/** Uses 256 nodes, because the release cannot keep up with 2,048. */
export async function compareWithRelease(): Promise<Figure[]> {
  const plan = { servers, nodes: 256, warmUpSeconds: 30, seconds: periodSeconds };
  const release = unpackRelease("0a990735");
  try {
    const { current, released } = await withRecording(async (recording) => ({
      current: await measureFleet({ ...plan, recording, programs: todaysPrograms }),
      released: await measureFleet({ ...plan, recording, programs: release.programs }),
    }));
    console.error(`  this version: ${current.note}\n  0a990735: ${released.note}`);
    const figure = (name: string, unit: string, read: (cost: typeof current) => number): Figure => ({
      name,
      unit,
      value: read(current),
      peer: { name: "release", version: "0a990735", value: read(released) },
    });
    return roles.flatMap((role) => [
      figure(`${role}_cpu_per_gpu_node`, "millicores", (cost) => (cost[role].cores * 1000) / plan.nodes),
      figure(`${role}_256_gpu_nodes_peak_rss_mb`, "MB", (cost) => cost[role].peakRssBytes / 1e6),
    ]);
  } finally {
    release.remove();
  }
}

/** Records one period of a real agent on a host that trains, and passes the file to `use`. */
async function withRecording<Result>(use: (file: string) => Promise<Result>): Promise<Result> {
  const directory = mkdtempSync(join(tmpdir(), "ringrift-bench-"));
  try {
    const jobs = [{ id: 88_121, name: "llama-70b", run: new TrainingRun(nodesPerJob * gpusPerNode) }];
    const host = { gpus: gpusPerNode, varies: true, jobs };
    const { full, later } = await watchHost(directory, host, (startupSeconds + periodSeconds) * 1000);
    // The margin excludes the previous run of the last report's checks.
    const reports = later.filter(({ sentAt }) => sentAt > full.sentAt - periodSeconds + 0.5);
    const file = join(directory, "recording.json");
    writeFileSync(file, JSON.stringify({ full, reports, periodSeconds, nodesPerJob } satisfies Recording));
    return await use(file);
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}
