import type { GpuStatus } from "@ringrift/protocol";
import { describe, expect, it, vi } from "vitest";
import { endpointOf } from "../fabric/simulated-fabric.test.kit.ts";
import { type Change, type Cluster, failCall } from "../repair/stages.test.kit.ts";
import { VirtualCluster } from "../virtual/cluster.test.kit.ts";
import { UnguardedNode } from "../virtual/node.test.kit.ts";

/** Nodes whose validations have just been renewed. */
async function validating(count: number = 1): Promise<[UnguardedNode, Cluster]> {
  const cluster = new VirtualCluster(UnguardedNode, count);
  await cluster.tick(1);
  for (const { id } of cluster.nodes) {
    cluster.slurm.set(id, "validation");
    await cluster.validate(id);
  }
  await cluster.tick(1);
  for (const { orders } of cluster.nodes) orders.length = 0;
  return [cluster.nodes[0], cluster];
}

describe("the lease of a validation", () => {
  it.each<[string, Change]>([
    ["the node is drained and empty", () => undefined],
    ["the job count becomes unknown", (node) => Object.assign(node, { hasJob: null })],
    ["the connection is suspect", (node) => node.report({ link: "suspect" })],
    [
      "the node has no scheduler, and the scheduler of other nodes fails",
      (node, cluster) => {
        node.amendValidation({ scheduler: null });
        failCall(cluster, "list", "SCHEDULER_FAILED");
      },
    ],
  ])("is renewed every 20 s if %s", async (_, change) => {
    const [node, cluster] = await validating();
    change(node, cluster);
    await cluster.tick(19);
    expect(node.orders).toEqual([]);
    await cluster.tick(1);
    expect(node.orders).toEqual([{ type: "renew", id: node.health().maintenance?.validation?.id }]);
  });

  it.each<[string, Change]>([
    ["is undrained", ({ id }, { slurm }) => slurm.set(id, null)],
    ["is down instead of drained", ({ id }, { slurm }) => slurm.amend(id, { state: "down" })],
    ["gets a job", (node) => Object.assign(node, { hasJob: true })],
    ["leaves the scheduler", ({ id }, { slurm }) => slurm.remove(id)],
  ])("is revoked at once if the node %s", async (_, change) => {
    const [node, cluster] = await validating(2);
    change(node, cluster);
    await cluster.tick(1);
    const abort = { type: "abort", id: node.health().maintenance?.validation?.id };
    expect(cluster.nodes.map(({ orders }) => orders)).toMatchObject([[abort], []]);
  });

  it.each<[string, Change]>([
    ["the scheduler fails", (_, cluster) => failCall(cluster, "list", "SCHEDULER_FAILED")],
    ["the scheduler's list is stale", (_, { slurm }) => vi.spyOn(slurm, "drains").mockResolvedValue([])],
    ["the node is disconnected", (node) => node.report({ link: "down" })],
    ["the validation has finished", (node) => node.finishValidation("passed")],
  ])("is neither renewed nor revoked if %s", async (_, change) => {
    const [node, cluster] = await validating();
    change(node, cluster);
    await cluster.run(30);
    expect(node.orders).toEqual([]);
  });

  it("is renewed at once by a new leader, with or without a scheduler", async () => {
    const [node, cluster] = await validating(2);
    node.amendValidation({ scheduler: null });
    cluster.killLeader();
    await cluster.tick(1);
    expect(cluster.nodes.map((each) => each.count("renew"))).toEqual([1, 1]);
  });

  it("is revoked before others are renewed, with at most 40 orders per tick", async () => {
    const [, cluster] = await validating(41);
    await cluster.tick(1);
    for (const { orders } of cluster.nodes) orders.length = 0;
    cluster.slurm.set("gpu-41", null);
    await cluster.tick(20);
    expect(cluster.nodes.flatMap(({ orders }) => orders)).toHaveLength(40);
    expect(cluster.nodes.at(-1)?.count("abort")).toBe(1);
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
    const [peer, cluster] = await validating(4);
    for (const [index, each] of cluster.nodes.entries()) measure(each, [900, 200, 220][index] ?? 100);
    change(peer, cluster);
    await cluster.tick(1);
    expect(cluster.nodes.at(-1)?.orders).toMatchObject([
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
    const [peer, cluster] = await validating(2);
    const node = cluster.nodes[1] as UnguardedNode;
    measure(node, 100);
    change(peer, cluster);
    for (const seconds of [1, 299, 1]) await cluster.tick(seconds);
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
  const [node, cluster] = await validating(4);
  for (const [index, each] of cluster.nodes.entries())
    each.amendValidation({ fabric: { run: "r1", endpoint: endpointOf(index, 1) } });
  await cluster.tick(1);
  change(node, cluster);
  await cluster.tick(10);
  expect(cluster.nodes.filter((each) => each.count("fabric_step") > 0).length).toBeGreaterThan(1);
  expect(node.count("fabric_step") > 0).toBe(isUsed);
});

it("a fabric test waits 60 s for a node that has gone silent", async () => {
  const [node, cluster] = await validating(3);
  for (const [index, each] of cluster.nodes.entries())
    each.amendValidation({ fabric: { run: "r1", endpoint: endpointOf(index, 1) } });
  const isFinished = (): boolean =>
    cluster.nodes.some(({ orders }) =>
      orders.some((order) => "step" in order && order.step.role === "finish"),
    );
  node.report({ link: "down", lastSeenSeconds: 59 });
  await cluster.run(1500);
  expect([isFinished(), node.orders]).toEqual([false, []]);
  node.report({ lastSeenSeconds: 60 });
  await cluster.run(10);
  expect(isFinished()).toBe(true);
});
