import { expect, it } from "vitest";
import { eventually, kill } from "../harness/backends/backend-cluster.ts";
import { expectRunningOn, prepareMigration } from "../harness/backends/migration.ts";
import type { Member } from "../harness/cluster/cluster.ts";

it("the last running server of three leads, and declares a killed agent down", async () => {
  const { cluster } = await prepareMigration({ startsOnEtcd: true, defersAlert: true });
  const last = cluster.without(await cluster.leader())[0] as Member;
  await kill(cluster.without(last));
  await cluster.expectIntact([last]);
  await kill(cluster.agents.slice(0, 1));
  await eventually(async () => {
    expect((await last.status()).nodes.find(({ id }) => id === "agent-1")?.link).toBe("down");
    const down = (await last.events()).flatMap((event) =>
      event.name === "NODE_DOWN" ? event.data.nodeId : [],
    );
    expect(down).toContain("agent-1");
  });
});

it("a stopped server is removed when the others no longer list it in `servers`", async () => {
  const { cluster, etcd } = await prepareMigration({ startsOnEtcd: true, defersAlert: true, named: true });
  await kill(cluster.servers.slice(2), "SIGTERM");
  cluster.servers = cluster.servers.slice(0, 2);
  const list = cluster.servers.map(({ id, url }) => `${id}=ws://${new URL(url).host}/mesh`).join(",");
  for (const server of cluster.servers) {
    await kill([server], "SIGTERM");
    server.start({ RINGRIFT_SERVERS: list });
    await cluster.leader();
  }
  await expectRunningOn(cluster, etcd);
});
