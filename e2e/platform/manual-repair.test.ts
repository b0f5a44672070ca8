import { afterAll, beforeAll, expect, it } from "vitest";
import { agreedLeader } from "../harness/cluster/agreement.ts";
import type { Member } from "../harness/cluster/cluster.ts";
import { hastyServer, killLeftovers } from "../harness/cluster/program.ts";
import { output, type RepairCluster, startRepairCluster, until } from "../harness/recovery/repair-cluster.ts";
import { unpackRelease } from "../harness/releases/released.ts";

const released = unpackRelease();
let cluster: RepairCluster;

beforeAll(async () => {
  // Slurm drops the drain when this timeout expires.
  cluster = await startRepairCluster({
    servers: 3,
    agents: [{}, { hasRebootCommand: true }],
    resumeTimeoutSeconds: 5,
  });
});

afterAll(async () => {
  await (cluster?.stop() ?? killLeftovers());
  released.remove();
});

const run = async (command: string, exitCode: number = 0): Promise<string> =>
  (await output(cluster.cli(...command.split(" ")), exitCode)).replaceAll(/\s+/g, " ");

async function restart(
  servers: readonly Member[],
  programs: string,
  signal: NodeJS.Signals = "SIGTERM",
): Promise<void> {
  for (const server of servers) {
    await server.program.kill(signal);
    Object.assign(server, { programs }).start();
    await agreedLeader(cluster.servers, cluster.servers);
  }
}

it("keeps a pause across a leader crash, and repairs nodes on request despite it", async () => {
  const { slurm, servers, agent, timeline, stateOf, reboots } = cluster;
  await run("automation pause --reason upgrade --by on-call");
  const { id } = await agreedLeader(servers, servers);
  await restart(
    servers.filter((server) => server.id === id),
    hastyServer,
    "SIGKILL",
  );
  cluster.host("agent-2").begin("lost", [5]);
  await until(() => run("events"), /Not drained. Automation is paused/);
  expect(await run("status")).toMatch(/paused by on-call since .*: upgrade/);
  expect(await run("audit")).toContain("Pause automation");
  expect(await stateOf("agent-2")).toMatch(/^idle/);

  await slurm.ask("scontrol", "update", "nodename=agent-1", "state=drain", "reason=new fans");
  await run("silence --node agent-1 --for 1h");
  const [override] = /--override-hold \w+/.exec(await run("repair agent-1 --yes", 1)) ?? [];
  expect(await run(`repair agent-[1-2] ${override} --yes`)).toMatch(/stays in place.*returns to service/);
  await until(reboots, /\n.*\n/);
  for (const node of ["agent-1", "agent-2"]) await agent(node).program.kill("SIGTERM");
  await until(() => stateOf("agent-1"), /^drained.*timed out/);
  for (const node of ["agent-1", "agent-2"]) await cluster.boot(node);

  await until(() => timeline("agent-1"), /evidence done.*\nreboot done.*\nvalidate done.*\nundrain skipped/);
  await until(() => timeline("agent-2"), /evidence done.*\nreboot done.*\nvalidate done.*\nundrain done/);
  expect(await stateOf("agent-1")).toMatch(/^drained\|new fans/);
  expect(await stateOf("agent-2")).toMatch(/^idle/);
  expect(reboots().trim().split("\n").sort()).toEqual(["node", "slurm"]);
  expect(await cluster.firedKinds("agent-1")).toEqual([]);
});

it("keeps the pause and a manual repair across a rollback and an upgrade", async () => {
  const { slurm, servers, timeline } = cluster;
  await slurm.startJob("train", "sleep 1000", "agent-2");
  await run("repair agent-2 --yes");
  await until(() => timeline("agent-2"), /wait running/);
  for (const programs of [released.programs, hastyServer]) {
    await restart(servers, programs);
    await until(() => run("automation"), /paused by on-call/);
    await until(() => timeline("agent-2"), /wait running/);
    expect(await cluster.stateOf("agent-2")).toMatch(/^draining/);
  }
  expect(await run("automation resume")).toMatch(/is active\. .*To pause: ringrift automation pause/);
});
