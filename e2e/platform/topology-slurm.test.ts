import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, it, onTestFinished } from "vitest";
import { startCluster } from "../harness/cluster/cluster.ts";
import { runCli } from "../harness/fleet/departures.ts";
import {
  expectLabel,
  expectPortIncidents,
  leaderOf,
  rackNodes,
  racks,
  startRacks,
  topAlerts,
} from "../harness/fleet/racks.ts";
import { type Slurm, startSlurm } from "../harness/services/slurm.ts";
import type { SlurmVersion } from "../harness/services/slurm-installation.ts";

const PATH = process.env.PATH ?? "";

function start(version: SlurmVersion, nodes: number, plugin: string, ...lines: string[]): Promise<Slurm> {
  const directory = mkdtempSync(join(tmpdir(), "ringrift-topology-"));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  writeFileSync(join(directory, "topology.conf"), `${lines.join("\n")}\n`);
  // With a short timeout, scontrol gives up before the server kills it, and exits with 0.
  const settings = { TopologyPlugin: `topology/${plugin}`, MessageTimeout: 3 };
  return startSlurm(directory, rackNodes.slice(0, nodes), { version, isShared: true, settings });
}

it.each(["22.05", "24.11"] as const)("leaf switches in Slurm %s become labels", async (version) => {
  const slurm = await start(
    version,
    2,
    "tree",
    "SwitchName=leaf1 Nodes=agent-[1-2]",
    "SwitchName=leaf2 Nodes=agent-2",
    "SwitchName=spine Switches=leaf[1-2]",
  );
  const cluster = await startCluster({ servers: 1, agents: 2, serverEnv: { PATH, ...slurm.env } });
  onTestFinished(() => cluster.stop());
  await expectLabel(cluster, "switch", ["leaf1", "leaf1:leaf2"]);
  const server = await leaderOf(cluster);
  expect((await runCli(server, "node", "agent-1")).output).toContain("labels switch=leaf1 (Slurm)");
  expect(await runCli(server, "silence", "--label", "switch=leaf1", "--for", "1h")).toMatchObject({
    code: 0,
  });
  expect(await (await fetch(`${server.url}/metrics`)).text()).not.toContain("leaf1");
});

it("blocks become racks, and the failure of a rack is one alert", async () => {
  const slurm = await start(
    "24.11",
    racks.length,
    "block",
    "BlockName=r1 Nodes=agent-[1-3]",
    "BlockName=r2 Nodes=agent-[4-6]",
    "BlockName=r3 Nodes=agent-7",
    "BlockSizes=1,2",
  );
  const cluster = await startRacks({ PATH, ...slurm.env });
  onTestFinished(() => cluster.stop());
  await expectLabel(cluster, "rack", racks);
  await expectPortIncidents(cluster, () => slurm.controller.kill("SIGKILL"));

  for (const { program } of cluster.agents.slice(0, 3)) {
    program.process.kill("SIGSTOP");
    await sleep(10_000);
  }
  await expect
    .poll(() => topAlerts(cluster, "node_down", "nodes_down_together"))
    .toMatchObject([{ summary: expect.stringContaining("r1") }]);

  await Promise.all(cluster.servers.map(({ program }) => program.kill("SIGKILL")));
  for (const server of cluster.servers) server.start();
  await leaderOf(cluster);
  await expectLabel(cluster, "rack", racks);
});
