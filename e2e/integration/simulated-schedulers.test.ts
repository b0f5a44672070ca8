import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { writeSlurm } from "@ringrift/local/slurm";
import { VirtualSlurm } from "@ringrift/recovery/test-kit";
import { SchedulerInventory } from "@ringrift/scheduler/internal";
import { afterAll, describe } from "vitest";
import {
  connectForTest,
  contractNodes,
  schedulerContract,
} from "../harness/schedulers/scheduler-contract.ts";

let lastJobId = 0;

describe("the scheduler of the simulations", () => {
  const slurm = new VirtualSlurm(contractNodes, () => Date.now() / 1000);
  schedulerContract({
    connect: async (ids) => ({
      inventory: new SchedulerInventory({ adapters: () => [slurm], agentIds: () => ids }),
    }),
    startJob: async (node) => {
      slurm.jobs.set(node, [String(++lastJobId)]);
      return String(lastJobId);
    },
    endJobs: async () => slurm.jobs.clear(),
    setDrained: async (node, isDrained) => slurm.set(node, isDrained ? "maintenance" : null),
  });
});

describe("the Slurm commands of the demo", () => {
  const directory = mkdtempSync(join(tmpdir(), "ringrift-slurm-"));
  afterAll(() => rmSync(directory, { recursive: true }));
  const slurm = writeSlurm(directory, new Map(contractNodes.map((node) => [node, []])));
  schedulerContract({
    connect: (ids) => connectForTest({ PATH: `${slurm.path}:${process.env.PATH}` }, ids),
    startJob: async (node, gpus) => {
      slurm.setJobs(node, [{ id: ++lastJobId, name: "train", gpus }]);
      return String(lastJobId);
    },
    endJobs: async () => contractNodes.map((node) => slurm.setJobs(node, [])),
    setDrained: async (node, isDrained) =>
      isDrained ? slurm.drain(node, "maintenance") : slurm.resume(node),
  });
});
