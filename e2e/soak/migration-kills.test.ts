import { it } from "vitest";
import { kill } from "../harness/backends/backend-cluster.ts";
import {
  expectNothingLostOrRepeated,
  expectRunningOn,
  prepareMigration,
  restart,
} from "../harness/backends/migration.ts";

it.each([1, 2])(
  "a migration in either direction is reversed or resumed after %i server(s), with SIGKILL",
  async (count) => {
    const { cluster, etcd } = await prepareMigration();
    for (const [from, to] of [
      [null, etcd],
      [etcd, null],
    ] as const)
      for (const final of [from, to]) {
        const leader = await cluster.leader();
        const moved = [leader, ...cluster.without(leader)].slice(0, count);
        const others = cluster.without(...moved);
        const active = to === etcd && count === 2 ? moved : others;
        await restart(moved, to, "SIGKILL");
        await cluster.change(active);
        await kill(cluster.servers);
        for (const server of cluster.servers) server.start();
        await cluster.change(active);
        await restart(final === from ? moved : others, final, "SIGKILL");
        await expectRunningOn(cluster, final);
      }
    await expectNothingLostOrRepeated(cluster);
  },
);
