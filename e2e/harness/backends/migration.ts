import { setTimeout as sleep } from "node:timers/promises";
import type { ServersAnswer } from "@ringrift/protocol/internal";
import { expect, onTestFinished } from "vitest";
import type { ClusterPlan, Member } from "../cluster/cluster.ts";
import { type EtcdCluster, startEtcd } from "../services/etcd.ts";
import { type Backend, BackendCluster, eventually, kill, settingsFor } from "./backend-cluster.ts";
import { call, trySilence } from "./records.ts";

interface MigrationPlan extends Partial<ClusterPlan> {
  readonly startsOnEtcd?: boolean;
  /** The test calls `raiseAlert` itself. */
  readonly defersAlert?: boolean;
}

/** Starts a three-member etcd and a cluster with every kind of record, for the current test. */
export async function prepareMigration(
  plan: MigrationPlan = {},
): Promise<{ cluster: BackendCluster; etcd: EtcdCluster }> {
  const etcd = await startEtcd(3);
  onTestFinished(etcd.stop);
  const cluster = await BackendCluster.start(plan.startsOnEtcd ? etcd : null, plan);
  onTestFinished(async ({ task }) => {
    if (task.result?.state === "fail") console.log(cluster.logs());
    await cluster.stop();
  });
  await Promise.all([cluster.createRecords(), plan.defersAlert || cluster.raiseAlert()]);
  await cluster.expectIntact();
  return { cluster, etcd };
}

/** Restarts these servers together with the backend's settings, and waits until they respond. */
export async function restart(
  servers: readonly Member[],
  backend: Backend,
  signal: NodeJS.Signals = "SIGTERM",
): Promise<void> {
  await kill(servers, signal);
  for (const server of servers) server.start(settingsFor(backend));
  for (const server of servers) await eventually(server.status);
}

/** Pauses after each server for longer than an election takes, so that a second leader would appear. */
export async function rollingRestart(servers: readonly Member[], backend: Backend): Promise<void> {
  for (const server of servers) {
    await restart([server], backend);
    await sleep(4000);
  }
}

export async function expectRunningOn(cluster: BackendCluster, backend: Backend): Promise<void> {
  await cluster.expectIntact();
  await cluster.expectServerList();
  const builtin = cluster.servers.length === 1 ? /^(standalone|mesh)$/ : /^mesh$/;
  for (const member of [...cluster.servers, ...cluster.agents])
    expect((await member.status()).cluster.elector, member.id).toMatch(backend ? /^etcd$/ : builtin);
}

/** The server names no leader, rejects changes, and gives this advice. */
export async function expectWaiting(server: Member, advice: string): Promise<void> {
  await eventually(async () => {
    const { leaderId, servers } = await call<ServersAnswer>(server, "GET", "/v1/servers");
    expect(servers.find(({ isSelf }) => isSelf)?.problem?.action).toContain(advice);
    expect(leaderId).toBeNull();
  });
  expect(await trySilence(server, "waiting")).toBe("rejected");
}

/** Ends a test and prints its figures. By default, it waits for longer than a lost critical alert needs to fire again. */
export async function expectNothingLostOrRepeated(cluster: BackendCluster, waitMs = 15_000): Promise<void> {
  await sleep(waitMs);
  await cluster.expectIntact();
  cluster.expectNoRepeats();
  const { records, leaders } = cluster;
  const sent = cluster.notifications().map(({ kind, reason }) => `${kind} (${reason})`);
  console.log(
    `Records kept: ${records.size}. Two leaders: ${leaders.twoLeadersMs()} ms. Longest gap: ${leaders.longestGapMs()} ms. Notifications: ${sent.join(", ")}.`,
  );
  await cluster.expectDelivery();
}
