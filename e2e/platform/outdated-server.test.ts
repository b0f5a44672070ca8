import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, expect, it, onTestFailed, onTestFinished } from "vitest";
import { BackendCluster, eventually, kill } from "../harness/backends/backend-cluster.ts";
import type { Member } from "../harness/cluster/cluster.ts";
import { buildHastyPrograms } from "../harness/cluster/hasty-programs.ts";
import { startEtcd } from "../harness/services/etcd.ts";

// After an absence shorter than this period, a server does not wait for those that are still starting.
const recentViewMs = 5000;
const hasty = await buildHastyPrograms({ "packages/mesh/src/backend/candidacy.ts": { recentViewMs } });
afterAll(hasty.remove);

it.each(["built-in", "etcd"])(
  "%s: a server that missed an alert leaves the election to one that knows it",
  async (backend) => {
    const etcd = backend === "etcd" ? await startEtcd(1) : null;
    const cluster = await BackendCluster.start(etcd);
    onTestFinished(async () => {
      await cluster.stop();
      await etcd?.stop();
    });
    onTestFailed(() => console.log(cluster.logs()));
    await cluster.createRecords();
    const leader = await cluster.leader();
    // The lower ID wins when two servers of the built-in election campaign at once.
    const [outdated, current] = cluster.without(leader) as [Member, Member];
    await kill([outdated]);
    outdated.programs = hasty.programs;
    await Promise.all([cluster.raiseAlert([leader, current]), sleep(recentViewMs)]);
    await cluster.expectRecords([current]);
    await kill([leader, current], "SIGTERM");
    outdated.start();
    await eventually(outdated.status);
    await sleep(2_000);
    current.start();
    await cluster.expectIntact([outdated, current]);
    expect((await cluster.leader([outdated, current])).id).toBe(current.id);
    cluster.expectNoRepeats();

    // Once it has the leader's view, it can lead.
    await kill([current]);
    if (etcd === null) leader.start();
    const running = etcd === null ? [outdated, leader] : [outdated];
    await cluster.expectIntact(running);
    cluster.expectNoRepeats();
  },
);
