import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { TrainingHost } from "@ringrift/local/training-host";
import { nodeDetailSchema } from "@ringrift/protocol/internal";
import { expect, it, onTestFinished } from "vitest";
import { startCluster } from "../harness/cluster/cluster.ts";
import { hastyServer, todaysPrograms } from "../harness/cluster/program.ts";
import { compareFleet } from "../harness/hosts/odd-hosts.ts";

it("a server finds each kind of odd host by what the checks read, and no other host", async () => {
  const folder = mkdtempSync(join(tmpdir(), "ringrift-odd-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  expect(await compareFleet(folder, { hosts: 24, odd: 10, withNewerDriver: 1 })).toEqual({
    found: 10,
    wrong: [],
  });
});

it("a host that came with a drive less is a warning until an operator accepts it", async () => {
  const cluster = await startCluster({
    servers: 1,
    agents: 4,
    programs: (id) => (id === "server-1" ? hastyServer : todaysPrograms),
    serverEnv: { HASTY_UPTIME_SECONDS: "57" },
    agentEnv: { RINGRIFT_HEALTH_CHECK_INTERVAL: "1" },
    hostOf: (name, folder) => {
      const host = new TrainingHost(folder, { name, gpus: 1 });
      if (name === "agent-2") rmSync(join(folder, "sys/class/nvme/nvme3"), { recursive: true });
      return host;
    },
  });
  onTestFinished(() => cluster.stop());
  const url = `${cluster.servers[0]?.url}/v1/nodes/agent-2`;
  const differences = async (): Promise<string[]> => {
    const { faults } = nodeDetailSchema.parse(await (await fetch(url)).json()).node;
    return faults.filter(({ kind }) => kind === "node_differs").map(({ summary }) => summary);
  };
  await expect.poll(differences).toEqual(["has 7 NVMe drives; 3 peers have 8 NVMe drives"]);
  const headers = { "content-type": "application/json" };
  expect((await fetch(`${url}/accept`, { method: "POST", headers, body: "{}" })).ok).toBe(true);
  await expect.poll(differences).toEqual([]);
});
