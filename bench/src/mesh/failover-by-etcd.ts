import { startCluster } from "@ringrift/e2e/cluster";
import { type EtcdCluster, startEtcd } from "@ringrift/e2e/etcd";
import { waitFor } from "@ringrift/e2e/program";
import { type Figure, median } from "../figure.ts";
import { anyMoment, runsPerFigure, versionOf } from "../timed.ts";
import { OwnServers } from "./failover.ts";

/** Our leader chosen by etcd: its lease has to run out first, so etcd's own failover is no yardstick. */
export async function run(): Promise<Figure[]> {
  const version = versionOf("etcd", "--version");
  if (version === null) {
    console.error("  etcd is not installed");
    return [];
  }
  const note = `elector etcd ${version}, leases of 3 s`;
  console.error("  SIGKILL to the RingRift leader (etcd backend)");
  const ours = await besideEtcd((_, env) => ownLeaderKilled(env));
  console.error("  SIGKILL to the etcd leader");
  const theirs = await besideEtcd(etcdLeaderKilled);
  return [
    { name: "leader_sigkill_failover_by_etcd_seconds", unit: "s", value: median(ours), runs: ours, note },
    { name: "etcd_leader_sigkill_confirmed_seconds", unit: "s", value: median(theirs), runs: theirs, note },
  ];
}

async function ownLeaderKilled(serverEnv: Readonly<Record<string, string>>): Promise<number[]> {
  const cluster = await startCluster({ servers: 3, agents: 0, serverEnv });
  try {
    const servers = new OwnServers(cluster.servers);
    const seconds: number[] = [];
    for (let run = 0; run < runsPerFigure; run += 1) seconds.push(await servers.failover("SIGKILL"));
    return seconds;
  } finally {
    await cluster.stop();
  }
}

/** A new etcd for each measurement: the end of a cluster of ours ends every program that was started beside it. */
async function besideEtcd(
  measure: (etcd: EtcdCluster, serverEnv: Readonly<Record<string, string>>) => Promise<number[]>,
): Promise<number[]> {
  const etcd = await startEtcd(3);
  try {
    const endpoints = etcd.members.map(({ url }) => url).join(",");
    return await measure(etcd, { RINGRIFT_ELECTOR: "etcd", RINGRIFT_ETCD_ENDPOINTS: endpoints });
  } finally {
    await etcd.stop();
  }
}

/**
 * From SIGKILL to the leader of etcd itself until one of our servers leads by a lease that was renewed after the kill: the same
 * one, confirmed by etcd's next leader, or another.
 */
async function etcdLeaderKilled(
  etcd: EtcdCluster,
  serverEnv: Readonly<Record<string, string>>,
): Promise<number[]> {
  const cluster = await startCluster({ servers: 3, agents: 0, serverEnv });
  try {
    const confirmed = (sinceMs: number): Promise<true> =>
      waitFor("a lease that etcd renewed", async () => {
        const answers = await Promise.all(cluster.servers.map((server) => server.status().catch(() => null)));
        const at = performance.now();
        const fresh = answers.some((status) => {
          const ageSeconds = status?.cluster.mesh?.leaseAgeSeconds ?? null;
          return ageSeconds !== null && at - ageSeconds * 1000 > sinceMs;
        });
        return fresh ? true : null;
      });
    const seconds: number[] = [];
    for (let run = 0; run < runsPerFigure; run += 1) {
      await etcd.settled();
      await confirmed(performance.now());
      await anyMoment();
      const victim = await etcd.leader();
      const from = performance.now();
      await victim.program.kill("SIGKILL");
      // What was on its way at the kill proves nothing.
      await confirmed(from + 50);
      seconds.push((performance.now() - from) / 1000);
      victim.start();
    }
    return seconds;
  } finally {
    await cluster.stop();
  }
}
