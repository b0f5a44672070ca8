import { watch } from "node:fs";
import { expect, it } from "vitest";
import {
  type Backend,
  type BackendCluster,
  eventually,
  kill,
  settingsFor,
  stateDirectory,
} from "../harness/backends/backend-cluster.ts";
import {
  expectNothingLostOrRepeated,
  expectRunningOn,
  prepareMigration,
  restart,
} from "../harness/backends/migration.ts";

/** Starts a migration, and kills all servers at their nth change of `backend.json`. False if there were fewer changes. */
async function crashAtWrite({ servers }: BackendCluster, to: Backend, nth: number): Promise<boolean> {
  await kill(servers, "SIGTERM");
  let writes = 0;
  const watchers = servers.map((server) =>
    watch(stateDirectory(server), (_, name) => {
      if (name !== "backend.json") return;
      writes += 1;
      if (writes === nth) void kill(servers);
    }),
  );
  for (const server of servers) server.start(settingsFor(to));
  await eventually(async () => {
    if (writes >= nth) return;
    for (const server of servers) expect((await server.status()).cluster.leaderId).not.toBeNull();
  }).finally(() => {
    for (const watcher of watchers) watcher.close();
  });
  return writes >= nth;
}

it.each(["resumed", "reversed"])(
  "a migration in either direction is %s after a crash at each write",
  { timeout: 1_200_000 },
  async (outcome) => {
    const { cluster, etcd } = await prepareMigration();
    let crashes = 0;
    for (let nth = 1, before = -1; crashes > before; nth += 1) {
      before = crashes;
      for (const [from, to] of [
        [null, etcd],
        [etcd, null],
      ] as const) {
        if (await crashAtWrite(cluster, to, nth)) {
          crashes += 1;
          if (outcome === "reversed") {
            await restart(cluster.servers, from);
            await expectRunningOn(cluster, from);
          }
          await restart(cluster.servers, to);
        }
        await expectRunningOn(cluster, to);
      }
    }
    console.log(`Crashes: ${crashes}.`);
    // Each server writes at least once in each direction.
    expect(crashes).toBeGreaterThanOrEqual(6);
    await expectNothingLostOrRepeated(cluster);
  },
);
