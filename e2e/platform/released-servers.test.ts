import { afterAll, describe, expect, it, onTestFinished } from "vitest";
import { agreedLeader } from "../harness/cluster/agreement.ts";
import { type Cluster, type Member, startCluster } from "../harness/cluster/cluster.ts";
import { startProgram, todaysPrograms } from "../harness/cluster/program.ts";
import { unpackRelease } from "../harness/releases/released.ts";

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

// These releases have a fixed server list. The steps build on one another.
describe.each(["d648cda", "1cf08fad"] as const)("servers of release %s", (commit) => {
  const { programs: released, remove } = unpackRelease(commit);
  let cluster: Cluster;
  let first: Member;
  let second: Member;
  let third: Member;
  let further: Member;
  afterAll(async () => {
    await cluster?.stop();
    remove();
  });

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
    expect(await ringrift(third, "servers")).toContain("a server version without membership management");
  });

  it("are named where their list is another", async () => {
    await restart(third, released, { RINGRIFT_SERVERS: listOf([first, third]) });
    await expect
      .poll(() => ringrift(first, "servers"))
      .toMatch(/server-3 has a different server list.* uses the list from its startup configuration/);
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

it("servers of release 0a990735 add one of this version, which removes one of them and is rolled back", async () => {
  const { programs: released, remove } = unpackRelease("0a990735");
  onTestFinished(remove);
  const cluster = await startCluster({ servers: 3, agents: 1, named: true, programs: () => released });
  onTestFinished(() => cluster.stop());
  const [first, second, third] = cluster.servers as [Member, Member, Member];
  const silence = ["silence", "--node", "agent-1", "--for", "2h", "--reason", "new cables"];
  await agreedLeader([...cluster.servers, ...cluster.agents], cluster.servers);
  await expect.poll(() => ringrift(first, ...silence)).toMatch(/silenced|Silence/);
  const added = await cluster.furtherServer("server-4");
  expect(await ringrift(first, "servers", "add", added.url)).toContain("server-4 was added");
  await keepsSilence([...cluster.servers, added]);
  expect(await ringrift(added, "servers", "remove", third.id)).toContain("server-3 was removed");
  await restart(added, released);
  await keepsSilence([first, second, added]);
  await agreedLeader([added, ...cluster.agents], [first, second, added]);
});
