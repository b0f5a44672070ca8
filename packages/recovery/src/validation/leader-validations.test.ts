import { setImmediate as nextTurn } from "node:timers/promises";
import type { GpuStatus } from "@ringrift/protocol";
import { describe, expect, it, vi } from "vitest";
import { endpointOf } from "../fabric/simulated-fabric.test.kit.ts";
import type { UnguardedNode } from "../virtual/node.test.kit.ts";
import { LeaderValidations } from "./leader-validations.ts";
import { type Change, failScheduler, TestLinks } from "./links.test.kit.ts";
import { findEmptyNode, startValidation } from "./start-validation.ts";

type Tick = (...intervalsSeconds: number[]) => Promise<void>;

/** Returns the function that ticks after each interval. Like the server, it ignores scheduler failures. */
function supervise(links: TestLinks): Tick {
  const nodes = () => links.nodes.map((node) => node.health());
  const validations = new LeaderValidations({ ...links, nodes, nowSeconds: () => links.now });
  return async (...intervalsSeconds) => {
    for (const seconds of intervalsSeconds) {
      links.now += seconds;
      await validations.tick().catch((error) => expect(error).toMatchObject({ code: "SCHEDULER_FAILED" }));
      await nextTurn();
    }
  };
}

/** Nodes whose validations have just been renewed. */
async function validating(count: number = 1): Promise<[UnguardedNode, TestLinks, Tick]> {
  const links = new TestLinks(count);
  for (const { id } of links.nodes) {
    links.slurm.set(id, "validation");
    await startValidation(links, id, await findEmptyNode(links, id), "operator");
  }
  const tick = supervise(links);
  await tick(1);
  for (const { orders } of links.nodes) orders.length = 0;
  return [links.nodes[0], links, tick];
}

describe("the lease of a validation", () => {
  it.each<[string, Change]>([
    ["the node is drained and empty", () => undefined],
    ["the job count becomes unknown", (node) => Object.assign(node, { hasJob: null })],
    ["the connection is suspect", (node) => node.report({ link: "suspect" })],
    [
      "the node has no scheduler, and the scheduler of other nodes fails",
      (node, links) => {
        node.amendValidation({ scheduler: null });
        failScheduler(links, "drains");
      },
    ],
  ])("is renewed every 20 s if %s", async (_, change) => {
    const [node, links, tick] = await validating();
    change(node, links);
    await tick(19);
    expect(node.orders).toEqual([]);
    await tick(1);
    expect(node.orders).toEqual([{ type: "renew", id: node.health().maintenance?.validation?.id }]);
  });

  it.each<[string, Change]>([
    ["is undrained", ({ id }, { slurm }) => slurm.set(id, null)],
    ["is down instead of drained", ({ id }, { slurm }) => slurm.amend(id, { state: "down" })],
    ["gets a job", (node) => Object.assign(node, { hasJob: true })],
    ["leaves the scheduler", ({ id }, { slurm }) => slurm.remove(id)],
  ])("is revoked at once if the node %s", async (_, change) => {
    const [node, links, tick] = await validating(2);
    change(node, links);
    await tick(1);
    const abort = { type: "abort", id: node.health().maintenance?.validation?.id };
    expect(links.nodes.map(({ orders }) => orders)).toMatchObject([[abort], []]);
  });

  it.each<[string, Change]>([
    ["the scheduler fails", (_, links) => failScheduler(links, "drains")],
    ["the scheduler's list is stale", (_, { slurm }) => vi.spyOn(slurm, "drains").mockResolvedValue([])],
    ["the node is disconnected", (node) => node.report({ link: "down" })],
    ["the validation has finished", (node) => node.finishValidation("passed")],
  ])("is neither renewed nor revoked if %s", async (_, change) => {
    const [node, links, tick] = await validating();
    change(node, links);
    await tick(1, 29);
    expect(node.orders).toEqual([]);
  });

  it("is renewed at once by a new leader, with or without a scheduler", async () => {
    const [node, links] = await validating(2);
    node.amendValidation({ scheduler: null });
    await supervise(links)(1);
    expect(links.nodes.map((each) => each.count("renew"))).toEqual([1, 1]);
  });

  it("is revoked before others are renewed, with at most 40 orders per tick", async () => {
    const [, links, tick] = await validating(41);
    await tick(1);
    for (const { orders } of links.nodes) orders.length = 0;
    links.slurm.set("gpu-41", null);
    await tick(20);
    expect(links.nodes.flatMap(({ orders }) => orders)).toHaveLength(40);
    expect(links.nodes.at(-1)?.count("abort")).toBe(1);
  });
});

describe("the bandwidth comparison", () => {
  const measure = (node: UnguardedNode, busBytesPerSecond: number, setup: string = "8 H100"): void =>
    node.amendValidation({ comparing: { busBytesPerSecond, setup } });

  it.each<[string, number, number, Change]>([
    ["is comparable", 3, 220, () => undefined],
    ["failed", 2, 210, (peer) => peer.finishValidation("failed")],
    ["has another setup", 2, 210, (peer) => measure(peer, 900, "8 B200")],
    ["measured nothing", 2, 210, (peer) => measure(peer, 0)],
    ["is still testing", 2, 210, (peer) => peer.amendValidation({ comparing: undefined })],
  ])("if one peer %s, uses %d peers with a median of %d", async (_, nodes, medianBytesPerSecond, change) => {
    const [peer, links, tick] = await validating(4);
    for (const [index, each] of links.nodes.entries()) measure(each, [900, 200, 220][index] ?? 100);
    change(peer, links);
    await tick(1);
    expect(links.nodes.at(-1)?.orders).toMatchObject([
      { type: "compare", peers: { nodes, medianBytesPerSecond } },
    ]);
  });

  it.each<[string, number, Change]>([
    ["is still testing", 2, () => undefined],
    ["has measured", 0, (peer) => measure(peer, 200)],
    ["could not test", 0, (peer) => peer.finishValidation("could_not_test")],
    ["is disconnected", 0, (peer) => peer.report({ link: "down" })],
    ["has another GPU model", 0, (peer) => peer.report({ gpus: [{ name: "B200" } as GpuStatus] })],
  ])("proceeds without peers within 300 s if the only peer %s", async (_, renewals, change) => {
    const [peer, links, tick] = await validating(2);
    const node = links.nodes[1] as UnguardedNode;
    measure(node, 100);
    change(peer, links);
    await tick(1, 299, 1);
    expect([node.count("renew"), node.orders.at(-1)]).toMatchObject([
      renewals,
      { type: "compare", peers: null },
    ]);
  });
});

it.each<[string, Change, boolean]>([
  ["is drained and empty", () => undefined, true],
  ["is undrained", ({ id }, { slurm }) => slurm.set(id, null), false],
  ["has a job", (node) => Object.assign(node, { hasJob: true }), false],
  ["is disconnected", (node) => node.report({ link: "down" }), false],
])("a fabric test uses only reserved nodes: one that %s", async (_, change, isUsed) => {
  const [node, links, tick] = await validating(4);
  for (const [index, each] of links.nodes.entries())
    each.amendValidation({ fabric: { run: "r1", endpoint: endpointOf(index, 1) } });
  await tick(1);
  change(node, links);
  await tick(10);
  expect(links.nodes.filter((each) => each.count("fabric_step") > 0).length).toBeGreaterThan(1);
  expect(node.count("fabric_step") > 0).toBe(isUsed);
});

it("a fabric test waits 60 s for a node that has gone silent", async () => {
  const [node, links, tick] = await validating(3);
  for (const [index, each] of links.nodes.entries())
    each.amendValidation({ fabric: { run: "r1", endpoint: endpointOf(index, 1) } });
  const isFinished = (): boolean =>
    links.nodes.some(({ orders }) => orders.some((order) => "step" in order && order.step.role === "finish"));
  node.report({ link: "down", lastSeenSeconds: 59 });
  await tick(...Array(300).fill(5));
  expect([isFinished(), node.orders]).toEqual([false, []]);
  node.report({ lastSeenSeconds: 60 });
  await tick(5, 5);
  expect(isFinished()).toBe(true);
});
