import { setTimeout as sleep } from "node:timers/promises";
import { expect, it, onTestFinished } from "vitest";
import { eventually, kill } from "../harness/backends/backend-cluster.ts";
import {
  expectNothingLostOrRepeated,
  expectRunningOn,
  expectWaiting,
  prepareMigration,
  restart,
  rollingRestart,
} from "../harness/backends/migration.ts";
import { addSilence, call, trySilence } from "../harness/backends/records.ts";
import { type Member, startCluster } from "../harness/cluster/cluster.ts";

it("a migration to an etcd that is down can be canceled, or completes when etcd starts", async () => {
  const { cluster, etcd } = await prepareMigration();
  await kill(etcd.members);
  await restart(cluster.servers, etcd);
  for (const server of cluster.servers) expect(await trySilence(server, "down")).toBe("rejected");
  await cluster.expectRecords(cluster.servers);
  await restart(cluster.servers, null);
  await expectRunningOn(cluster, null);

  await rollingRestart(cluster.servers, etcd);
  for (const member of etcd.members) member.start();
  await expectRunningOn(cluster, etcd);
  await expectNothingLostOrRepeated(cluster);
});

it("servers leave an etcd that was lost right after a change", async () => {
  const { cluster, etcd } = await prepareMigration({ startsOnEtcd: true });
  // A notification may be repeated if all servers die before they have saved its delivery.
  await sleep(2000);
  await cluster.change();
  await kill([...etcd.members, ...cluster.servers]);
  await rollingRestart(cluster.servers, null);
  await expectRunningOn(cluster, null);
  await expectNothingLostOrRepeated(cluster);
});

it("`servers reset` completes the migration when etcd and the other servers are lost", async () => {
  const { cluster, etcd } = await prepareMigration({ startsOnEtcd: true });
  const survivor = cluster.servers[1] as Member;
  await expect(call(survivor, "POST", "/v1/servers/reset", {})).rejects.toMatchObject({ cause: 409 });
  await kill([...etcd.members, ...cluster.without(survivor)]);
  await restart([survivor], null);
  await expectWaiting(survivor, "ringrift servers reset");
  await eventually(() => call(survivor, "POST", "/v1/servers/reset", {}));
  cluster.servers = [survivor];
  await expectRunningOn(cluster, null);
  await expectNothingLostOrRepeated(cluster);
});

it("another cluster's state stays untouched until the operator follows the advice", async () => {
  const { cluster, etcd } = await prepareMigration();
  const foreign = await startCluster({ servers: 1, agents: 0, serverEnv: { RINGRIFT_NODE_ID: "foreign" } });
  onTestFinished(foreign.stop);
  await restart(foreign.servers, etcd);
  await eventually(() => addSilence(foreign.servers[0] as Member, "foreign"));
  await kill(foreign.servers, "SIGTERM");
  const prefix = "/ringrift/ringrift/";
  await eventually(async () => expect(await etcd.etcdctl("get", `${prefix}leader`)).toBe(""));
  const keys = async (): Promise<unknown> =>
    JSON.parse(await etcd.etcdctl("get", "--prefix", prefix, "--write-out=json")).kvs;
  const before = await keys();

  await rollingRestart(cluster.servers, etcd);
  for (const server of cluster.servers) await expectWaiting(server, `etcdctl del --prefix ${prefix}`);
  await cluster.expectRecords(cluster.servers);
  expect(await keys()).toEqual(before);
  await etcd.etcdctl("del", "--prefix", prefix);
  await expectRunningOn(cluster, etcd);
  await expectNothingLostOrRepeated(cluster);
});
