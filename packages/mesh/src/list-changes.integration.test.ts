import { cpSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { describe, it } from "vitest";
import { ChangingCluster, knows } from "../test/changing-cluster.ts";
import { allList } from "../test/formed-cluster.ts";
import { eventually } from "../test/local-cluster.ts";

describe.concurrent("an operator's change of the list", () => {
  it("grows one server to three under one leader, and an agent follows", async ({
    expect,
    onTestFinished,
  }) => {
    const cluster = await ChangingCluster.of(onTestFinished);
    await cluster.form([1]);
    const agent = await cluster.local.agent(1, { servers: cluster.list([1]) });
    await knows(agent, [1]);
    const { mesh, events } = cluster.node(1);
    for (const number of [2, 3]) {
      await cluster.start(number, [1]);
      await mesh.changeServers({ add: cluster.url(number) });
    }
    await cluster.settled([1, 2, 3]);
    expect(events.filter(({ type }) => type === "leader")).toHaveLength(1);
    await allList([cluster.node(2), cluster.node(3)], "agent-1", "alive");

    await cluster.stop(1);
    await agent.mesh.stop();
    const again = await cluster.local.agent(1, { servers: cluster.list([1]) });
    await knows(again, [1, 2, 3]);
    await cluster.start(1, [1]);
    await cluster.settled([1, 2, 3]);
    expect(cluster.overlaps).toEqual([]);
  });

  it("takes in a server that led alone, with its decisions", async ({ onTestFinished }) => {
    const cluster = await ChangingCluster.of(onTestFinished);
    await cluster.form([1]);
    const { mesh } = await cluster.start(2, [2]);
    await mesh.propose("own");
    const agent = await cluster.local.agent(2, { servers: cluster.list([2]) });
    await knows(agent, [2]);
    await cluster.node(1).mesh.changeServers({ add: cluster.url(2) });
    await cluster.settled([1, 2], "own receiver silence");
    await knows(agent, [1, 2]);
  });

  it("replaces a dead server by order to a follower, and forgets it", async ({ expect, onTestFinished }) => {
    const cluster = await ChangingCluster.of(onTestFinished);
    await cluster.form([1, 2, 3]);
    const leader = cluster.leader();
    const [follower = 0, dead = 0] = [1, 2, 3].filter((number) => number !== leader);
    await cluster.stop(dead);
    await cluster.start(4, [follower]);
    const { term } = cluster.node(leader).mesh.status();
    await cluster.node(follower).mesh.changeServers({ remove: `server-${dead}`, add: cluster.url(4) });
    await cluster.settled([leader, follower, 4]);
    const status = cluster.node(follower).mesh.status();
    expect(status.term).toBe(term);
    expect(status.members.map(({ id }) => id)).not.toContain(`server-${dead}`);

    const { mesh } = await cluster.start(dead, [1, 2, 3]);
    const own = (): unknown => mesh.status().servers?.find(({ isSelf }) => isSelf)?.problem?.summary;
    await eventually("it knows that it was removed", () => /is not in the server list/.test(String(own())));
    expect(cluster.leader()).toBe(leader);
    expect(cluster.overlaps).toEqual([]);
  });

  it("gives a server of the same name its new address", async ({ expect, onTestFinished }) => {
    const cluster = await ChangingCluster.of(onTestFinished);
    await cluster.form([1, 2, 3]);
    await cluster.stop(3, "lost");
    const own = { voter: "v3", url: cluster.url(4) };
    const servers = [...cluster.list([1, 2]), own];
    const moved = await cluster.start(4, [], { self: "v3", nodeId: "server-3", servers });
    await expect
      .poll(() => cluster.node(1).mesh.status().servers?.[2]?.problem?.action)
      .toBe(`If its address has changed, run \`ringrift servers replace server-3 ${cluster.url(4)}\`.`);
    await cluster.node(1).mesh.changeServers({ remove: "v3", add: cluster.url(4) });
    await eventually("it has the decisions", () => moved.mesh.status().agreed?.value === "receiver silence");
    await eventually("all have the address", () => cluster.node(2).mesh.servers()[2]?.url === cluster.url(4));
    const agent = await cluster.local.agent(1, { servers: cluster.list([1, 2, 3]) });
    await allList([moved], "agent-1", "alive");
    expect(agent.mesh.servers()[2]).toEqual(own);
  });

  it("shrinks three to one, the leader first, with epochs that never fall", async ({
    expect,
    onTestFinished,
  }) => {
    const cluster = await ChangingCluster.of(onTestFinished);
    await cluster.form([1, 2, 3]);
    const agent = await cluster.local.agent(1, { servers: cluster.list([1, 2, 3]) });
    for (const _ of [3, 2]) {
      await eventually("one leads", () => cluster.leader() > 0);
      await cluster.node(1).mesh.changeServers({ remove: `v${cluster.leader()}` });
    }
    const last = cluster.leader();
    for (const number of [1, 2, 3]) if (number !== last) await cluster.stop(number);
    await cluster.start(last, [1, 2, 3]);
    await cluster.settled([last]);
    await knows(agent, [last]);
    expect(cluster.node(last).mesh.status()).toMatchObject({
      epoch: /^3\./,
      elector: { kind: "standalone" },
    });
    await expect(cluster.node(last).mesh.changeServers({ remove: `v${last}` })).rejects.toThrow(
      "the last server",
    );
    expect(cluster.overlaps).toEqual([]);
  });

  it("is refused where it cannot work, and changes nothing", async ({ expect, onTestFinished }) => {
    const cluster = await ChangingCluster.of(onTestFinished);
    await cluster.form([1, 2, 3]);
    await cluster.stop(3);
    await cluster.start(4, [4], { clusterId: "other" });
    const { mesh } = cluster.node(1);
    for (const [change, code, text] of [
      [{ remove: "server-9" }, "SERVER_UNKNOWN", "No server in the list is named server-9"],
      [{ add: "http://a" }, "BAD_SERVERS", "not a WebSocket URL"],
      [{ add: cluster.url(5) }, "SERVER_NOT_READY", "No server is responding"],
      [{ add: cluster.url(4) }, "SERVER_NOT_READY", "was rejected"],
      [{ remove: "server-2" }, "SERVERS_UNSAFE", "server-3 is not responding"],
      [{ remove: "server-3", add: cluster.url(2) }, "BAD_SERVERS", "server-2 is already in the server list"],
      ["reset", "SERVERS_UNSAFE", "still has a leader"],
    ] as const)
      await expect(mesh.changeServers(change)).rejects.toMatchObject({
        code,
        message: expect.stringContaining(text),
      });
    await cluster.start(5, [1], { heartbeatIntervalMs: 300 });
    await expect(mesh.changeServers({ add: cluster.url(5) })).rejects.toThrow(
      "server-5 has a 0.3 s heartbeat interval",
    );
    expect(mesh.servers()).toEqual(cluster.list([1, 2, 3]));
  });

  it("says where to give it, when a lone server is told to add one of a cluster", async ({
    expect,
    onTestFinished,
  }) => {
    const cluster = await ChangingCluster.of(onTestFinished);
    await cluster.form([1, 2, 3]);
    const { mesh } = await cluster.start(4, [4]);
    await expect(mesh.changeServers({ add: cluster.url(1) })).rejects.toMatchObject({
      message: "server-1 belongs to another cluster with 3 servers; nothing was changed.",
      nextStep: expect.stringContaining(`run on server-1: \`ringrift servers add ${cluster.url(4)}\``),
    });
    expect(mesh.status().servers?.map(({ voter }) => voter)).toEqual(["v4"]);
    await cluster.node(1).mesh.changeServers({ add: cluster.url(4) });
    await cluster.settled([1, 2, 3, 4]);
  });

  it("begins anew from a backup that is older than the last reset", async ({ onTestFinished }) => {
    const cluster = await ChangingCluster.of(onTestFinished);
    await cluster.form([1]);
    const { dataDir } = cluster.node(1).options;
    cpSync(dataDir, `${dataDir}.backup`, { recursive: true });
    const agent = await cluster.local.agent(1, { servers: cluster.list([1]) });
    await cluster.start(2, [1]);
    await cluster.node(1).mesh.changeServers({ add: cluster.url(2) });
    await cluster.node(1).mesh.changeServers({ remove: "v1" });
    await cluster.node(2).mesh.changeServers("reset");
    await eventually("the agent follows", () => agent.mesh.status().leaderId === "server-2");
    for (const number of [1, 2]) await cluster.stop(number, "lost");
    cpSync(`${dataDir}.backup`, dataDir, { recursive: true });
    // Terms count in seconds.
    await sleep(2000);
    await (await cluster.start(1, [1])).mesh.changeServers("reset");
    await knows(agent, [1]);
  });

  it("begins anew on the last server, and those that come back step aside", async ({
    expect,
    onTestFinished,
  }) => {
    const cluster = await ChangingCluster.of(onTestFinished);
    await cluster.form([1, 2, 3]);
    const agent = await cluster.local.agent(1, { servers: cluster.list([1, 2, 3]) });
    await knows(agent, [1, 2, 3]);
    for (const number of [2, 3]) await cluster.stop(number);
    const { mesh } = cluster.node(1);
    await eventually("it has no leader", () => mesh.status().leaderId === null);
    await eventually("it has no quorum", () => !mesh.status().quorum.held);
    await mesh.changeServers("reset");
    await cluster.settled([1]);
    await knows(agent, [1]);
    for (const number of [2, 3]) await knows(await cluster.start(number, [1, 2, 3]), [1]);
    await mesh.changeServers({ add: cluster.url(2) });
    await cluster.settled([1, 2]);
    expect(cluster.overlaps).toEqual([]);
  });
});
