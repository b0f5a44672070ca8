import { rmSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { agreedLeader } from "../src/agreement.ts";
import { type Cluster, type Member, startCluster } from "../src/cluster.ts";
import { startProgram, todaysPrograms } from "../src/program.ts";
import { unpackReleased, unpackReleasedPackage } from "../src/released.ts";

const folders = [unpackReleased(), unpackReleasedPackage()] as const;
afterAll(() => {
  for (const folder of folders) rmSync(folder, { recursive: true });
});

async function ringrift(at: Member, ...args: string[]): Promise<string> {
  const program = startProgram("cli", [...args, "--server", at.url], {});
  await program.exited;
  return program.output().replace(/\s+/g, " ");
}

async function restart(server: Member, programs: string, changes = {}): Promise<void> {
  await server.program.kill("SIGTERM");
  server.programs = programs;
  server.start(changes);
}

function listOf(servers: readonly Member[]): string {
  return servers.map(({ id, url }) => `${id}=${url.replace("http", "ws")}/mesh`).join(",");
}

async function keepsSilence(servers: readonly Member[]): Promise<void> {
  await agreedLeader(servers, servers);
  for (const server of servers) await expect.poll(() => ringrift(server, "silences")).toContain("new cables");
}

// The steps build on one another.
describe.each([
  ["first", folders[0]],
  ["second", join(folders[1], "package/dist")],
])("servers of the %s release", (_, released) => {
  let cluster: Cluster;
  let first: Member;
  let second: Member;
  let third: Member;
  let further: Member;
  afterAll(() => cluster?.stop());

  it("begin a cluster with one of today, whose command names the older server", async () => {
    cluster = await startCluster({
      servers: 3,
      agents: 1,
      named: true,
      programs: (id) => (id === "server-1" ? todaysPrograms : released),
    });
    [first, second, third] = cluster.servers as [Member, Member, Member];
    await agreedLeader([...cluster.servers, ...cluster.agents], cluster.servers);
    const silence = ["silence", "--node", "agent-1", "--for", "2h", "--reason", "new cables"];
    await expect.poll(() => ringrift(first, ...silence)).toMatch(/silenced|Silence/);
    await restart(second, todaysPrograms);
    await keepsSilence(cluster.servers);
    expect(await ringrift(first, "servers", "remove", "server-2")).toContain("Upgrade server-3 first");
    expect(await ringrift(third, "servers")).toContain("too old");
  });

  it("are named where their list is another", async () => {
    await restart(third, released, { RINGRIFT_SERVERS: listOf([first, third]) });
    await expect
      .poll(() => ringrift(first, "servers"))
      .toContain("server-3 has another list of servers than the others. It counts by its start command.");
    await agreedLeader([first, second], [first, second]);
    await restart(third, released, { RINGRIFT_SERVERS: listOf(cluster.servers) });
    await keepsSilence(cluster.servers);
  });

  it("are replaced once they are dead, with one start, and their agent goes on", async () => {
    await third.program.kill("SIGKILL");
    await agreedLeader([first, second], [first, second]);
    further = await cluster.furtherServer("server-4");
    expect(await ringrift(first, "servers", "replace", "server-3", further.url)).toContain(
      "server-4 was added",
    );
    await keepsSilence([first, second, further]);
    await agreedLeader([further, ...cluster.agents], [first, second, further]);
    const nodes = async (): Promise<string[]> =>
      (await further.status()).nodes.map(({ id, link }) => `${id} ${link}`);
    await expect
      .poll(async () => (await nodes()).sort())
      .toEqual(["agent-1 alive", "server-1 alive", "server-2 alive", "server-4 alive"]);
  });

  it("take the cluster back, and hand it over again", async () => {
    const servers = [first, second, further];
    for (const programs of [released, todaysPrograms])
      for (const server of servers) {
        await restart(server, programs, { RINGRIFT_SERVERS: listOf(servers) });
        await keepsSilence(servers);
      }
    expect(await ringrift(first, "servers", "remove", "server-4")).toContain("server-4 was removed");
    await keepsSilence([first, second]);
  });
});
