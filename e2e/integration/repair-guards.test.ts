import { RingRiftError } from "@ringrift/protocol";
import { noRecovery } from "@ringrift/protocol/internal";
import { describe, expect, it, vi } from "vitest";
import {
  type Change,
  otherAlert,
  repairAt,
  taskSeconds,
  type UnguardedCluster,
} from "../harness/recovery/unguarded-cluster.ts";

const alertOf = (cluster: UnguardedCluster): string => cluster.repair()?.alert ?? "";

it.each([
  ["scheduler", []],
  ["node", ["reboot"]],
] as const)(
  "saves evidence, obtains the approval, and reboots once through the %s",
  async (rebootBy, lastOrders) => {
    const [node, cluster] = await repairAt("reboot waiting");
    node.rebootBy = rebootBy;
    await cluster.tick(30, 30, 60);
    const alert = alertOf(cluster);
    expect(node.orders).toEqual([
      { type: "save_evidence", alert },
      { type: "approve_reboot", alert, bootId: node.health().bootId, scheduler: "slurm" },
      ...lastOrders.map((type) => ({ type, alert })),
    ]);
    expect(cluster.nodes.map(({ reboots }) => reboots)).toEqual([1, 0, 0]);
  },
);

describe.each<[string, number, Change]>([
  ["nothing changes", 1, () => undefined],
  ["Slurm replaces the reason", 1, ({ id }, { slurm }) => slurm.set(id, "Kill task failed")],
  ["the leader loses its lease", 0, (_, cluster) => Object.assign(cluster, { hasLease: false })],
  [
    "the state file becomes unreadable",
    0,
    (_, { leader }) => Object.assign(leader.disk, { readProblem: "EIO" }),
  ],
  ["the node is undrained", 0, ({ id }, { slurm }) => slurm.set(id, null)],
  ["an operator takes over the drain", 0, ({ id }, { slurm }) => slurm.set(id, "new fans")],
  ["the drain belongs to another alert", 0, ({ id }, { slurm }) => slurm.amend(id, { alert: otherAlert })],
  ["the drain loses its repair mark", 0, ({ id }, { slurm }) => slurm.amend(id, { repairBoot: undefined })],
  ["a job starts", 0, (node) => Object.assign(node, { hasJob: true })],
  ["the job count becomes unknown", 0, (node) => Object.assign(node, { hasJob: null })],
  ["the node goes down in the scheduler", 0, (node) => Object.assign(node, { isUp: false })],
  ["the node leaves the scheduler", 0, ({ id }, { slurm }) => slurm.remove(id)],
  ["the scheduler fails", 0, (_, cluster) => cluster.failCall("look", "SCHEDULER_FAILED")],
])("if %s, the leader acts %d times", (_, count, change) => {
  it("when it is about to request the approval", async () => {
    const [node, cluster] = await repairAt("reboot waiting");
    cluster.onCall = (call) => call === "look" && change(node, cluster);
    await cluster.tick(30);
    expect([node.count("approve_reboot"), node.reboots]).toEqual([count, count]);
  });

  it.each(["scheduler", "node"] as const)("when it is about to reboot through the %s", async (rebootBy) => {
    const [node, cluster] = await repairAt("reboot waiting");
    node.rebootBy = rebootBy;
    cluster.onCall = (call) => call === "approve_reboot" && change(node, cluster);
    await cluster.tick(30);
    expect([node.count("approve_reboot"), node.reboots]).toEqual([1, count]);
  });

  it("when it is about to validate", async () => {
    const [node, cluster] = await repairAt("reboot running");
    node.boot();
    cluster.onCall = (call) => call === "look" && change(node, cluster);
    await cluster.tick(taskSeconds);
    expect(node.count("validate")).toBe(count);
  });
});

it.each<[string, Change]>([
  ["has no lease", (_, cluster) => Object.assign(cluster, { hasLease: false })],
  ["cannot read its state file", (_, { leader }) => Object.assign(leader.disk, { readProblem: "EIO" })],
  ["is waiting for agents after its start", (_, cluster) => cluster.startLeader(true)],
])("pauses a repair while the leader %s", async (_, change) => {
  const [node, cluster] = await repairAt("wait running");
  node.hasJob = false;
  await cluster.tick(10);
  await change(node, cluster);
  // A refused order would count toward the step's timeout, and appear in its detail.
  await cluster.tick(10, 20, 20);
  expect([cluster.stage(), cluster.repair()?.steps.at(-1)?.detail, node.orders]).toEqual([
    "evidence waiting",
    "",
    [],
  ]);
  cluster.hasLease = true;
  cluster.leader.disk.readProblem = null;
  await cluster.tick(10, 20, 30);
  expect(node.reboots).toBe(1);
});

it("fails a repair, and does not cancel it, if a new leader has no scheduler access", async () => {
  const [, cluster] = await repairAt("wait running");
  const { repairs } = cluster.leader.overview.recovery();
  cluster.view &&= { ...cluster.view, recovery: { ...noRecovery, repairs } };
  cluster.failCall("list", "SCHEDULER_FAILED");
  await cluster.startLeader();
  await cluster.tick(taskSeconds);
  expect(cluster.repair()?.state).toBe("failed");
});

it.each([
  ["approve_reboot", "NODE_BUSY", 4, "reboot waiting"],
  ["approve_reboot", "NO_ANSWER", 4, "reboot waiting"],
  ["approve_reboot", "AGENT_TOO_OLD", 1, "reboot failed"],
  ["approve_reboot", "REBOOT_UNAVAILABLE", 1, "reboot failed"],
  ["reboot", "SCHEDULER_FAILED", 1, "reboot failed"],
  ["reboot", "NO_ANSWER", 1, "reboot running"],
])("if %s fails with %s, makes %d attempts in 30 s and reaches '%s'", async (call, code, count, stage) => {
  const [node, cluster] = await repairAt("reboot waiting");
  const attempts = cluster.failCall(call, code);
  await cluster.tick(30, 5, 5, 5, 5, 5, 5);
  expect([attempts(), cluster.stage(), node.reboots]).toEqual([count, stage, 0]);
});

it("does not reboot if the agent's response contains no approval", async () => {
  const [node, cluster] = await repairAt("reboot waiting");
  node.rebootBy = undefined;
  await cluster.tick(10, 20, 30);
  expect([node.reboots, cluster.stage()]).toEqual([0, "reboot failed"]);
});

it("retries for 20 minutes an approval that the agent reports but cannot save", async () => {
  const [node, cluster] = await repairAt("reboot waiting");
  vi.spyOn(node, "receive").mockImplementation(async () => {
    node.report({ maintenance: { ...node.health().maintenance, reboot: { alert: alertOf(cluster) } } });
    throw new RingRiftError("The disk is full.", { code: "APPROVAL_NOT_SAVED" });
  });
  await cluster.tick(30, 535, 535);
  expect(cluster.stage()).toBe("reboot waiting");
  await cluster.tick(200);
  expect([cluster.stage(), node.reboots]).toEqual(["reboot failed", 0]);
});

it("sends no further order while one is pending", async () => {
  const [node, cluster] = await repairAt("reboot waiting");
  const receive = vi.spyOn(node, "receive").mockReturnValue(new Promise(() => undefined));
  await cluster.tick(10, 20, 30);
  expect(receive).toHaveBeenCalledOnce();
});

it("saves evidence even if the node is down in the scheduler", async () => {
  const [node, cluster] = await repairAt("wait running");
  Object.assign(node, { hasJob: false, isUp: false });
  await cluster.tick(10, 20, 30);
  expect(node.orders).toEqual([{ type: "save_evidence", alert: alertOf(cluster) }]);
});

it("warns the agent if its name in the scheduler was inferred", async () => {
  const [node, cluster] = await repairAt("reboot waiting");
  const found = await cluster.slurm.look(node.id);
  vi.spyOn(cluster.slurm, "look").mockResolvedValue(found && { ...found, name: "GPU-1" });
  await cluster.tick(30);
  expect(node.orders.at(-1)).toMatchObject({ type: "approve_reboot", isNameInferred: true });
});

it("returns the approval and retries if the scheduler times out just after it", async () => {
  const [node, cluster] = await repairAt("reboot waiting");
  cluster.onCall = (call) => call === "approve_reboot" && cluster.failCall("look", "SCHEDULER_FAILED");
  await cluster.tick(30);
  expect([node.count("cancel_reboot"), node.reboots]).toEqual([1, 0]);
  cluster.onCall = () => undefined;
  await cluster.tick(10, 20, 30);
  expect(node.reboots).toBe(1);
});

it.each<[string, number, Change]>([
  ["nothing changes", 2, () => undefined],
  ["repairs were disabled", 1, (_, cluster) => cluster.setPolicy("act")],
  [
    "too many nodes are unavailable",
    1,
    (_, { nodes }) => nodes.slice(1).map((other) => other.report({ link: "down", state: "offline" })),
  ],
])("after a reboot that the node has postponed, and if %s, requests %i in all", async (_, count, change) => {
  const [node, cluster] = await repairAt("reboot running");
  node.record({ reboot: { alert: alertOf(cluster), error: "GPU usage is unknown.", mayRetry: true } });
  change(node, cluster);
  await cluster.tick(taskSeconds);
  expect(node.count("approve_reboot")).toBe(count);
});

it.each([
  [false, 2],
  [true, 1],
])("validates a busy node again, unless it has restarted: %s", async (hasRestarted, count) => {
  const [node, cluster] = await repairAt("validate running");
  node.amendValidation({
    result: { outcome: "could_not_test", summary: "Busy.", tests: [], gpus: [], mayRetry: true },
  });
  if (hasRestarted) node.boot();
  await cluster.tick(10, 20, 60);
  expect(node.count("validate")).toBe(count);
});

it("collects a pending inspection before it turns to another node", async () => {
  const [node, cluster] = await repairAt("reboot waiting", { drainedShare: 1 });
  const [, other = node] = cluster.nodes;
  cluster.failCall("approve_reboot", "NODE_BUSY");
  other.loseGpu();
  await cluster.tick(10, 10, 10, 10, 30);
  expect(cluster.stage(other.id)).toBe("reboot waiting");
  cluster.onCall = () => undefined;
  const pending = new RingRiftError("Unknown.", { code: "INSPECTION_PENDING" });
  const spies = [node, other].map((each) => vi.spyOn(each, "receive").mockRejectedValue(pending));
  await cluster.tick(10, 10, 10, 10);
  expect(spies.map(({ mock }) => mock.calls.length).sort()).toEqual([0, 4]);
});
