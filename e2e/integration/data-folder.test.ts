import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { agreedLeader } from "../harness/cluster/agreement.ts";
import { startCluster } from "../harness/cluster/cluster.ts";
import { startProgram, waitFor } from "../harness/cluster/program.ts";

it("servers without a leader name the data folder that they cannot write to, and the error", async () => {
  const directory = mkdtempSync(join(tmpdir(), "ringrift-data-folder-"));
  // A file in the way stops root too, which a mode does not.
  const blocked = join(directory, "data");
  writeFileSync(blocked, "");
  const cluster = await startCluster({
    servers: 3,
    agents: 0,
    ownEnv: (id) => (id === "server-1" ? {} : { RINGRIFT_DATA_DIR: blocked }),
  });
  onTestFinished(async () => {
    await cluster.stop();
    rmSync(directory, { recursive: true });
  });
  const why = (id: string): string =>
    `cannot save its vote to disk in ${join(blocked, "health-server", id)} (ENOTDIR: not a directory)`;
  const advice = "Make the data directory writable by the server's user";

  for (const server of cluster.servers) {
    const { headline } = await waitFor(`${server.id} to name both servers`, async () => {
      const status = await server.status();
      return status.faults.some(({ evidence }) => evidence?.includes(why("server-3"))) ? status : null;
    });
    expect(headline.title).toContain(`The cluster has no leader: server-2 ${why("server-2")}`);
    expect(headline.text).toContain(advice);
    expect(headline.text).not.toContain("servers that are down");
  }
  const [able, unable] = cluster.servers;
  const ready = await fetch(`${unable?.url}/readyz?verbose`);
  expect(await ready.text()).toContain(`no leader. This server ${why("server-2")}. ${advice}`);
  const leader = startProgram("cli", ["leader", "--server", `${able?.url}`], {});
  await leader.exited;
  for (const id of ["server-2", "server-3"]) expect(leader.output()).toContain(`${id} ${why(id)}. ${advice}`);

  rmSync(blocked);
  await agreedLeader(cluster.servers, cluster.servers);
});
