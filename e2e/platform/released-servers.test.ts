import { expect, it, onTestFinished } from "vitest";
import { agreedLeader } from "../harness/cluster/agreement.ts";
import { type Member, startCluster } from "../harness/cluster/cluster.ts";
import { startProgram } from "../harness/cluster/program.ts";
import { unpackRelease } from "../harness/releases/released.ts";

async function ringrift(at: Member, ...args: string[]): Promise<string> {
  const program = startProgram("cli", [...args, "--server", at.url], {});
  await program.exited;
  return program.output().replace(/\s+/g, " ");
}

async function restart(server: Member, programs: string): Promise<void> {
  await server.program.kill("SIGTERM");
  server.programs = programs;
  server.start();
}

async function keepsSilence(servers: readonly Member[]): Promise<void> {
  await agreedLeader(servers, servers);
  for (const server of servers) await expect.poll(() => ringrift(server, "silences")).toContain("new cables");
}

it("servers of the last release add one of this version, which removes one of them and is rolled back", async () => {
  const { programs: released, remove } = unpackRelease();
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
