import { setTimeout as sleep } from "node:timers/promises";
import { createFault } from "@ringrift/protocol";
import type { AlertList } from "@ringrift/protocol/internal";
import { afterEach, beforeEach, expect, it, onTestFinished } from "vitest";
import { agreedLeader, disconnectedFrom } from "../harness/cluster/agreement.ts";
import { type Cluster, type Member, startCluster } from "../harness/cluster/cluster.ts";
import { MeshAgent } from "../harness/cluster/mesh-agent.ts";
import { waitFor } from "../harness/cluster/program.ts";
import type { FaultProxy } from "../harness/faults/fault-proxy.ts";

let cluster: Cluster;
let leader: Member;
let others: readonly [Member, Member];
/** Every network path between the leader and the other servers. */
let paths: readonly FaultProxy[];

beforeEach(async () => {
  cluster = await startCluster({ servers: 3, agents: 0, proxied: true });
  const { id } = await agreedLeader(cluster.servers, cluster.servers);
  leader = cluster.servers.find((server) => server.id === id) as Member;
  others = cluster.servers.filter((server) => server !== leader) as [Member, Member];
  paths = others.flatMap((other) => [cluster.path(leader, other), cluster.path(other, leader)]);
  await waitFor("the first decision", () => firingAlerts(leader));
});
afterEach(() => cluster?.stop());

/** IDs of the firing alerts of the node gpu-1; null while the server does not know the alerts. */
async function firingAlerts({ url }: Member): Promise<readonly string[] | null> {
  const response = await fetch(`${url}/v1/alerts?node=gpu-1`);
  const { alerts } = (await response.json()) as AlertList;
  return response.status === 503 ? null : alerts.flatMap(({ id, state }) => (state === "firing" ? id : []));
}

/** Connects gpu-1 with a full disk. @returns the IDs of its alerts, as soon as `server` lists them */
async function raiseAlert(server: Member): Promise<readonly string[]> {
  const agent = new MeshAgent({
    id: "gpu-1",
    servers: cluster.servers.map(({ id, url }) => `${id}=${url.replace("http", "ws")}/mesh`).join(),
    dataDir: server.dataDir,
    faults: [{ ...createFault("disk_full", "disk:/", "/ is full"), ageSeconds: 400 }],
  });
  onTestFinished(() => agent.stop());
  await agent.start();
  return await waitFor("the alert", async () => {
    const ids = await firingAlerts(server);
    return ids?.length === 1 ? ids : null;
  });
}

it("a frozen leader that reconnects slowly records no events", async () => {
  leader.program.process.kill("SIGSTOP");
  const frozenAt = Date.now() / 1000;
  // In its first 15 s, a server never acts alone.
  await Promise.all([disconnectedFrom(leader, others), sleep(15_000)]);
  for (const path of paths) {
    path.reset();
    path.delay(300);
  }
  leader.program.process.kill("SIGCONT");
  await agreedLeader(cluster.servers, others);
  const ids = await raiseAlert(others[0]);
  await expect.poll(() => firingAlerts(leader)).toEqual(ids);
  const events = await leader.events();
  expect(events.filter(({ emitter, time }) => emitter === leader.id && time > frozenAt)).toEqual([]);
});

it("a restarted server does not serve its saved alerts as the current ones", async () => {
  await leader.program.kill("SIGTERM");
  const ids = await raiseAlert(others[0]);
  for (const path of paths) path.hold();
  leader.start();
  await waitFor("the restart", () => leader.status());
  expect(await firingAlerts(leader)).toBeNull();
  for (const path of paths) path.heal();
  expect(await waitFor("the leader's alerts", () => firingAlerts(leader))).toEqual(ids);
});
