import { TrainingHost } from "@ringrift/local/training-host";
import { expect, it, onTestFinished } from "vitest";
import { type Member, startCluster } from "../harness/cluster/cluster.ts";
import { startProgram } from "../harness/cluster/program.ts";

it("faults and tables keep the GPU numbers through successive losses", async () => {
  let host: TrainingHost | undefined;
  const cluster = await startCluster({
    servers: 1,
    agents: 1,
    agentEnv: { RINGRIFT_HEALTH_CHECK_INTERVAL: "1" },
    hostOf: (name, directory) => {
      host = new TrainingHost(directory, { name });
      return host;
    },
  });
  onTestFinished(() => cluster.stop());
  const screen = expect.poll(
    async () => {
      const cli = startProgram(
        "cli",
        ["node", "agent-1", "--server", (cluster.servers[0] as Member).url],
        {},
      );
      await cli.exited;
      return cli.output();
    },
    { interval: 500, timeout: 90_000 },
  );
  await screen.toMatch(/^7 +● healthy/m);
  host?.begin("lost", [2]);
  await screen.toMatch(/^2 +■ unhealthy .* GPU 2 .*no longer lists it/m);
  host?.begin("lost", [5]);
  host?.begin("hot", [7]);
  await screen.toMatch(/^5 +■ unhealthy .* GPU 5 .*no longer lists it/m);
  await screen.toMatch(/^xid .*GPU 5 /m);
  await screen.toMatch(/^7 .* GPU 7 /m);
});
