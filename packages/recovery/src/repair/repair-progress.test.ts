import { noRecovery } from "@ringrift/protocol/internal";
import { describe, expect, it } from "vitest";
import { recoveryLimits } from "../core/recovery-limits.ts";
import { alert, type Change, failCall, otherAlert, repairAt, stageOf } from "./stages.test.kit.ts";

describe("a faulty node", () => {
  it.each<[string, number, string, Change]>([
    ["every precondition holds", 1, "reboot running", () => undefined],
    ["the policy is act", 0, "healthy", (_, cluster) => Object.assign(cluster, { mode: "act" })],
    ["the policy is advise", 0, "healthy", (_, cluster) => Object.assign(cluster, { mode: "advise" })],
    ["an operator has drained it", 0, "healthy", ({ id }, { slurm }) => slurm.set(id, "new fans")],
    ["a job is running", 0, "wait running", (node) => Object.assign(node, { hasJob: true })],
    ["its job count is unknown", 0, "wait running", (node) => Object.assign(node, { hasJob: null })],
    ["it hosts a server", 0, "reboot failed", ({ id }, { serverHosts }) => serverHosts.add(id)],
    ["it reports no boot ID", 0, "reboot failed", (node) => node.report({ bootId: undefined })],
  ])("if %s, is rebooted %d times and reaches '%s'", async (_, reboots, stage, change) => {
    const [node, cluster] = await repairAt("healthy");
    node.loseGpu();
    change(node, cluster);
    await cluster.run(90);
    expect([node.reboots, stageOf(cluster)]).toEqual([reboots, stage]);
    expect(cluster.slurm.isDrained(node.id)).toBe(cluster.mode !== "advise");
  });

  it.each([
    [1, 1],
    [2, 0],
  ])("with %d earlier drains is rebooted %d times", async (earlier, reboots) => {
    const [node, cluster] = await repairAt("healthy");
    const past = (id: string, length: number) => {
      const drainedAt = Array.from({ length }, (_, day) => cluster.now - (day + 1) * 86_400);
      return { node: id, drainedAt, backAt: null, byPerson: false };
    };
    cluster.memories.push({
      isKnown: true,
      drains: [],
      undrained: [],
      past: [past("gpu-2", 5), past(node.id, earlier)],
    });
    node.loseGpu();
    await cluster.run(90);
    expect(node.reboots).toBe(reboots);
  });

  it("is not considered rebooted when it reports its first boot ID", async () => {
    const [node, cluster] = await repairAt("healthy");
    node.report({ bootId: undefined });
    node.loseGpu();
    await cluster.tick(1);
    node.report({ bootId: "first" });
    await cluster.run(60);
    expect([node.reboots, stageOf(cluster)]).toEqual([0, "reboot failed"]);
  });

  it("is not rebooted if repairs are enabled after its drain", async () => {
    const [node, cluster] = await repairAt("healthy");
    cluster.mode = "act";
    node.loseGpu();
    await cluster.run(10);
    cluster.mode = "repair";
    await cluster.run(90);
    expect([cluster.repair(), node.orders]).toEqual([undefined, []]);
  });
});

describe("a reboot that is due", () => {
  const offline =
    (count: number): Change =>
    (_, { nodes }) => {
      for (const other of nodes.slice(1, 1 + count)) other.report({ link: "down", state: "offline" });
    };

  it.each<[string, number, string, Change]>([
    ["repairs were disabled", 0, "reboot failed", (_, cluster) => Object.assign(cluster, { mode: "act" })],
    ["a validation is running", 0, "reboot waiting", (_, cluster) => cluster.validate()],
    ["a local validation is running", 0, "reboot waiting", (node) => node.record({ isTestingLocally: true })],
    ["2 nodes are unavailable", 1, "reboot running", offline(1)],
    ["3 nodes are unavailable", 0, "reboot waiting", offline(2)],
    [
      "the drain's alert is unknown",
      0,
      "reboot failed",
      ({ id }, { slurm }) => slurm.amend(id, { alert: otherAlert }),
    ],
    [
      "the drain lost its repair mark",
      0,
      "reboot skipped",
      ({ id }, { slurm }) => slurm.amend(id, { repairBoot: undefined }),
    ],
    ["the node has rebooted", 0, "validate running", (node) => node.boot()],
    ["the node was retired", 0, "reboot skipped", ({ id }, { retired }) => retired.add(id)],
    ["another leader has the approval", 0, "reboot running", (node) => node.record({ reboot: { alert } })],
    [
      "the reboot command failed",
      0,
      "reboot failed",
      (node) => node.record({ reboot: { alert, error: "x" } }),
    ],
    [
      "an older alert had a reboot",
      1,
      "reboot running",
      (node) => node.record({ reboot: { alert: otherAlert } }),
    ],
    ["a new leader lost the repair", 1, "reboot running", (_, cluster) => cluster.killLeader(1000)],
    [
      "a new leader also lost the alert",
      0,
      "reboot failed",
      (_, cluster) => Object.assign(cluster, { hasAlerts: false }).killLeader(1000),
    ],
  ])("if %s, happens %d times and reaches '%s'", async (_, reboots, stage, change) => {
    const [node, cluster] = await repairAt("reboot waiting");
    await change(node, cluster);
    await cluster.run(60);
    expect([node.reboots, stageOf(cluster)]).toEqual([reboots, stage]);
  });

  it.each<[number, string, Change]>([
    [30, "the last job", () => undefined],
    [600, "a leader change", (_, cluster) => cluster.killLeader()],
  ])("waits for %d s after %s", async (seconds, _, change) => {
    const [node, cluster] = await repairAt("reboot waiting", recoveryLimits);
    change(node, cluster);
    const waited = seconds === 30 ? cluster.now - (cluster.repair()?.steps[1]?.at ?? 0) : 0;
    await cluster.tick(seconds - waited - 1);
    expect(node.reboots).toBe(0);
    await cluster.tick(1);
    expect(node.reboots).toBe(1);
  });

  it("respects the hourly limit when nodes become empty together", async () => {
    const [, cluster] = await repairAt("healthy", { drainsPerHour: 2, drainedShare: 1, illNodes: 3 });
    const reboots = (): number[] => cluster.nodes.map((node) => node.reboots);
    for (const node of cluster.nodes) {
      Object.assign(node, { hasJob: true }).loseGpu();
      await cluster.tick(3600);
      node.recover();
    }
    for (const node of cluster.nodes) node.hasJob = false;
    await cluster.run(120);
    await cluster.tick((cluster.repair()?.rebootAt ?? 0) + 3599 - cluster.now);
    expect(reboots()).toEqual([1, 1, 0]);
    await cluster.tick(1);
    expect(reboots()).toEqual([1, 1, 1]);
  });
});

describe("a repair", () => {
  it("records each step once, and completes", async () => {
    const [, cluster] = await repairAt("undrain done");
    await cluster.run(30);
    const steps = cluster.events.flatMap(({ name, data }) =>
      name === "REPAIR_STEP" ? `${data.step} ${data.state}` : [],
    );
    expect(steps.join(", ")).toBe(
      "drain done, wait running, wait done, evidence done, reboot running, reboot done, validate running, validate done, undrain done",
    );
    expect(cluster.repair()?.state).toBe("completed");
  });

  it("does not repeat its reboot after a leader change", async () => {
    const [node, cluster] = await repairAt("reboot running");
    cluster.killLeader();
    await cluster.run(90);
    expect([node.reboots, stageOf(cluster)]).toEqual([1, "reboot running"]);
  });

  it("keeps its passed validation if a new leader lost the repair", async () => {
    const [node, cluster] = await repairAt("undrain waiting");
    cluster.killLeader(1000);
    await cluster.run(90);
    expect([node.reboots, node.count("validate"), cluster.repair()?.state]).toEqual([1, 1, "completed"]);
  });

  it("reuses neither the reboot nor the passed validation if the same alert returns", async () => {
    const [node, cluster] = await repairAt("undrain done");
    node.loseGpu();
    await cluster.run(30);
    node.recover();
    await cluster.run(120);
    expect([node.reboots, stageOf(cluster), cluster.slurm.isDrained(node.id)]).toEqual([
      1,
      "reboot failed",
      true,
    ]);
  });

  it.each([
    ["another leader's approval", { alert }, "done"],
    ["no approval", undefined, "skipped"],
  ])("uses up its reboot only if it was approved: a boot with %s", async (_, reboot, state) => {
    const [node, cluster] = await repairAt("reboot waiting");
    node.record({ reboot });
    node.boot();
    await cluster.tick(1);
    expect(cluster.repair()?.steps[3]).toMatchObject({ step: "reboot", state });
    expect(cluster.repair()?.rebootAt).toBe(reboot && cluster.now);
  });

  it("fails, and is not canceled, if the leader has no scheduler access", async () => {
    const [, cluster] = await repairAt("wait running");
    cluster.memories.push({ ...noRecovery, repairs: cluster.memories.at(-1)?.repairs });
    failCall(cluster, "list", "SCHEDULER_FAILED");
    cluster.killLeader();
    await cluster.tick(1);
    expect(cluster.repair()?.state).toBe("failed");
  });

  it("does not resume after a failure, even if the cause disappears", async () => {
    const [node, cluster] = await repairAt("reboot waiting");
    cluster.serverHosts.add(node.id);
    await cluster.run(5);
    cluster.serverHosts.clear();
    await cluster.run(90);
    expect([node.reboots, cluster.repair()?.state]).toEqual([0, "failed"]);
  });

  it.each([
    ["wait running", null],
    ["wait running", "new fans"],
    ["validate running", null],
    ["undrain waiting", "new fans"],
  ] as const)("is canceled at '%s' if an operator sets the drain to %s", async (stage, reason) => {
    const [node, cluster] = await repairAt(stage);
    cluster.slurm.set(node.id, reason);
    await cluster.run(90);
    expect([cluster.repair()?.state, cluster.slurm.isDrained(node.id)]).toEqual([
      "canceled",
      reason !== null,
    ]);
  });
});
