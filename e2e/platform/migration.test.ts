import { expect, it, onTestFinished } from "vitest";
import { eventually } from "../harness/backends/backend-cluster.ts";
import { LeaderWatch } from "../harness/backends/leader-watch.ts";
import {
  expectNothingLostOrRepeated,
  expectRunningOn,
  expectWaiting,
  prepareMigration,
  restart,
  rollingRestart,
} from "../harness/backends/migration.ts";
import { call } from "../harness/backends/records.ts";
import { type Member, startCluster } from "../harness/cluster/cluster.ts";

it("the measurement detects two leaders", async () => {
  const watch = new LeaderWatch();
  onTestFinished(() => watch.stop());
  for (let count = 0; count < 2; count += 1) {
    const { servers, stop } = await startCluster({ servers: 1, agents: 0 });
    onTestFinished(stop);
    watch.add(servers[0] as Member);
  }
  await eventually(() => expect(watch.twoLeadersMs()).toBeGreaterThan(500));
});

it.each([1, 3])(
  "%i server(s) restarted at once migrate to etcd, back, and to etcd again",
  async (servers) => {
    const { cluster, etcd } = await prepareMigration({ servers });
    for (const backend of [etcd, null, etcd]) {
      await restart(cluster.servers, backend);
      await expectRunningOn(cluster, backend);
      if (backend !== null) continue;
      // The outdated state in etcd still has this silence.
      await call(await cluster.leader(), "DELETE", "/v1/silences/first");
      cluster.records.delete("silence first");
    }
    await expectNothingLostOrRepeated(cluster);
    expect(cluster.notifications().filter(({ reason }) => reason === "new")).toHaveLength(2);
  },
);

it("a cluster grown with `servers add` migrates one server at a time to etcd, back, and to etcd again", async () => {
  const { cluster, etcd } = await prepareMigration({ servers: 1 });
  for (const id of ["server-2", "server-3"]) {
    const old = cluster.servers;
    const { url } = await cluster.startServer(id);
    await cluster.changeServers(old, "add", new URL(url).host);
  }
  await expectRunningOn(cluster, null);
  for (const [backend, order] of [
    [etcd, cluster.servers],
    [null, cluster.servers],
    [etcd, cluster.servers.toReversed()],
  ] as const) {
    await rollingRestart(order, backend);
    await expectRunningOn(cluster, backend);
  }
  // A restarted server defers some alerts for 60 s, while it waits for its agents.
  await expectNothingLostOrRepeated(cluster, 75_000);
  expect(cluster.notifications().filter(({ reason }) => reason === "new")).toHaveLength(2);
});

it("a notification and a change that a waiting server missed reach etcd without the old leader", async () => {
  const { cluster, etcd } = await prepareMigration({ defersAlert: true });
  const waiting = await cluster.leader();
  await restart([waiting], etcd);
  await expectWaiting(waiting, "etcd settings");
  await cluster.expectRecords([waiting]);
  const others = cluster.without(waiting);
  await cluster.raiseAlert(others);
  await cluster.change(others);
  const leader = await cluster.leader(others);
  await restart(cluster.without(waiting, leader), etcd);
  await cluster.expectIntact(cluster.without(leader));
  await restart([leader], etcd);
  await expectRunningOn(cluster, etcd);
  await expectNothingLostOrRepeated(cluster);
});

it("a notification and a change by the last server on etcd reach the built-in election", async () => {
  const { cluster } = await prepareMigration({ startsOnEtcd: true, defersAlert: true });
  const last = cluster.servers[2] as Member;
  await restart(cluster.without(last), null);
  for (const server of cluster.without(last)) await expectWaiting(server, `Restart ${last.id}`);
  await cluster.raiseAlert([last]);
  await cluster.change([last]);
  await restart([last], null);
  await expectRunningOn(cluster, null);
  await expectNothingLostOrRepeated(cluster);
});
