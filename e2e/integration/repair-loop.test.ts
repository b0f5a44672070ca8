import { now, sleep } from "@ringrift/health-server/test-kit";
import { type RecoveryLimits, SchedulerError } from "@ringrift/recovery";
import { describe, expect, onTestFinished, test } from "vitest";
import type { VirtualRepairNode } from "../harness/recovery/virtual-repair-node.ts";
import { VirtualRepairs } from "../harness/recovery/virtual-repairs.ts";

const hour = 3600;

function createCluster(count?: number, limits?: Partial<RecoveryLimits>): VirtualRepairs {
  const cluster = new VirtualRepairs(count, limits);
  onTestFinished(() => cluster.stop());
  return cluster;
}

function faulty(
  host: Partial<VirtualRepairNode> = {},
  cluster: VirtualRepairs = createCluster(),
): [VirtualRepairs, VirtualRepairNode] {
  return [cluster, Object.assign(cluster.nodes[0], { faultSince: now() }, host)];
}

const timeline = (cluster: VirtualRepairs): string =>
  cluster
    .repair()
    ?.steps.map(({ step, state }) => `${step} ${state}`)
    .join(", ") ?? "";
const lastDetail = (cluster: VirtualRepairs): string => cluster.repair()?.steps.at(-1)?.detail ?? "";
const resultOf = (node: VirtualRepairNode): unknown => node.report().maintenance?.validation?.result;

describe("an automatic repair", () => {
  test.each([false, true])(
    "waits for the job, reboots once and returns the node (own command: %s)",
    async (hasRebootCommand) => {
      const [cluster, node] = faulty({ hasJob: true, hasRebootCommand });
      await cluster.run(2 * hour);
      expect(timeline(cluster)).toBe("drain done, wait running");
      node.hasJob = false;
      await cluster.run(40, () => timeline(cluster).includes("reboot"));
      expect([node.reboots, lastDetail(cluster)]).toEqual([
        0,
        expect.stringContaining("record the last jobs"),
      ]);
      await cluster.run(hour);
      expect(timeline(cluster)).toBe(
        "drain done, wait done, evidence done, reboot done, validate done, undrain done",
      );
      expect(node).toMatchObject({ reboots: 1, tests: 1, violations: [] });
      expect(cluster.slurm.isDrained(node.id)).toBe(false);
    },
  );

  test.each<[string, Partial<VirtualRepairNode>, number, RegExp]>([
    ["a failed test", { outcome: "failed" }, 1, /^Failed/],
    ["a test that cannot run", { outcome: "could_not_test" }, 1, /^Could not test/],
    ["a fault that survives the reboot", { isFixedByReboot: false }, 1, /Xid 79/],
    ["a node that does not boot", { bootSeconds: 1e6 }, 1, /did not come back/],
    ["a server's host", { hostsServer: true }, 0, /health-server/],
    ["a process outside the scheduler", { hasStrayProcess: true }, 0, /using GPU 0/],
    ["such a process on a slow node", { hasStrayProcess: true, inspectionSeconds: 60 }, 0, /using GPU 0/],
    ["a server that is never ruled out", { hostsServer: null }, 0, /^Timed out.*unknown/],
    [
      "a last check that never succeeds",
      { hasRebootCommand: true, unknownBeforeReboot: 1e6 },
      0,
      /^Timed out.*unknown/,
    ],
    ["tests that can never start", { unknownBeforeTests: 1e6 }, 1, /^Timed out.*unknown/],
    ["an approval that cannot be saved", { isDiskFull: true }, 0, /disk is full/],
  ])("stops once and leaves the node drained for %s", async (_, host, reboots, detail) => {
    const [cluster, node] = faulty(host);
    await cluster.run(2 * hour);
    expect(lastDetail(cluster)).toMatch(detail);
    expect(
      cluster.leader.overview.events.newest.filter(
        ({ name, data }) => name === "REPAIR_STEP" && data.state === "failed",
      ),
    ).toHaveLength(1);
    expect(node.reboots).toBe(reboots);
    expect(cluster.slurm.isDrained(node.id)).toBe(true);
  });

  test.each<Partial<VirtualRepairNode>>([
    { inspectionSeconds: 170 },
    { inspectionSeconds: 8, hasRebootCommand: true, unknownBeforeReboot: 3 },
    { unknownBeforeTests: 3 },
  ])("retries on a slow node, and reboots it once: %j", async (host) => {
    const [cluster, node] = faulty(host);
    for (let round = 0; round < 1000 && !lastDetail(cluster).includes("unknown"); round += 1)
      await cluster.run(2);
    expect(lastDetail(cluster)).toMatch(/unknown\. Retrying\.$/);
    await cluster.run(hour, () => cluster.repair()?.state !== "running");
    expect(cluster.repair()?.state).toBe("completed");
    expect(node).toMatchObject({ reboots: 1, tests: 1, violations: [] });
  });

  test("returns the node after a failure when a manual validation passes", async () => {
    const [cluster, node] = faulty({ outcome: "failed" });
    await cluster.run(hour);
    node.outcome = "passed";
    await cluster.validate();
    await cluster.run(600);
    expect(cluster.repair()?.state).toBe("completed");
    expect(node).toMatchObject({ reboots: 1, violations: [] });
  });

  test.each([null, "new fans"])(
    "does not reboot if the drain becomes %s during the approval",
    async (reason) => {
      const [cluster, node] = faulty({ hasRebootCommand: true });
      cluster.onCall = (call) => call === "approve_reboot" && cluster.slurm.set(node.id, reason);
      await cluster.run(hour);
      expect([node.reboots, cluster.repair()?.state]).toEqual([0, "canceled"]);
    },
  );

  test("ignores a delayed reboot order", async () => {
    const [cluster, node] = faulty({ hasRebootCommand: true });
    cluster.onCall = (call) => call === "reboot" && sleep(60);
    await cluster.run(hour);
    expect([node.reboots, lastDetail(cluster)]).toEqual([0, expect.stringContaining("expired")]);
  });

  test("is approved for only one of two leaders, and not again after an agent restart", async () => {
    const cluster = createCluster();
    const [node] = cluster.nodes;
    const ask = (): Promise<unknown> =>
      node.receive({ type: "approve_reboot", alert: "a", bootId: "boot-1", scheduler: "slurm" });
    expect((await Promise.allSettled([ask(), ask()])).map(({ status }) => status)).toEqual([
      "fulfilled",
      "rejected",
    ]);
    node.killAgent();
    await cluster.run(10);
    await expect(ask()).rejects.toMatchObject({ code: "REBOOT_REPEATED" });
  });

  test("never touches a node that someone else drained", async () => {
    const [cluster, node] = faulty();
    cluster.slurm.set(node.id, "new fans");
    await cluster.run(hour);
    expect([node.reboots, cluster.repair()]).toEqual([0, undefined]);
  });

  test.each([
    ["act", "repair"],
    ["repair", "act"],
  ] as const)("does not reboot if the rule changes from %s to %s after the drain", async (before, after) => {
    const [cluster, node] = faulty({ hasJob: true });
    cluster.setPolicy(before);
    await cluster.run(60);
    cluster.setPolicy(after);
    node.hasJob = false;
    await cluster.run(hour);
    expect([node.reboots, cluster.slurm.isDrained(node.id)]).toEqual([0, true]);
  });

  test("skips the reboot if someone else has rebooted the node", async () => {
    const [cluster, node] = faulty({ hasJob: true });
    await cluster.run(60);
    node.powerCycle();
    node.hasJob = false;
    await cluster.run(hour);
    expect(timeline(cluster)).toMatch(/reboot skipped, validate done, undrain done$/);
  });

  test("reuses neither the reboot nor the pass when the same alert fires again", async () => {
    const [cluster, node] = faulty({ isDiskless: true });
    // Only a flapping alert keeps its ID while the fault is absent.
    cluster.setPolicy("advise");
    for (const isFaulty of [true, false, true]) {
      node.faultSince = isFaulty ? now() : null;
      await cluster.run(70);
    }
    cluster.setPolicy("repair");
    await cluster.run(hour, () => cluster.repair()?.state === "completed");
    const alert = cluster.repair()?.alert;
    node.faultSince = now();
    await cluster.run(60);
    expect(await cluster.slurm.drains()).toMatchObject([{ alert }]);
    node.faultSince = null;
    await cluster.run(hour);
    expect([node.reboots, cluster.repair()?.state]).toEqual([1, "failed"]);
  });

  test("does not test again after the node crashed under load", async () => {
    const [cluster, node] = faulty({ isDiskless: true });
    await cluster.run(hour, () => node.isTesting);
    node.powerCycle();
    await cluster.run(hour);
    expect([node.tests, cluster.repair()?.state]).toEqual([1, "failed"]);
  });

  test("delays the reboot after a leader change", async () => {
    const [cluster, node] = faulty({ hasJob: true }, createCluster(1, { newLeaderSeconds: 600 }));
    await cluster.run(700);
    cluster.killLeader();
    node.hasJob = false;
    await cluster.run(590);
    expect([node.reboots, lastDetail(cluster)]).toEqual([0, expect.stringContaining("leader change")]);
    await cluster.run(30);
    expect(node.reboots).toBe(1);
  });

  test("limits reboots when nodes become empty together", async () => {
    const cluster = createCluster(3, { drainsPerHour: 2, drainedShare: 1, illNodes: 3 });
    for (const node of cluster.nodes) {
      Object.assign(node, { hasJob: true, faultSince: now() });
      await cluster.run(hour);
    }
    for (const node of cluster.nodes) node.hasJob = false;
    await cluster.run(hour - 60);
    expect(cluster.nodes.map(({ reboots }) => reboots)).toEqual([1, 1, 0]);
    await cluster.run(hour);
    expect(cluster.repair("gpu-3")?.state).toBe("completed");
  });
});

describe("a validation", () => {
  test("requires a node that is drained, empty and idle", async () => {
    const [cluster, node] = faulty({ faultSince: null, hasJob: true, hasStrayProcess: true });
    await expect(cluster.validate()).rejects.toMatchObject({ code: "NODE_NOT_DRAINED" });
    cluster.slurm.set(node.id, "test");
    await expect(cluster.validate()).rejects.toMatchObject({ code: "NODE_NOT_EMPTY" });
    node.hasJob = false;
    await expect(cluster.validate()).rejects.toMatchObject({ code: "NODE_BUSY" });
    node.hasStrayProcess = false;
    const request = { id: "1", by: "", alert: null, scheduler: null };
    await expect(node.receive({ type: "validate", request })).rejects.toMatchObject({ code: "NO_SCHEDULER" });
    await Promise.all([cluster.validate(), cluster.validate()]);
    expect(node.tests).toBe(1);
  });

  const outage = (): never => {
    throw new SchedulerError("Slurm is not responding.", { code: "SCHEDULER_FAILED" });
  };
  test.each<[string, number, (cluster: VirtualRepairs) => unknown]>([
    ["undrained", 5, ({ slurm }) => slurm.set("gpu-1", null)],
    ["placed a job", 5, ({ nodes }) => Object.assign(nodes[0], { hasJob: true })],
    ["unreachable", 120, (cluster) => Object.assign(cluster, { onCall: outage })],
    ["agent restarted", 5, ({ nodes }) => nodes[0].killAgent()],
  ])(
    "survives a leader change, and is aborted with the reason '%s' within %d s",
    async (reason, seconds, disturb) => {
      const [cluster, node] = faulty({ faultSince: null, testSeconds: hour });
      cluster.slurm.set(node.id, "test");
      await cluster.validate();
      cluster.killLeader(1000);
      await cluster.run(600);
      expect(node.isTesting).toBe(true);
      disturb(cluster);
      await cluster.run(seconds);
      expect(resultOf(node)).toMatchObject({
        outcome: "could_not_test",
        summary: expect.stringContaining(reason),
      });
    },
  );

  test.each([
    ["failed", true],
    ["passed", false],
  ] as const)("holds an automatic drain while it runs, and when it has %s: %s", async (outcome, isHeld) => {
    const [cluster, node] = faulty({ outcome });
    cluster.setPolicy("act");
    await cluster.run(60);
    node.faultSince = null;
    await cluster.validate();
    await cluster.run(hour);
    expect([cluster.slurm.isDrained(node.id), node.violations]).toEqual([isHeld, []]);
  });

  test("fails a slow node even if it finishes before its peers", async () => {
    const cluster = createCluster(4);
    Object.assign(cluster.nodes[0], { gigabytesPerSecond: 120, testSeconds: 20 });
    for (const { id } of cluster.nodes) {
      cluster.slurm.set(id, "test");
      await cluster.validate(id);
    }
    await cluster.run(600);
    expect(cluster.nodes.map(resultOf)).toMatchObject([
      { outcome: "failed", summary: expect.stringContaining("120 GB/s, 52% of the median of 3 peers") },
      ...Array(3).fill({
        outcome: "passed",
        bandwidth: { peers: { nodes: 3, medianBytesPerSecond: 230e9 } },
      }),
    ]);
  });
});
