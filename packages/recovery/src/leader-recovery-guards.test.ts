import { SchedulerError } from "@ringrift/protocol/internal";
import { expect, it, vi } from "vitest";
import { type Change, failCall, otherAlert, repairAt } from "./repair/stages.test.kit.ts";
import { VirtualCluster } from "./virtual/cluster.test.kit.ts";
import { lostGpu, UnguardedNode } from "./virtual/node.test.kit.ts";

const either: [string, number, Change][] = [
  ["nothing changes", 1, () => undefined],
  ["the leader loses its lease", 0, (_, cluster) => Object.assign(cluster, { hasLease: false })],
  ["an operator drains the node", 0, ({ id }, { slurm }) => slurm.set(id, "new fans")],
  ["the node leaves the scheduler", 0, ({ id }, { slurm }) => slurm.remove(id)],
  ["the scheduler fails", 0, (_, cluster) => failCall(cluster, "look", "SCHEDULER_FAILED")],
];

it.each<[string, number, Change]>([
  ...either,
  ["the node goes down", 0, (node) => Object.assign(node, { isUp: false })],
])("if %s during the last query, the node is drained %d times", async (_, count, change) => {
  const [node, cluster] = await repairAt("healthy");
  node.loseGpu();
  cluster.onCall = (call) => call === "look" && change(node, cluster);
  await cluster.run(30);
  expect(cluster.slurm.calls.filter(({ act }) => act === "drain")).toHaveLength(count);
});

it.each<[string, number, Change]>([
  ...either,
  ["Slurm replaces the reason", 1, ({ id }, { slurm }) => slurm.set(id, "Kill task failed")],
  ["an operator quotes Slurm's reason", 0, ({ id }, { slurm }) => slurm.set(id, "fans: Kill task failed")],
  ["the drain gets another alert", 0, ({ id }, { slurm }) => slurm.amend(id, { alert: otherAlert })],
  ["the node is marked down", 0, ({ id }, { slurm }) => slurm.amend(id, { state: "down" })],
  ["the fault returns", 0, (node) => node.loseGpu()],
  ["the node disconnects", 0, (node) => node.report({ link: "down" })],
  ["a validation starts", 0, (node) => node.amendValidation({ result: null })],
  ["a local validation starts", 0, (node) => node.record({ isTestingLocally: true })],
  ["another node starts a validation", 1, (_, { nodes }) => nodes[1]?.record({ isTestingLocally: true })],
])("if %s during the last query, the node is undrained %d times", async (_, count, change) => {
  const [node, cluster] = await repairAt("undrain waiting");
  cluster.onCall = (call) => call === "look" && change(node, cluster);
  await cluster.tick(60);
  expect(cluster.slurm.calls.filter(({ act }) => act === "undrain")).toHaveLength(count);
});

it.each<[string, Change]>([
  ["a fault", (node) => node.loseGpu()],
  ["a local validation", (node) => node.record({ isTestingLocally: true })],
])("%s restarts the 60 s for which a node must be healthy", async (_, change) => {
  const [node, cluster] = await repairAt("undrain waiting");
  const healthy = node.health();
  change(node, cluster);
  await cluster.tick(30);
  node.report(healthy);
  await cluster.tick(1);
  await cluster.tick(59);
  expect(cluster.slurm.isDrained(node.id)).toBe(true);
  await cluster.tick(1);
  expect(cluster.slurm.isDrained(node.id)).toBe(false);
});

it.each([
  ["passed", false],
  ["could_not_test", false],
  ["failed", true],
  [null, true],
] as const)(
  "without a repair, the validation outcome %s keeps a recovered node drained: %s",
  async (outcome, isDrained) => {
    const [node, cluster] = await repairAt("healthy");
    cluster.mode = "act";
    node.loseGpu();
    await cluster.run(10);
    node.recover();
    await cluster.validate();
    if (outcome !== null) node.finishValidation(outcome);
    await cluster.run(90);
    expect(cluster.slurm.isDrained(node.id)).toBe(isDrained);
  },
);

it("drains for a warning if the policy allows it", async () => {
  const [node, cluster] = await repairAt("healthy");
  node.report({ state: "degraded", faults: [{ ...lostGpu, severity: "warning" }] });
  await cluster.tick(1);
  expect(cluster.slurm.isDrained(node.id)).toBe(true);
});

it("still requires a validation after Slurm replaces the mark while agents are connecting", async () => {
  const [node, cluster] = await repairAt("wait running");
  cluster.slurm.set(node.id, "Kill task failed");
  cluster.isSettled = false;
  await cluster.run(10);
  cluster.isSettled = true;
  node.recover();
  await cluster.run(90);
  expect([cluster.repair()?.state, cluster.slurm.isDrained(node.id)]).toEqual(["running", true]);
});

it("sends no order for any node for 10 minutes after a permission error", async () => {
  const [node, cluster] = await repairAt("healthy");
  const error = new SchedulerError("Forbidden.", { code: "SCHEDULER_FAILED", isForbidden: true });
  const drain = vi.spyOn(cluster.slurm, "drain").mockRejectedValue(error);
  node.loseGpu();
  cluster.nodes[1]?.loseGpu();
  for (const seconds of [1, 599]) await cluster.tick(seconds);
  expect(drain).toHaveBeenCalledTimes(1);
  await cluster.tick(1);
  expect(drain).toHaveBeenCalledTimes(2);
});

it.each(["active", "retired"])("never uses the scheduler's node of another, %s agent", async (state) => {
  class Namesake extends UnguardedNode {
    constructor(id: string) {
      super(id === "gpu-1" ? "gpu-2.lab" : id);
    }
  }
  const cluster = new VirtualCluster(Namesake, 2);
  const [node] = cluster.nodes;
  if (state === "retired") cluster.retired.add("gpu-2");
  cluster.slurm.remove(node.id);
  node.loseGpu();
  await cluster.run(30);
  expect(cluster.slurm.isDrained("gpu-2")).toBe(false);
  cluster.slurm.set("gpu-2", "new fans");
  await cluster.validate(node.id);
  node.amendValidation({ scheduler: "slurm" });
  await cluster.run(10);
  expect(node.orders).toMatchObject([{ request: { scheduler: null } }, { type: "abort" }]);
  expect(cluster.memories.at(-1)?.drains.map((drain) => drain.node)).not.toContain(node.id);
});

it("does not repeat NODE_EMPTY after the job count was unknown", async () => {
  const [node, cluster] = await repairAt("reboot running");
  for (const hasJob of [null, false]) {
    node.hasJob = hasJob;
    await cluster.run(30);
  }
  expect(cluster.events.filter(({ name }) => name === "NODE_EMPTY")).toHaveLength(1);
});

it.each([
  ["its check has not run yet", { pendingChecks: ["gpu"], checks: [] }],
  ["its check no longer finds it", { faults: [{ ...lostGpu, backSeconds: 1 }] }],
])("does not drain for a fault from before a reboot while %s", async (_, report) => {
  const [node, cluster] = await repairAt("healthy");
  node.loseGpu();
  node.report(report);
  await cluster.run(30);
  expect(cluster.slurm.isDrained(node.id)).toBe(false);
  node.report({ pendingChecks: [], faults: [lostGpu] });
  await cluster.run(30);
  expect(cluster.slurm.isDrained(node.id)).toBe(true);
});
