import { cpSync, rmSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { parseKeyring } from "@ringrift/mesh-link";
import { describe, it } from "vitest";
import { ChangingCluster, knows } from "../test/changing-cluster.ts";
import { eventually, type LocalNode } from "../test/local-cluster.ts";

const three = [1, 2, 3];

describe.concurrent("servers that are started with a new list", () => {
  it.for(["123", "132", "213", "231", "312", "321"])(
    "grow from one to three in the order %s, and keep the decisions",
    async (order, { expect, onTestFinished }) => {
      const cluster = await ChangingCluster.of(onTestFinished);
      await cluster.form([1]);
      for (const number of order) await cluster.start(Number(number), three);
      await cluster.settled(three);
      expect(cluster.overlaps).toEqual([]);
    },
  );

  it("add the decisions of the old one where they began while it was stopped", async ({
    expect,
    onTestFinished,
  }) => {
    const cluster = await ChangingCluster.of(onTestFinished);
    await cluster.form([1]);
    await cluster.stop(1);
    for (const number of [2, 3]) await cluster.start(number, three);
    await eventually("they leader elected", () => cluster.leader() > 0);
    await cluster.node(2).mesh.propose("meanwhile");
    await cluster.start(1, three);
    await cluster.settled(three, "meanwhile receiver silence");
    expect(cluster.overlaps).toEqual([]);
  });

  it("become one cluster where each has led alone", async ({ onTestFinished }) => {
    const cluster = await ChangingCluster.of(onTestFinished);
    for (const number of three) await (await cluster.start(number, [number])).mesh.propose(`of-${number}`);
    for (const number of [3, 2, 1]) await cluster.start(number, three);
    await cluster.settled(three, "of-1 of-2 of-3");
  });

  it("go from three to five and back", async ({ expect, onTestFinished }) => {
    const cluster = await ChangingCluster.of(onTestFinished);
    await cluster.form(three);
    for (const list of [[1, 2, 3, 4, 5], three]) {
      for (const number of list.toReversed()) await cluster.start(number, list);
      await cluster.settled(list);
    }
    expect(cluster.overlaps).toEqual([]);
  });
});

describe.concurrent("a server with a wrong list or data folder", () => {
  it("keeps the list that it has agreed on", async ({ expect, onTestFinished }) => {
    const cluster = await ChangingCluster.of(onTestFinished);
    await cluster.form(three);
    for (const list of [[1], [1, 4, 5]]) {
      await cluster.start(1, list);
      await cluster.settled(three);
    }
    expect(cluster.overlaps).toEqual([]);
  });

  it("learns list and decisions again after it lost its disk", async ({ expect, onTestFinished }) => {
    const cluster = await ChangingCluster.of(onTestFinished);
    await cluster.form(three);
    await cluster.stop(1, "lost");
    await cluster.start(1, [1, 2, 4]);
    await cluster.settled(three);
    expect(cluster.overlaps).toEqual([]);
  });

  it.for([
    ["server-1", "server-1 is running with the new ID new and is not a voter"],
    ["another", "server-1 was replaced at its address by another, which is not a voter"],
  ] as const)(
    "does not lead alone at its old address under a new id: %s",
    async ([nodeId, summary], context) => {
      const cluster = await ChangingCluster.of(context.onTestFinished);
      await cluster.form(three);
      await cluster.stop(1, "lost");
      const url = cluster.url(1);
      const returned = await cluster.start(1, [], { nodeId, self: "new", servers: [{ voter: "new", url }] });
      await knows(returned, three);
      const { mesh } = cluster.node(2);
      const action = `Run \`ringrift servers replace server-1 ${url}\`.`;
      for (const each of [mesh, returned.mesh])
        await context.expect
          .poll(() => each.status().servers?.flatMap(({ problem }) => problem ?? []))
          .toEqual([{ summary, action }]);
      await mesh.changeServers({ remove: "server-1", add: url });
      await eventually("it votes", () => mesh.status().quorum.have === 3);
      context
        .expect([returned.mesh.status().agreed?.value, cluster.overlaps])
        .toEqual(["receiver silence", []]);
    },
  );

  it("stops leading alone at its old address under a new id, once the others are back", async ({
    expect,
    onTestFinished,
  }) => {
    const cluster = await ChangingCluster.of(onTestFinished);
    await cluster.form(three);
    await cluster.stop(1, "lost");
    for (const number of [2, 3]) await cluster.stop(number);
    const returned = await cluster.start(1, [], {
      self: "new",
      servers: [{ voter: "new", url: cluster.url(1) }],
    });
    await eventually("it leads", () => cluster.leader() === 1);
    for (const number of [2, 3]) await cluster.start(number, three);
    await knows(returned, three);
    expect(returned.mesh.status().isLeader).toBe(false);
  });

  it("does not bring back the time when it was alone, from a backup", async ({ onTestFinished }) => {
    const cluster = await ChangingCluster.of(onTestFinished);
    await cluster.form([1]);
    const { dataDir } = cluster.node(1).options;
    cpSync(dataDir, `${dataDir}.backup`, { recursive: true });
    for (const number of three) await cluster.start(number, three);
    await cluster.settled(three);
    await cluster.node(2).mesh.propose("later");
    await cluster.stop(1, "lost");
    cpSync(`${dataDir}.backup`, dataDir, { recursive: true });
    await cluster.start(1, [1]);
    await cluster.settled(three, "later receiver silence");
  });

  it("does not lead alone on a copy of the folder of one of three", async ({ expect, onTestFinished }) => {
    const cluster = await ChangingCluster.of(onTestFinished);
    await cluster.form(three);
    const { dataDir } = cluster.node(1).options;
    cpSync(dataDir, `${dataDir}.copy`, { recursive: true });
    await knows(await cluster.start(4, [4], { dataDir: `${dataDir}.copy` }), three);
    expect(cluster.overlaps).toEqual([]);
  });

  it("takes the decisions of a folder to its new address, once it is reset", async ({
    expect,
    onTestFinished,
  }) => {
    const cluster = await ChangingCluster.of(onTestFinished);
    await cluster.form(three);
    const { dataDir } = cluster.node(1).options;
    for (const number of three) await cluster.stop(number);
    for (const _ of ["first", "second"]) await cluster.start(4, [4], { dataDir });
    expect(cluster.leader()).toBe(0);
    await cluster.node(4).mesh.changeServers("reset");
    await cluster.settled([4]);
  });

  it("brings its decisions to two that lost theirs and began without it", async ({ onTestFinished }) => {
    const cluster = await ChangingCluster.of(onTestFinished);
    await cluster.form(three);
    await cluster.stop(1);
    for (const number of [2, 3]) await cluster.stop(number, "lost");
    for (const number of [2, 3]) await cluster.start(number, three);
    await eventually("they leader elected", () => cluster.leader() > 0);
    await cluster.start(1, three);
    await cluster.settled(three);
  });

  it("is not followed by agents when it leads alone, until it is reset", async ({
    expect,
    onTestFinished,
  }) => {
    const cluster = await ChangingCluster.of(onTestFinished);
    await cluster.form(three);
    const agent = await cluster.local.agent(1, { servers: cluster.list(three) });
    await knows(agent, three);
    const { dataDir } = cluster.node(1).options;
    for (const number of three) await cluster.stop(number);
    rmSync(dataDir, { recursive: true });
    const { mesh } = await cluster.start(1, [1]);
    await eventually("the agent has heard it", () => agent.mesh.status().warnings.length > 0);
    expect(agent.mesh.status()).toMatchObject({
      leaderId: null,
      warnings: [expect.stringContaining("servers reset")],
    });
    await mesh.changeServers("reset");
    await knows(agent, [1]);
  });
});

// It holds up the whole process, so no other test runs beside it.
it("a server under a new id hears the others out on a slow machine", async ({ expect, onTestFinished }) => {
  const cluster = await ChangingCluster.of(onTestFinished);
  await cluster.form(three);
  await cluster.stop(1, "lost");
  const stalls = setInterval(() => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 100), 1);
  const returned = await cluster
    .start(1, [], { self: "new", servers: [{ voter: "new", url: cluster.url(1) }] })
    .finally(() => clearInterval(stalls));
  expect(returned.mesh.status().quorum.voters).toHaveLength(3);
});

describe.concurrent("a server that is set otherwise than the majority", () => {
  const keyring = parseKeyring(`k9:${Buffer.alloc(32, 9).toString("base64")}`, "test");

  it.for([
    [
      { clusterId: "other" },
      "cluster ID other, but the other servers have cluster ID test",
      "RINGRIFT_CLUSTER_ID=test",
    ],
    [{ keyring }, "a different cluster key", "Copy the cluster key file"],
    [
      { heartbeatIntervalMs: 300 },
      "a 0.3 s heartbeat interval, but the other servers have a 0.2 s heartbeat interval",
      "INTERVAL=0.2",
    ],
  ] as const)("is named on all of them, and does not lead: %$", async ([changes, has, action], context) => {
    const cluster = await ChangingCluster.of(context.onTestFinished);
    await cluster.form(three);
    await cluster.start(3, three, changes);
    const problemsAt = ({ mesh }: LocalNode): unknown[] =>
      mesh.status().servers?.map(({ problem }) => problem) ?? [];
    const problem = { summary: `server-3 has ${has}`, action: context.expect.stringContaining(action) };
    for (const number of three)
      await context.expect.poll(() => problemsAt(cluster.node(number))).toEqual([null, null, problem]);
    await eventually("one leads", () => cluster.leader() > 0);
    await cluster.start(cluster.leader(), three);
    await sleep(2500);
    context
      .expect(cluster.node(3).events)
      .not.toContainEqual(context.expect.objectContaining({ leaderId: "server-3" }));
  });
});
