import { SchedulerError } from "@ringrift/protocol/internal";
import { lostGpu } from "@ringrift/recovery/test-kit";
import { expect, it, vi } from "vitest";
import {
  type Change,
  otherAlert,
  repairAt,
  taskSeconds,
  UnguardedCluster,
} from "../harness/recovery/unguarded-cluster.ts";

const either: [string, number, Change][] = [
  ["nothing changes", 1, () => undefined],
  ["the leader loses its lease", 0, (_, cluster) => Object.assign(cluster, { hasLease: false })],
  [
    "the state file becomes unreadable",
    0,
    (_, { leader }) => Object.assign(leader.disk, { readProblem: "EIO" }),
  ],
  ["an operator drains the node", 0, ({ id }, { slurm }) => slurm.set(id, "new fans")],
  ["the node leaves the scheduler", 0, ({ id }, { slurm }) => slurm.remove(id)],
  ["the scheduler fails", 0, (_, cluster) => cluster.failCall("look", "SCHEDULER_FAILED")],
];

it.each<[string, number, Change]>([
  ...either,
  ["the node goes down", 0, (node) => Object.assign(node, { isUp: false })],
])("if %s during the last query, the node is drained %d times", async (_, count, change) => {
  const [node, cluster] = await repairAt("healthy");
  node.loseGpu();
  cluster.onCall = (call) => call === "look" && change(node, cluster);
  await cluster.tick(10, 10, 10);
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
  await cluster.tick(taskSeconds);
  await cluster.tick(60 - taskSeconds);
  expect(cluster.slurm.isDrained(node.id)).toBe(true);
  await cluster.tick(taskSeconds);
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
    cluster.setPolicy("act");
    node.loseGpu();
    await cluster.tick(10);
    node.recover();
    await cluster.validate();
    if (outcome !== null) node.finishValidation(outcome);
    await cluster.tick(10, 20, 60);
    expect(cluster.slurm.isDrained(node.id)).toBe(isDrained);
  },
);

it("drains for a warning if the policy allows it", async () => {
  const [node, cluster] = await repairAt("healthy");
  node.report({ state: "degraded", faults: [{ ...lostGpu, severity: "warning" }] });
  await cluster.tick(taskSeconds);
  expect(cluster.slurm.isDrained(node.id)).toBe(true);
});

it("still requires a validation after Slurm replaces the mark while agents are connecting", async () => {
  const [node, cluster] = await repairAt("wait running");
  cluster.slurm.set(node.id, "Kill task failed");
  await cluster.startLeader(true);
  await cluster.tick(10);
  expect(cluster.leader.overview.isSettled()).toBe(false);
  await cluster.tick(60);
  node.recover();
  await cluster.tick(10, 20, 60);
  expect([cluster.repair()?.state, cluster.slurm.isDrained(node.id)]).toEqual(["running", true]);
});

it("sends no order for any node for 10 minutes after a permission error", async () => {
  const [node, cluster] = await repairAt("healthy");
  const error = new SchedulerError("Forbidden.", { code: "SCHEDULER_FAILED", isForbidden: true });
  const drain = vi.spyOn(cluster.slurm, "drain").mockRejectedValue(error);
  node.loseGpu();
  cluster.nodes[1]?.loseGpu();
  await cluster.tick(taskSeconds, 600 - taskSeconds);
  expect(drain).toHaveBeenCalledTimes(1);
  await cluster.tick(taskSeconds);
  expect(drain).toHaveBeenCalledTimes(2);
});

it.each(["active", "retired"])("never uses the scheduler's node of another, %s agent", async (state) => {
  const cluster = new UnguardedCluster(["gpu-2.lab", "gpu-2"]);
  const [node] = cluster.nodes;
  await cluster.startLeader();
  if (state === "retired") cluster.leader.overview.orchestrator.retire("gpu-2", "new fans");
  cluster.slurm.remove(node.id);
  node.loseGpu();
  await cluster.tick(10, 10, 10);
  expect(cluster.slurm.isDrained("gpu-2")).toBe(false);
  cluster.slurm.set("gpu-2", "new fans");
  await cluster.validate(node.id);
  node.amendValidation({ scheduler: "slurm" });
  await cluster.tick(10);
  expect(node.orders).toMatchObject([{ request: { scheduler: null } }, { type: "abort" }]);
  expect(cluster.leader.overview.recovery().drains.map((drain) => drain.node)).not.toContain(node.id);
});

it("does not repeat NODE_EMPTY after the job count was unknown", async () => {
  const [node, cluster] = await repairAt("reboot running");
  for (const hasJob of [null, false]) {
    node.hasJob = hasJob;
    await cluster.tick(10, 10, 10);
  }
  expect(cluster.leader.overview.events.newest.filter(({ name }) => name === "NODE_EMPTY")).toHaveLength(1);
});

it.each([
  ["its check has not run yet", { pendingChecks: ["gpu"] }],
  ["its check no longer finds it", { faults: [{ ...lostGpu, backSeconds: 1 }] }],
])("does not drain for a fault from before a reboot while %s", async (_, report) => {
  const [node, cluster] = await repairAt("healthy");
  node.loseGpu();
  node.report(report);
  await cluster.tick(10, 10, 10);
  expect(cluster.slurm.isDrained(node.id)).toBe(false);
  node.report({ pendingChecks: [], faults: [lostGpu] });
  await cluster.tick(10, 10, 10);
  expect(cluster.slurm.isDrained(node.id)).toBe(true);
});
