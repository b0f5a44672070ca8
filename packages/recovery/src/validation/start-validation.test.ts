import { expect, it } from "vitest";
import { type Change, failCall, repairAt } from "../repair/stages.test.kit.ts";

it.each<[string, string, Change]>([
  ["is in service", "NODE_NOT_DRAINED", ({ id }, { slurm }) => slurm.set(id, null)],
  ["is down but not drained", "NODE_NOT_DRAINED", ({ id }, { slurm }) => slurm.amend(id, { state: "down" })],
  ["has a job", "NODE_NOT_EMPTY", (node) => Object.assign(node, { hasJob: true })],
  ["has an unknown job count", "NODE_NOT_EMPTY", (node) => Object.assign(node, { hasJob: null })],
  ["cannot be queried", "SCHEDULER_FAILED", (_, cluster) => failCall(cluster, "look", "SCHEDULER_FAILED")],
])("refuses a node that %s with %s, although it was last listed as empty", async (_, code, change) => {
  const [node, cluster] = await repairAt("healthy");
  cluster.slurm.set(node.id, "validation");
  await cluster.run(10);
  change(node, cluster);
  await expect(cluster.validate()).rejects.toMatchObject({ code });
  expect(node.orders).toEqual([]);
});

it("names the scheduler to the agent only if it has confirmed the drain", async () => {
  const [node, cluster] = await repairAt("healthy");
  cluster.slurm.set(node.id, "validation");
  await cluster.validate();
  cluster.slurm.remove(node.id);
  await cluster.validate();
  expect(node.orders).toMatchObject([{ request: { scheduler: "slurm" } }, { request: { scheduler: null } }]);
});

it("does not attribute a validation to the repair of another node", async () => {
  const [, cluster] = await repairAt("wait running");
  cluster.slurm.set("gpu-2", "Kill task failed");
  await cluster.validate("gpu-2");
  expect(cluster.nodes[1]?.orders).toMatchObject([{ request: { alert: null } }]);
});
