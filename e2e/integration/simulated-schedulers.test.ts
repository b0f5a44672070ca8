import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { writeSlurm } from "@ringrift/local/slurm";
import { VirtualSlurm } from "@ringrift/recovery/test-kit";
import { SchedulerInventory } from "@ringrift/scheduler/internal";
import { afterAll, describe, expect, it, onTestFinished } from "vitest";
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

it("a batch job of the demo is requeued through the Slurm adapter", async () => {
  const directory = mkdtempSync(join(tmpdir(), "ringrift-slurm-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const slurm = writeSlurm(directory, new Map([["gpu-01", [{ id: 6, name: "other", gpus: 4 }]]]));
  const batch = slurm.submit("gpu-01", { id: 7, name: "train", gpus: 4 }, "ringrift:requeue=3");
  batch.start();
  const { inventory } = await connectForTest({ PATH: `${slurm.path}:${process.env.PATH}` }, []);
  const control = inventory.schedulers[0]?.jobControl;
  const job = await control?.read("7");
  if (!control || !job) throw new Error("the job is not listed");
  expect(job).toMatchObject({ state: "running", comment: "ringrift:requeue=3", nodes: ["gpu-01"] });
  expect(await control.conflict(job, null, 0)).toBeNull();
  await control.requeue(job);
  expect(await control.read("7")).toMatchObject({ state: "completing", restarts: 1 });
  batch.stop("PENDING");
  await control.postpone(job);
  await control.resume(job);
  expect(await control.read("7")).toMatchObject({ state: "pending" });
  expect(await control.read("6")).toMatchObject({ state: "running", restarts: 0, comment: "" });
  expect(await control.read("8")).toBeNull();
});
