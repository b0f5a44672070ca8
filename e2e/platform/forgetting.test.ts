import { setTimeout as sleep } from "node:timers/promises";
import { afterEach, expect, it, onTestFinished } from "vitest";
import { agreedLeader } from "../harness/cluster/agreement.ts";
import { type Cluster, type ClusterPlan, type Member, startCluster } from "../harness/cluster/cluster.ts";
import { todaysPrograms } from "../harness/cluster/program.ts";
import { agentIds, nodeEvents, runCli } from "../harness/fleet/departures.ts";
import { unpackRelease } from "../harness/releases/released.ts";
import { startEtcd } from "../harness/services/etcd.ts";

type Three = readonly [Member, Member, Member];

let cluster: Cluster;
afterEach(() => cluster?.stop());

/** Three agents, and the servers with the leader first. */
async function start(
  plan: Partial<ClusterPlan>,
): Promise<{ readonly servers: Three; readonly agents: Three }> {
  cluster = await startCluster({ servers: 3, agents: 3, ...plan });
  await listed(["agent-1", "agent-2", "agent-3"]);
  const { id } = await agreedLeader(cluster.servers, cluster.servers);
  const servers: readonly Member[] = cluster.servers.toSorted(
    (a, b) => Number(b.id === id) - Number(a.id === id),
  );
  return { servers: servers as Three, agents: cluster.agents as Three };
}

async function listed(ids: readonly string[], servers = cluster.servers): Promise<void> {
  for (const server of servers)
    await expect.poll(() => agentIds(server), { message: server.id }).toEqual(ids);
}

/** Outlasts the 10 s between two complete member lists from the leader. */
async function staysListed(ids: readonly string[], servers = cluster.servers): Promise<void> {
  await listed(ids, servers);
  for (let second = 0; second < 12; second += 1) {
    await sleep(1000);
    for (const server of servers) expect(await agentIds(server), server.id).toEqual(ids);
  }
}

async function loses(server: Member, agent: Member): Promise<void> {
  agent.program.process.kill("SIGSTOP");
  await expect
    .poll(async () => (await server.status()).nodes.find(({ id }) => id === agent.id)?.link)
    .toBe("down");
}

it("a node that died while a server was frozen keeps its alert", async () => {
  const {
    servers: [leader, , frozen],
    agents: [dead],
  } = await start({});
  frozen.program.process.kill("SIGSTOP");
  await sleep(2000);
  await loses(leader, dead);
  await expect.poll(() => nodeEvents(leader, dead.id, "ALERT_FIRING")).toHaveLength(1);
  frozen.program.process.kill("SIGCONT");
  for (let sample = 0; sample < 40; sample += 1) {
    await sleep(250);
    expect((await leader.status()).nodes.find(({ id }) => id === dead.id)?.link).toBe("down");
  }
  expect(await nodeEvents(leader, dead.id, "ALERT_RESOLVED")).toEqual([]);
});

it.each(["mesh", "etcd"])(
  "a frozen server does not bring a node back, but its agent does (%s)",
  async (elector) => {
    const etcd = elector === "etcd" ? await startEtcd(1) : null;
    onTestFinished(() => etcd?.stop());
    const serverEnv =
      etcd === null ? {} : { RINGRIFT_ELECTOR: "etcd", RINGRIFT_ETCD_ENDPOINTS: etcd.members[0]?.url ?? "" };
    const {
      servers: [leader, follower, frozen],
      agents: [gone, dead],
    } = await start({ serverEnv });
    await loses(frozen, dead);
    frozen.program.process.kill("SIGSTOP");
    // Heartbeats pile up in the frozen server's sockets.
    await sleep(2000);
    await loses(follower, gone);
    await expect.poll(() => nodeEvents(leader, gone.id, "ALERT_FIRING")).toHaveLength(1);
    expect(await runCli(follower, "forget", "AGENT-1", "--reason", "returned")).toEqual({
      code: 0,
      output: "Forgot 1 node: agent-1\n",
    });
    frozen.program.process.kill("SIGCONT");
    await staysListed(["agent-2", "agent-3"]);
    for (const name of ["ALERT_RESOLVED", "NODE_FORGOTTEN"])
      await expect
        .poll(() => nodeEvents(frozen, gone.id, name))
        .toMatchObject([{ reason: "The node was forgotten by an operator: returned" }]);
    expect(await nodeEvents(leader, dead.id, "ALERT_RESOLVED")).toEqual([]);
    expect((await runCli(leader, "events", "--node", gone.id)).output).toContain("Node forgotten");

    gone.program.process.kill("SIGCONT");
    for (const server of cluster.servers)
      await expect
        .poll(async () => (await server.status()).nodes.find(({ id }) => id === gone.id)?.state)
        .toBe("healthy");
  },
);

it("a server that missed the removal catches up after all servers restart", async () => {
  const {
    servers: [leader, follower, lagging],
    agents: [gone, dead],
  } = await start({});
  await Promise.all([loses(lagging, gone), loses(lagging, dead)]);
  await lagging.program.kill("SIGTERM");
  expect(await runCli(leader, "forget", gone.id)).toMatchObject({ code: 0 });
  await Promise.all([leader, follower].map(({ program }) => program.kill("SIGKILL")));
  lagging.start();
  await listed(["agent-1", "agent-2", "agent-3"], [lagging]);
  expect(await runCli(lagging, "forget", gone.id)).toMatchObject({
    code: 1,
    output: expect.stringContaining("no leader"),
  });
  follower.start();
  await staysListed(["agent-2", "agent-3"], [lagging, follower]);
});

it("works during a rolling upgrade, and survives a rollback", async () => {
  const release = unpackRelease();
  onTestFinished(release.remove);
  const {
    agents: [gone, retired],
  } = await start({ programs: () => release.programs });
  const [first, second, last] = cluster.servers as Three;
  async function switchTo(programs: string, ...servers: Member[]): Promise<void> {
    for (const server of servers) {
      await server.program.kill("SIGTERM");
      server.programs = programs;
      server.start();
      await agreedLeader(cluster.servers, cluster.servers);
      // A new server gives every node 3 s to send a heartbeat.
      await sleep(4000);
    }
  }
  expect(await runCli(first, "retire", retired.id)).toMatchObject({ code: 0 });
  await Promise.all([loses(first, gone), loses(first, retired)]);
  await switchTo(todaysPrograms, first, second);
  expect(await runCli(first, "forget", "--offline", "--dry-run")).toMatchObject({
    code: 0,
    output: expect.stringContaining("Would forget 1 node: agent-1\n"),
  });
  const mixed = await runCli(first, "forget", "agent-[1-4]", "server-1", "--json");
  expect(mixed.code).toBe(1);
  expect(JSON.parse(mixed.output)).toMatchObject({
    forgotten: ["agent-1"],
    skipped: expect.arrayContaining([
      { node: "agent-2", cause: "retired" },
      { node: "agent-3", cause: "running" },
      { node: "agent-4", cause: "not_found" },
      { node: "server-1", cause: "server" },
    ]),
  });
  expect((await runCli(first, "forget", "--offline-for", "1h", "--unretire")).output).toContain(
    "No disconnected nodes",
  );
  expect(await runCli(first, "forget", "agent-*", "--unretire")).toEqual({
    code: 0,
    output: "Forgot 1 node: agent-2\n",
  });

  await switchTo(release.programs, first, second);
  await staysListed(["agent-3"]);
  expect(await nodeEvents(last, gone.id, "NODE_FORGOTTEN")).toHaveLength(1);
});

it("an ephemeral node leaves without an alert, and one that dies alerts until the policy forgets it", async () => {
  const {
    servers: [server],
    agents: [clean, dead],
  } = await start({
    servers: 1,
    serverEnv: { RINGRIFT_FORGET_OFFLINE_AFTER: "1m" },
    agentEnv: { RINGRIFT_EPHEMERAL: "true" },
  });
  await expect
    .poll(async () => (await server.status()).nodes.every(({ state }) => state === "healthy"))
    .toBe(true);
  // The score is unknown until the leader's next evaluation.
  await expect.poll(async () => (await server.status()).score).toBe(100);
  await clean.program.kill("SIGTERM");
  while ((await agentIds(server)).includes(clean.id)) {
    expect((await server.status()).score).toBe(100);
    await sleep(500);
  }
  await loses(server, dead);
  await listed(["agent-3"]);
  expect(await nodeEvents(server, clean.id, "ALERT_FIRING")).toEqual([]);
  expect(await nodeEvents(server, clean.id, "NODE_FORGOTTEN")).toMatchObject([
    { reason: "The ephemeral node shut down cleanly." },
  ]);
  await expect
    .poll(() => nodeEvents(server, dead.id, "ALERT_RESOLVED"))
    .toMatchObject([{ kind: "node_down", reason: expect.stringContaining("offline") }]);
});
