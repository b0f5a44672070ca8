import { expect, it } from "vitest";
import { repairAt } from "../repair/stages.test.kit.ts";
import { type Change, failScheduler, TestLinks } from "./links.test.kit.ts";
import { findEmptyNode, startValidation } from "./start-validation.ts";

async function validate(links: TestLinks, node: string = "gpu-1"): Promise<void> {
  await startValidation(links, node, await findEmptyNode(links, node), "operator");
}

it.each<[string, string, Change]>([
  ["is in service", "NODE_NOT_DRAINED", ({ id }, { slurm }) => slurm.set(id, null)],
  ["is down but not drained", "NODE_NOT_DRAINED", ({ id }, { slurm }) => slurm.amend(id, { state: "down" })],
  ["has a job", "NODE_NOT_EMPTY", (node) => Object.assign(node, { hasJob: true })],
  ["has an unknown job count", "NODE_NOT_EMPTY", (node) => Object.assign(node, { hasJob: null })],
  ["cannot be queried", "SCHEDULER_FAILED", (_, links) => failScheduler(links, "look")],
])("refuses a node that %s with %s, although it was last listed as empty", async (_, code, change) => {
  const links = new TestLinks();
  const [node] = links.nodes;
  links.slurm.set(node.id, "validation");
  const lists = await Promise.all(links.inventory.schedulers.map((from) => links.inventory.drains(from, {})));
  links.memory = { ...links.memory, drains: lists.flat() };
  change(node, links);
  await expect(validate(links)).rejects.toMatchObject({ code });
  expect(node.orders).toEqual([]);
});

it("names the scheduler to the agent only if it has confirmed the drain", async () => {
  const links = new TestLinks();
  const [node] = links.nodes;
  links.slurm.set(node.id, "validation");
  await validate(links);
  links.slurm.remove(node.id);
  await validate(links);
  expect(node.orders).toMatchObject([{ request: { scheduler: "slurm" } }, { request: { scheduler: null } }]);
});

it("does not attribute a validation to the repair of another node", async () => {
  const [, { memory }] = await repairAt("wait running");
  const links = Object.assign(new TestLinks(2), { memory });
  links.slurm.set("gpu-2", "Kill task failed");
  await validate(links, "gpu-2");
  expect(links.nodes[1]?.orders).toMatchObject([{ request: { alert: null } }]);
});
