import { rmSync } from "node:fs";
import { join } from "node:path";
import { TrainingHost } from "@ringrift/local/training-host";
import { expect, it, onTestFinished } from "vitest";
import { startCluster } from "../harness/cluster/cluster.ts";
import { nextInterval } from "../harness/cluster/usage-reads.ts";
import { unpackArchive } from "../harness/releases/release.ts";

it("records and replicates usage with the bundled Node.js, which has its own SQLite version", async () => {
  const directory = unpackArchive(process.arch);
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const { servers, stop } = await startCluster({
    servers: 2,
    agents: 1,
    node: join(directory, "ringrift/bin/node"),
    hostOf: (name, root) => new TrainingHost(root, { name, freeGpus: 2 }),
  });
  onTestFinished(stop);
  for (const server of servers)
    await expect.poll(() => nextInterval(server, "node")).toEqual({ "agent-1": { inUse: 6, free: 2 } });
});
