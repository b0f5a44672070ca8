import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { type Cluster, type Member, startCluster } from "../harness/cluster/cluster.ts";
import { agentIds, nodeEvents, runCli, scoresUntil, waitForScheduled } from "../harness/fleet/departures.ts";
import { type Slurm, startSlurm } from "../harness/services/slurm.ts";

const directory = mkdtempSync(join(tmpdir(), "ringrift-departures-"));
let slurm: Slurm;
let cluster: Cluster;
let server: Member;

const powerOff = (index: number): unknown => cluster.agents[index - 1]?.program.process.kill("SIGSTOP");

async function powerDown(node: string): Promise<void> {
  await slurm.ask("scontrol", "update", `nodename=${node}`, "state=power_down");
  await expect
    .poll(() => slurm.ask("scontrol", "show", "node", node))
    .toMatch(/POWER(ING|ED)_DOWN|not found/);
}

beforeAll(async () => {
  slurm = await startSlurm(directory, ["AGENT-1", "agent-2", "Agent-3"], { isCloud: true });
  cluster = await startCluster({
    servers: 1,
    agents: 3,
    serverEnv: { ...slurm.env, PATH: process.env.PATH ?? "" },
  });
  server = cluster.servers[0] as Member;
  await waitForScheduled(server, 3, cluster.agents.length);
});
afterAll(async () => {
  await cluster?.stop();
  rmSync(directory, { recursive: true, force: true });
});

it("a cloud node that is powered down leaves without an alert or a lower score", async () => {
  await powerDown("AGENT-1");
  powerOff(1);
  expect(await scoresUntil(server, 2)).toEqual([100]);
  expect(await nodeEvents(server, "agent-1", "ALERT_FIRING")).toEqual([]);
  await expect
    .poll(() => nodeEvents(server, "agent-1", "NODE_FORGOTTEN"))
    .toMatchObject([{ reason: "Slurm is powering down the node." }]);
});

it("a node is drained although its name has another letter case", async () => {
  expect(await runCli(server, "drain", "agent-3", "--reason", "fans")).toMatchObject({ code: 0 });
  expect(await slurm.ask("sinfo", "--noheader", "--states=drain", "--format=%N")).toBe("Agent-3\n");
  await expect.poll(async () => (await runCli(server, "node", "agent-3")).output).toContain("fans");
});

it("a node that dies alerts, stays while Slurm is unreachable, and leaves once it is powered down", async () => {
  powerOff(2);
  await expect
    .poll(() => nodeEvents(server, "agent-2", "ALERT_FIRING"))
    .toMatchObject([{ kind: "node_down" }]);
  const controller = Number(readFileSync(join(directory, "slurmctld.pid"), "utf8"));
  process.kill(controller, "SIGSTOP");
  await expect.poll(() => server.program.output()).toContain("Cannot detect planned departures in Slurm");
  process.kill(controller, "SIGCONT");
  expect(await agentIds(server)).toEqual(["agent-2", "agent-3"]);
  await powerDown("agent-2");
  await expect
    .poll(() => nodeEvents(server, "agent-2", "ALERT_RESOLVED"))
    .toMatchObject([{ reason: expect.stringContaining("Slurm") }]);
});
