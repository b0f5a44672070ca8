import { startEtcd } from "@ringrift/e2e/etcd";
import { todaysPrograms } from "@ringrift/e2e/program";
import { releasedVersion, unpackRelease } from "@ringrift/e2e/released";
import type { Figure } from "../figure.ts";
import { type FleetCost, type FleetPlan, measureFleets, type Role } from "./fleet-cost.ts";
import { recordFleet } from "./recordings.ts";

/** A leader and a follower. A third server does not fit on two cores beside the load. */
const servers = 2;
const usualNodes = 2_048;

/** Measures one server. */
export async function run(
  role: Role,
  { minutes = 1, nodes = usualNodes }: { readonly minutes?: number; readonly nodes?: number },
  serverEnv: Readonly<Record<string, string>> = {},
): Promise<Figure[]> {
  const plan = { ...(await planFor(role, nodes, minutes)), serverEnv };
  const { cost } = await measureFleets(plan, { cost: todaysPrograms });
  return figuresOf(role, nodes, cost);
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

/** Runs both versions at once, and for 2 minutes: one full garbage collection more or less is 3% of a minute's CPU time. */
export async function compareWithRelease(): Promise<Figure[]> {
  const plan = await planFor("leader", usualNodes, 2);
  const release = unpackRelease();
  try {
    const { current, released } = await measureFleets(plan, {
      current: todaysPrograms,
      released: release.programs,
    });
    console.error(`  this version: ${current.note}\n  ${releasedVersion}: ${released.note}`);
    const peers = figuresOf("leader", plan.nodes, released);
    return figuresOf("leader", plan.nodes, current).map((figure, index) => ({
      ...figure,
      peer: { name: "release", version: releasedVersion, value: peers[index]?.value ?? Number.NaN },
    }));
  } finally {
    release.remove();
  }
}

async function planFor(role: Role, nodes: number, minutes: number): Promise<FleetPlan> {
  return {
    servers,
    only: role,
    nodes,
    warmUpSeconds: 30,
    seconds: minutes * 60,
    recording: await recordFleet("uniform"),
  };
}

function figuresOf(role: Role, nodes: number, cost: FleetCost): Figure[] {
  return [
    { name: `${role}_${nodes}_gpu_nodes_cpu_cores`, unit: "cores", value: cost[role].cores },
    { name: `${role}_${nodes}_gpu_nodes_peak_rss_mb`, unit: "MB", value: cost[role].peakRssBytes / 1e6 },
    { name: "false_suspicions", unit: "events", value: cost.suspicions, note: cost.note },
  ];
}
