import { rmSync } from "node:fs";
import { join } from "node:path";
import { TrainingHost } from "@ringrift/local/training-host";
import { expect, it, onTestFinished } from "vitest";
import { startCluster } from "../harness/cluster/cluster.ts";
import { startProgram } from "../harness/cluster/program.ts";

it("a kernel log without access is the same note everywhere, and a warning for a managed agent", async () => {
  let hostEnv: Record<string, string> = {};
  const cluster = await startCluster({
    servers: 1,
    agents: 1,
    hostOf: (name, root) => {
      const host = new TrainingHost(root, { name, gpus: 2 });
      hostEnv = host.environment();
      rmSync(join(root, "dev/kmsg"));
      // Without root, drives would be part of the note.
      rmSync(join(root, "sys/class/block"), { recursive: true, force: true });
      return host;
    },
  });
  onTestFinished(() => cluster.stop());
  const [[server], [agent]] = [cluster.servers, cluster.agents];
  if (server === undefined || agent === undefined) throw new Error("The cluster is incomplete.");
  const node = async () => (await server.status()).nodes.find(({ id }) => id === agent.id);
  const restart = async (managed: string): Promise<void> => {
    await agent.program.kill("SIGTERM");
    // An explicitly configured log would always be a warning.
    agent.start({ RINGRIFT_KMSG: undefined, RINGRIFT_MANAGED: managed });
  };

  await restart("false");
  await expect
    .poll(node)
    .toMatchObject({ state: "healthy", faults: [], score: 100, notMonitored: ["kernel log"] });
  const { RINGRIFT_KMSG: _, ...env } = hostEnv;
  for (const args of [["status"], ["node", agent.id], ["scan"]]) {
    const cli = startProgram("cli", args, {
      ...env,
      RINGRIFT_SERVERS: `${server.url.replace("http", "ws")}/mesh`,
    });
    await cli.exited;
    expect(cli.output().match(/Not monitored.*/g), cli.output()).toEqual(["Not monitored: kernel log"]);
  }
  expect(await (await fetch(`${server.url}/v1/live/nodes/${agent.id}`)).json()).toMatchObject({
    setupNote: { title: "Not monitored: kernel log" },
    checks: expect.not.arrayContaining([expect.objectContaining({ name: "Kernel log" })]),
  });

  await restart("true");
  // A check without a result degrades the node before its fault is confirmed.
  await expect.poll(node).toMatchObject({ state: "degraded", faults: [{ kind: "check_gave_no_result" }] });
  expect(await node()).not.toHaveProperty("notMonitored");
});
