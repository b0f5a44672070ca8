import { TrainingHost } from "@ringrift/local/training-host";
import type { AlertList, AlertRow } from "@ringrift/protocol";
import { expect, it, onTestFinished } from "vitest";
import { agreedLeader, compareEpochs } from "../harness/cluster/agreement.ts";
import { type Member, startCluster } from "../harness/cluster/cluster.ts";
import { startProgram, waitFor } from "../harness/cluster/program.ts";

function lostGpuAlert({ id, url }: Member): Promise<AlertRow> {
  return waitFor(`the alert on ${id}`, async () => {
    const { alerts } = (await (await fetch(`${url}/v1/alerts`)).json()) as AlertList;
    return alerts.find(({ kind, state }) => kind === "gpu_lost" && state === "firing") ?? null;
  });
}

it("a lost GPU becomes an alert, which survives the loss of the leader", async () => {
  let host: TrainingHost | undefined;
  const { servers, agents, stop } = await startCluster({
    servers: 3,
    agents: 1,
    hostOf: (name, directory) => {
      host = new TrainingHost(directory, { name });
      return host;
    },
  });
  onTestFinished(stop);
  await waitFor("a healthy node", async () => {
    const status = await servers[0]?.status();
    return status?.nodes.find(({ id, state }) => id === "agent-1" && state === "healthy") ?? null;
  });

  host?.begin("lost", [5]);
  const [alert] = await Promise.all(servers.map(lostGpuAlert));
  expect(alert).toMatchObject({
    node: "agent-1",
    severity: "critical",
    summary: expect.stringContaining("GPU 5"),
  });

  const before = await agreedLeader(servers, servers);
  await servers.find(({ id }) => id === before.id)?.program.kill("SIGKILL");
  const survivors = servers.filter(({ id }) => id !== before.id);
  const after = await agreedLeader([...survivors, ...agents], survivors);
  expect(compareEpochs(after.epoch, before.epoch)).toBeGreaterThan(0);
  for (const server of survivors) {
    const check = startProgram("cli", ["check", "--server", server.url], {});
    expect([await check.exited, check.output()]).toEqual([2, expect.stringContaining("GPU 5")]);
    expect(await lostGpuAlert(server)).toMatchObject({ id: alert?.id, since: alert?.since });
  }
});
