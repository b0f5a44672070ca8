import { lostGpu, member, start } from "@ringrift/cluster-state/test-kit";
import type { GpuStatus, JobProgress, NodeHealth, NodeJob, OpenFault } from "@ringrift/protocol";
import { type LiveNeed, liveHomeSchema, liveNodePageSchema } from "@ringrift/protocol/internal";
import { describe, expect, it } from "vitest";
import { createHost, type Host, type HostPlan } from "../host.test.kit.ts";
import { deliveriesOf, impactOf } from "./alert-impact.ts";
import { liveHost } from "./live-host.ts";

const gpu = (index: number, more: Partial<GpuStatus> = {}): GpuStatus => ({
  ...{ index, uuid: `GPU-${index}`, busId: `0${index}`, name: "NVIDIA H100", state: "healthy", reason: "" },
  ...{
    utilizationRatio: 0,
    memoryUsedBytes: 0,
    memoryTotalBytes: 80,
    temperatureCelsius: 30,
    powerWatts: 70,
  },
  ...more,
});
const busy = { utilizationRatio: 0.99, temperatureCelsius: 70, powerWatts: 600 };
const job: NodeJob = {
  ...{ kind: "slurm", id: "7", name: "llama", user: "ada", startedAt: start - 100, omittedProcesses: 0 },
  processes: ["00", "01"].map((busId, pid) => ({
    pid,
    gpu: busId,
    memoryBytes: 1,
    command: "python train.py",
  })),
};
const facts = { gpus: [gpu(0, busy), gpu(1, busy), gpu(2)], jobs: [job] };

function cluster(nodes: number, plan: HostPlan = {}): Host {
  const ids = Array.from({ length: nodes }, (_, index) => `gpu-${nodes - index}`);
  const host = createHost({ members: ids.map((id) => member(id)), ...plan });
  for (const id of ids) host.report(id, facts);
  host.at(0);
  return host;
}

function fail(host: Host, faults: readonly OpenFault[] = [lostGpu]): LiveNeed | undefined {
  host.report("gpu-1", { ...facts, state: "unhealthy", faults });
  host.at(1);
  host.at(12);
  return host.overview.live(null, host.overview.home().jobs).needs[0];
}

describe("the home page", () => {
  it("shows each GPU and its job in a small cluster, and only totals and jobs in a large one", () => {
    const { home } = cluster(6).overview.home();
    expect(liveHomeSchema.parse(home)).toEqual(home);
    expect(home.hosts?.map(({ id }) => id)).toEqual([1, 2, 3, 4, 5, 6].map((number) => `gpu-${number}`));
    const key = home.jobs[0]?.key;
    expect(home.hosts?.[0]).toMatchObject({
      model: "3 × H100",
      gpus: [{ use: 99, jobs: [key], isBusy: true }, { jobs: [key] }, { use: 0, jobs: [], isBusy: false }],
    });
    expect(cluster(7).overview.home().home).toMatchObject({
      hosts: null,
      gpus: { busy: 14, watts: 7 * 1270, celsius: 70 },
      jobs: [{ name: "llama", gpus: 14 }],
    });
  });

  it("keeps the number and slot of a lost GPU, and shows no values for it", () => {
    const host = cluster(1);
    const gpus = [gpu(1, { index: null, state: "unhealthy", ...busy }), gpu(0), gpu(2, { index: 1 })];
    host.report("gpu-1", { gpus, state: "unhealthy", faults: [{ ...lostGpu, subject: "gpu:01" }] });
    host.at(5);
    expect(host.overview.home().home.hosts?.[0]?.gpus).toMatchObject([
      { number: 0, lostAt: null },
      { number: 1, lostAt: start, use: null, watts: null, celsius: null, memoryBytes: null },
      { number: 2, lostAt: null },
    ]);
  });

  it("shows no values for an unreachable node, but when it was last seen", () => {
    const host = cluster(2);
    host.mesh.members = [member("gpu-2"), { ...member("gpu-1"), link: "down" }];
    host.at(10);
    const { hosts, gpus } = host.overview.home().home;
    expect(hosts?.[0]?.silentSince).toBeGreaterThan(start - 60);
    expect(hosts?.[0]).toMatchObject({ gpus: null, cpu: { use: null }, disk: null });
    expect(gpus).toMatchObject({ busy: 2, watts: 1270 });
  });

  it("shows unknown usage for a node whose agent has exited, although the node is usable", () => {
    const node = cluster(1).overview.fleet()[0] as NodeHealth;
    const { silentSince, gpus } = liveHost(
      { ...node, state: "degraded", link: "down", lastSeenSeconds: 30 },
      start,
    );
    expect([silentSince, gpus?.[0]]).toMatchObject([start - 30, { tone: "unknown", jobs: null, use: null }]);
  });

  it("names the fullest of a node's large file systems", () => {
    const mounts = { "/": [500e9, 300e9], "/data": [9000e9, 900e9], "/boot": [1e9, 1e6] };
    const readings = Object.entries(mounts).flatMap(([mount, values]) =>
      ["size", "available"].map((name, index) => ({
        name: `filesystem_${name}_bytes`,
        labels: { mount },
        value: values[index],
      })),
    );
    const node = {
      ...cluster(1).overview.fleet()[0],
      checks: [{ check: "disks", readings }],
    } as unknown as NodeHealth;
    expect(liveHost(node, start).disk).toEqual({ mount: "/data", use: 0.9 });
  });

  it.each<[string, number, HostPlan, string[]]>([
    ["no node", 0, {}, ["watch", "message"]],
    ["one node", 1, {}, ["message", "node", "job"]],
    ["two nodes and a receiver", 2, { receivers: () => ["slack"] }, ["job"]],
    ["an Alertmanager", 2, { hasAlertmanager: () => true }, ["job"]],
  ])("lists the steps that are left with %s", (_, nodes, plan, open) => {
    const { steps } = cluster(nodes, plan).overview.home().home;
    expect(steps.filter(({ isDone }) => !isDone).map(({ name }) => name)).toEqual(open);
  });
});

describe("a fault", () => {
  it("makes its node's GPUs unusable and puts the job on them at risk", () => {
    expect(fail(cluster(2))?.cost).toMatchObject({
      gpus: 3,
      jobs: [{ name: "llama", gpus: 4, stoppedAt: null }],
    });
  });

  it.each([
    ["gpu_lost", start - 60],
    ["gpu_overheating", null],
  ])("of kind %s has blocked the stuck job on its node since %s", (kind, stoppedAt) => {
    const { overview } = cluster(1);
    const progress = { motion: "stuck", since: start - 60, checkpoint: null } as JobProgress;
    const jobs = overview.home().jobs.map((row) => ({ ...row, progress }));
    expect(impactOf({ ...lostGpu, kind }, overview.fleet(), jobs).jobs).toMatchObject([{ stoppedAt }]);
  });

  it("is counted as an alert once it has persisted", () => {
    const host = cluster(1);
    host.report("gpu-1", { ...facts, state: "unhealthy", faults: [lostGpu] });
    host.at(1);
    const before = host.overview.home().home.alerts;
    host.at(12);
    expect([before, host.overview.home().home.alerts]).toEqual([0, 1]);
  });

  it("has no impact while it is a warning", () => {
    const host = cluster(2);
    host.report("gpu-1", {
      ...facts,
      state: "degraded",
      faults: [{ ...lostGpu, kind: "gpu_slowed", severity: "warning" }],
    });
    host.at(1);
    host.at(12);
    expect(host.overview.live(null, host.overview.home().jobs).needs[0]?.cost).toEqual({
      gpus: 0,
      jobs: [],
      moreJobs: 0,
    });
  });

  it("is marked as not notified without a receiver, except with Alertmanager, which reports no deliveries", () => {
    expect(fail(cluster(1))?.untold).toBe("no_receiver");
    const host = cluster(1, { hasAlertmanager: () => true });
    fail(host, [{ ...lostGpu, severity: "warning" }]);
    for (let second = 13; second < 300; second += 1) {
      host.report("gpu-1", { ...facts, faults: [{ ...lostGpu, severity: "warning", ageSeconds: second }] });
      host.at(second);
    }
    expect(host.overview.live(null).needs).toEqual([
      expect.not.objectContaining({ untold: expect.anything() }),
    ]);
  });

  it.each([
    [
      "one receiver accepted it",
      [
        ["sending", 100],
        ["told", 100],
      ],
      { told: [{ state: "told" }] },
    ],
    ["it is being sent", [["sending", 5]], {}],
    ["no receiver accepts it", [["sending", 100]], { untold: "not_taken" }],
    ["no receiver matches it", [], { untold: "not_sent" }],
  ] as const)("reports its notification status when %s", (_, deliveries, expected) => {
    const host = cluster(1);
    fail(host);
    const told = deliveries.map(([state, age], index) => ({
      receiver: `r${index}`,
      state,
      at: start + 300 - age,
    }));
    const alerts =
      host.overview.alerts()?.map((alert) => ({ ...alert, severity: "warning" as const, told })) ?? [];
    const found = deliveriesOf(alerts, "own", start + 300);
    expect([Object.keys(found), found]).toMatchObject([Object.keys(expected), expected]);
  });
});

it("has a card on the node page for each fault, including a new one, and no page for an unknown node", () => {
  const host = cluster(2);
  const full: OpenFault = {
    ...lostGpu,
    kind: "disk_full",
    subject: "mount:/data",
    severity: "warning",
    summary: "/data is full",
    alertAfterSeconds: 600,
  };
  fail(host, [full, lostGpu]);
  const page = host.overview.nodePage("gpu-1");
  expect(liveNodePageSchema.parse(page)).toEqual(page);
  expect(
    page?.needs.map(({ fault, phase, alerts, others }) => [fault.summary, phase, alerts.length, others]),
  ).toEqual([
    ["GPU 5 fell off the bus", undefined, 1, []],
    ["/data is full", "new", 1, []],
  ]);
  expect(page?.jobs).toMatchObject([{ name: "llama" }]);
  expect(host.overview.nodePage("gpu-9")).toBeNull();
});
