import { afterAll, it } from "vitest";
import {
  expectNothingLostOrRepeated,
  expectRunningOn,
  prepareMigration,
  restart,
  rollingRestart,
} from "../harness/backends/migration.ts";
import { todaysPrograms } from "../harness/cluster/program.ts";
import { unpackRelease } from "../harness/releases/released.ts";

const release = unpackRelease();
afterAll(release.remove);

it("the last release on etcd is upgraded, rolled back and upgraded again, and can then leave etcd", async () => {
  const { cluster, etcd } = await prepareMigration({ startsOnEtcd: true, programs: () => release.programs });
  for (const programs of [todaysPrograms, release.programs, todaysPrograms])
    for (const server of cluster.servers) {
      server.programs = programs;
      await restart([server], etcd);
      await cluster.expectIntact();
    }
  await rollingRestart(cluster.servers, null);
  await expectRunningOn(cluster, null);
  await expectNothingLostOrRepeated(cluster);
});

it("agents of the last release follow migrations, and servers can be rolled back after each", async () => {
  const { cluster, etcd } = await prepareMigration({
    programs: (id) => (id.startsWith("agent-") ? release.programs : todaysPrograms),
  });
  for (const backend of [etcd, null]) {
    await rollingRestart(cluster.servers, backend);
    await expectRunningOn(cluster, backend);
    for (const programs of [release.programs, todaysPrograms])
      for (const server of cluster.servers) {
        server.programs = programs;
        await restart([server], backend);
        await cluster.expectIntact();
      }
  }
  await expectNothingLostOrRepeated(cluster);
});
