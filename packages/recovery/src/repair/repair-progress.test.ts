import { noRecovery } from "@ringrift/protocol/internal";
import { describe, expect, it } from "vitest";
import { alert, type Change, otherAlert, type RepairCase, repairAt } from "./stages.test.kit.ts";

/** Applies the drain that is due, and continues until the reboot would be due. */
async function drainAndWait(repair: RepairCase): Promise<void> {
  await repair.decide();
  await repair.schedule();
  repair.saveEvidence();
  await repair.decide(0, 30);
}

describe("a faulty node", () => {
  it.each<[string, string | null, string, Change]>([
    ["every precondition holds", "reboot", "reboot waiting", () => undefined],
    ["the policy is act", null, "healthy", (_, repair) => Object.assign(repair, { policy: "act" })],
    ["the policy is advise", null, "healthy", (_, repair) => Object.assign(repair, { policy: "advise" })],
    ["an operator has drained it", null, "healthy", ({ id }, { slurm }) => slurm.set(id, "new fans")],
    ["a job is running", null, "wait running", (node) => Object.assign(node, { hasJob: true })],
    ["its job count is unknown", null, "wait running", (node) => Object.assign(node, { hasJob: null })],
    ["it hosts a server", null, "reboot failed", (_, repair) => Object.assign(repair, { hostsServer: true })],
    ["it reports no boot ID", null, "reboot failed", (node) => node.report({ bootId: undefined })],
  ])("if %s, gets the order %s and reaches '%s'", async (_, due, stage, change) => {
    const [node, repair] = await repairAt("healthy");
    node.loseGpu();
    change(node, repair);
    await drainAndWait(repair);
    expect([repair.due, repair.stage]).toEqual([due, stage]);
    expect(repair.slurm.isDrained(node.id)).toBe(repair.policy !== "advise");
  });

  it.each([
    [1, "reboot"],
    [2, null],
  ])("with %d earlier drains gets the order %s", async (earlier, due) => {
    const [node, repair] = await repairAt("healthy");
    const past = (id: string, length: number) => {
      const drainedAt = Array.from({ length }, (_, day) => repair.now - (day + 1) * 86_400);
      return { node: id, drainedAt, backAt: null, byPerson: false };
    };
    repair.memory = { ...repair.memory, past: [past("gpu-2", 5), past(node.id, earlier)] };
    node.loseGpu();
    await drainAndWait(repair);
    expect(repair.due).toBe(due);
  });

  it("is not considered rebooted when it reports its first boot ID", async () => {
    const [node, repair] = await repairAt("healthy");
    node.report({ bootId: undefined });
    node.loseGpu();
    await repair.decide();
    node.report({ bootId: "first" });
    await repair.schedule();
    await drainAndWait(repair);
    expect([repair.due, repair.stage]).toEqual([null, "reboot failed"]);
  });

  it("is not repaired if repairs are enabled after its drain", async () => {
    const [node, repair] = await repairAt("healthy");
    repair.policy = "act";
    node.loseGpu();
    await drainAndWait(repair);
    repair.policy = "repair";
    await repair.decide(0, 90);
    expect([repair.repair, repair.due]).toEqual([undefined, null]);
  });
});

describe("a reboot that is waiting", () => {
  const offline =
    (count: number): Change =>
    (_, { peers }) => {
      for (const peer of peers.slice(0, count)) peer.report({ link: "down", state: "offline" });
    };
  const approved =
    (reboot: { alert: string; error?: string }): Change =>
    (node) =>
      node.record({ reboot });

  it.each<[string, string | null, string, Change]>([
    ["repairs were disabled", null, "reboot failed", (_, repair) => Object.assign(repair, { policy: "act" })],
    ["a validation is running", null, "reboot waiting", (_, repair) => repair.startValidation()],
    [
      "a local validation is running",
      null,
      "reboot waiting",
      (node) => node.record({ isTestingLocally: true }),
    ],
    ["2 nodes are unavailable", "reboot", "reboot waiting", offline(1)],
    ["3 nodes are unavailable", null, "reboot waiting", offline(2)],
    [
      "the drain lost its repair mark",
      null,
      "reboot skipped",
      ({ id }, { slurm }) => slurm.amend(id, { repairBoot: undefined }),
    ],
    ["the node has rebooted", "validate", "validate waiting", (node) => node.boot()],
    [
      "the node was retired",
      null,
      "reboot skipped",
      (_, repair) => Object.assign(repair, { overrides: { nodes: [], drains: [] } }),
    ],
    ["another leader has the approval", null, "reboot running", approved({ alert })],
    ["the reboot command failed", null, "reboot failed", approved({ alert, error: "x" })],
    ["an older alert had a reboot", "reboot", "reboot waiting", approved({ alert: otherAlert })],
    [
      "a new leader lost the repair",
      "reboot",
      "reboot waiting",
      (_, repair) => repair.changeLeader(noRecovery),
    ],
    [
      "a new leader also lost the alert",
      null,
      "reboot failed",
      (_, repair) => Object.assign(repair, { alerts: [] }).changeLeader(noRecovery),
    ],
  ])("if %s, leads to the order %s and '%s'", async (_, due, stage, change) => {
    const [node, repair] = await repairAt("reboot waiting");
    await change(node, repair);
    await repair.decide(0, 600);
    expect([repair.due, repair.stage]).toEqual([due, stage]);
  });

  it("fails if the drain's alert is unknown", async () => {
    const [node, repair] = await repairAt("reboot waiting");
    repair.slurm.amend(node.id, { alert: otherAlert });
    await drainAndWait(repair);
    expect([repair.due, repair.stage]).toEqual([null, "reboot failed"]);
  });

  const earlierReboots: Change = (_, repair) => {
    const repairs = repair.peers.map(
      ({ id }) =>
        ({ node: id, alert: id, kind: null, state: "completed", steps: [], rebootAt: repair.now }) as const,
    );
    repair.limits = { ...repair.limits, drainsPerHour: 2 };
    repair.memory = { ...repair.memory, repairs: [...repairs, ...(repair.memory.repairs ?? [])] };
  };

  it.each<[number, string, Change]>([
    [30, "the last job", () => undefined],
    [600, "a leader change", (_, repair) => repair.changeLeader()],
    [3600, "the reboots that reached the hourly limit", earlierReboots],
  ])("is due %d s after %s", async (seconds, _, change) => {
    const [node, repair] = await repairAt("reboot waiting");
    change(node, repair);
    await repair.decide(seconds - 1);
    expect(repair.due).toBeNull();
    await repair.decide(1);
    expect(repair.due).toBe("reboot");
  });
});

describe("a repair", () => {
  it("records each step once, and completes", async () => {
    const [, repair] = await repairAt("undrain done");
    await repair.decide(30);
    const steps = repair.events.flatMap(({ name, data }) =>
      name === "REPAIR_STEP" ? `${data.step} ${data.state}` : [],
    );
    expect(steps.join(", ")).toBe(
      "drain done, wait running, wait done, evidence done, reboot running, reboot done, validate running, validate done, undrain done",
    );
    expect(repair.repair?.state).toBe("completed");
  });

  it("does not repeat its reboot after a leader change", async () => {
    const [, repair] = await repairAt("reboot running");
    repair.changeLeader();
    await repair.decide(0, 600);
    expect([repair.due, repair.stage]).toEqual([null, "reboot running"]);
  });

  it("keeps its passed validation if a new leader lost the repair", async () => {
    const [, repair] = await repairAt("undrain waiting");
    repair.changeLeader(noRecovery);
    await repair.decide();
    expect([repair.due, repair.stage]).toEqual([null, "undrain waiting"]);
    await repair.decide(0, 60);
    await repair.schedule();
    expect(repair.repair?.state).toBe("completed");
  });

  it("reuses neither the reboot nor the passed validation if the same alert returns", async () => {
    const [node, repair] = await repairAt("undrain done");
    node.loseGpu();
    await drainAndWait(repair);
    node.recover();
    await repair.decide(0, 120);
    expect([repair.due, repair.stage, repair.slurm.isDrained(node.id)]).toEqual([
      null,
      "reboot failed",
      true,
    ]);
  });

  it.each([
    ["another leader's approval", { alert }, "done"],
    ["no approval", undefined, "skipped"],
  ])("uses up its reboot only if it was approved: a boot with %s", async (_, reboot, state) => {
    const [node, repair] = await repairAt("reboot waiting");
    node.record({ reboot });
    node.boot();
    await repair.decide(1);
    expect(repair.repair?.steps[3]).toMatchObject({ step: "reboot", state });
    expect(repair.repair?.rebootAt).toBe(reboot && repair.now);
  });

  it("does not resume after a failure, even if the cause disappears", async () => {
    const [, repair] = await repairAt("reboot waiting");
    repair.hostsServer = true;
    await repair.decide();
    repair.hostsServer = false;
    await repair.decide(90);
    expect([repair.due, repair.repair?.state]).toEqual([null, "failed"]);
  });

  it.each([
    ["wait running", null],
    ["wait running", "new fans"],
    ["validate running", null],
    ["undrain waiting", "new fans"],
  ] as const)("is canceled at '%s' if an operator sets the drain to %s", async (stage, reason) => {
    const [node, repair] = await repairAt(stage);
    repair.slurm.set(node.id, reason);
    await repair.decide(0, 90);
    expect([repair.repair?.state, repair.due]).toEqual(["canceled", null]);
  });
});
