import { TrainingHost } from "@ringrift/local/training-host";
import type { AlertRow } from "@ringrift/protocol";
import type { AlertList, NodeDetail } from "@ringrift/protocol/internal";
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
  // A GPU that is lost before the first nvidia-smi result has no index.
  await waitFor("a healthy node with its GPUs", async () => {
    const { node } = (await (await fetch(`${servers[0]?.url}/v1/nodes/agent-1`)).json()) as NodeDetail;
    return node.state === "healthy" && node.gpus?.length === 8 ? node : null;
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
