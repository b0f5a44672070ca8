import { RingRiftError } from "@ringrift/protocol";
import { describe, expect, it, vi } from "vitest";
import { alert, type Change, failCall, otherAlert, repairAt, stageOf } from "./stages.test.kit.ts";

it.each([
  ["scheduler", []],
  ["node", [{ type: "reboot", alert }]],
] as const)(
  "saves evidence, obtains the approval, and reboots once through the %s",
  async (rebootBy, order) => {
    const [node, cluster] = await repairAt("reboot waiting");
    node.rebootBy = rebootBy;
    await cluster.run(120);
    expect(node.orders).toEqual([
      { type: "save_evidence", alert },
      { type: "approve_reboot", alert, bootId: node.health().bootId, scheduler: "slurm" },
      ...order,
    ]);
    expect(cluster.nodes.map(({ reboots }) => reboots)).toEqual([1, 0, 0]);
  },
);

describe.each<[string, number, Change]>([
  ["nothing changes", 1, () => undefined],
  ["Slurm replaces the reason", 1, ({ id }, { slurm }) => slurm.set(id, "Kill task failed")],
  ["the leader loses its lease", 0, (_, cluster) => Object.assign(cluster, { hasLease: false })],
  ["the node is undrained", 0, ({ id }, { slurm }) => slurm.set(id, null)],
  ["an operator takes over the drain", 0, ({ id }, { slurm }) => slurm.set(id, "new fans")],
  ["the drain belongs to another alert", 0, ({ id }, { slurm }) => slurm.amend(id, { alert: otherAlert })],
  ["the drain loses its repair mark", 0, ({ id }, { slurm }) => slurm.amend(id, { repairBoot: undefined })],
  ["a job starts", 0, (node) => Object.assign(node, { hasJob: true })],
  ["the job count becomes unknown", 0, (node) => Object.assign(node, { hasJob: null })],
  ["the node goes down in the scheduler", 0, (node) => Object.assign(node, { isUp: false })],
  ["the node leaves the scheduler", 0, ({ id }, { slurm }) => slurm.remove(id)],
  ["the scheduler fails", 0, (_, cluster) => failCall(cluster, "look", "SCHEDULER_FAILED")],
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
    await cluster.tick(1);
    expect(node.count("validate")).toBe(count);
  });
});

it.each(["hasLease", "isSettled"] as const)("pauses a repair while %s is false", async (flag) => {
  const [node, cluster] = await repairAt("wait running");
  node.hasJob = false;
  await cluster.run(60, () => cluster.memories.at(-1)?.drains[0]?.jobs === 0);
  cluster[flag] = false;
  await cluster.run(60);
  expect([stageOf(cluster), node.orders]).toEqual(["evidence waiting", []]);
  cluster[flag] = true;
  await cluster.run(60);
  expect(node.reboots).toBe(1);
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
  const attempts = failCall(cluster, call, code);
  await cluster.tick(30);
  await cluster.run(30);
  expect([attempts(), stageOf(cluster), node.reboots]).toEqual([count, stage, 0]);
});

it("does not reboot if the agent's response contains no approval", async () => {
  const [node, cluster] = await repairAt("reboot waiting");
  node.rebootBy = undefined;
  await cluster.run(60);
  expect([node.reboots, stageOf(cluster)]).toEqual([0, "reboot failed"]);
});

it("retries for 20 minutes an approval that the agent reports but cannot save", async () => {
  const [node, cluster] = await repairAt("reboot waiting");
  vi.spyOn(node, "receive").mockImplementation(async () => {
    node.report({ maintenance: { ...node.health().maintenance, reboot: { alert } } });
    throw new RingRiftError("The disk is full.", { code: "APPROVAL_NOT_SAVED" });
  });
  await cluster.run(1100);
  expect(stageOf(cluster)).toBe("reboot waiting");
  await cluster.run(200);
  expect([stageOf(cluster), node.reboots]).toEqual(["reboot failed", 0]);
});

it("sends no further order while one is pending", async () => {
  const [node, cluster] = await repairAt("reboot waiting");
  const receive = vi.spyOn(node, "receive").mockReturnValue(new Promise(() => undefined));
  await cluster.run(60);
  expect(receive).toHaveBeenCalledOnce();
});

it("saves evidence even if the node is down in the scheduler", async () => {
  const [node, cluster] = await repairAt("wait running");
  Object.assign(node, { hasJob: false, isUp: false });
  await cluster.run(60);
  expect(node.orders).toEqual([{ type: "save_evidence", alert }]);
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
  cluster.onCall = (call) => call === "approve_reboot" && failCall(cluster, "look", "SCHEDULER_FAILED");
  await cluster.tick(30);
  expect([node.count("cancel_reboot"), node.reboots]).toEqual([1, 0]);
  cluster.onCall = () => undefined;
  await cluster.run(60);
  expect(node.reboots).toBe(1);
});

it.each<[string, number, Change]>([
  ["nothing changes", 2, () => undefined],
  ["repairs were disabled", 1, (_, cluster) => Object.assign(cluster, { mode: "act" })],
  [
    "too many nodes are unavailable",
    1,
    (_, { nodes }) => nodes.slice(1).map((other) => other.report({ link: "down", state: "offline" })),
  ],
])("after a reboot that the node has postponed, and if %s, requests %i in all", async (_, count, change) => {
  const [node, cluster] = await repairAt("reboot running");
  node.record({ reboot: { alert, error: "GPU usage is unknown.", mayRetry: true } });
  change(node, cluster);
  await cluster.tick(2);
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
  await cluster.run(90);
  expect(node.count("validate")).toBe(count);
});

it("collects a pending inspection before it turns to another node", async () => {
  const [node, cluster] = await repairAt("reboot waiting", { drainedShare: 1 });
  const [, other = node] = cluster.nodes;
  failCall(cluster, "approve_reboot", "NODE_BUSY");
  other.loseGpu();
  await cluster.run(200);
  expect(stageOf(cluster, other.id)).toBe("reboot waiting");
  cluster.onCall = () => undefined;
  const pending = new RingRiftError("Unknown.", { code: "INSPECTION_PENDING" });
  const spies = [node, other].map((each) => vi.spyOn(each, "receive").mockRejectedValue(pending));
  for (let round = 0; round < 4; round += 1) await cluster.tick(10);
  expect(spies.map(({ mock }) => mock.calls.length).sort()).toEqual([0, 4]);
});
