import {
  type CheckReport,
  createFault,
  type DaemonHealth,
  type EventOccurrence,
  type Fault,
  type GpuError,
  type GpuStatus,
  type NodeRun,
  type SignalState,
} from "@ringrift/protocol";
import { nodeReportSchema } from "@ringrift/protocol/internal";
import { describe, expect, it } from "vitest";
import { createHostReport, type HostReportOptions } from "./host-report.ts";

const start = 1_800_000_000;
const create = (fields: Partial<HostReportOptions> = {}) =>
  createHostReport({ nodeId: "gpu-1", version: "1", startedAt: start, onEvent: () => undefined, ...fields });

/** One run of a check. */
const run = (check: string, state: SignalState = "healthy", ...faults: readonly Fault[]) => {
  const report: CheckReport = {
    check,
    state,
    reason: "",
    details: {},
    readings: [],
    observedAt: start,
    durationSeconds: 0,
  };
  return { report, faults };
};
const lost = createFault("gpu_lost", "gpu:0000:3b:00.0", "GPU 5 fell off the bus");

describe("the host's report", () => {
  it("sends a log's first step and an invalid loss at once, and later steps with the next figures", () => {
    const report = create();
    const isSent = (log?: object): boolean => {
      report.setRuns([{ kind: "slurm", id: "1", ranks: [], log } as unknown as NodeRun], start);
      return report.takeDelta(start)?.runs !== undefined;
    };
    const logs = [undefined, { step: 1, loss: 2 }, { step: 2, loss: 1 }, { step: 3, loss: "NaN" }];
    expect(logs.map(isSent)).toEqual([true, true, false, true]);
  });

  it("says nothing while nothing was added", () => {
    expect(create().takeDelta(start)).toBeNull();
  });

  it("lists a check as pending while it waits for the host to boot", () => {
    const report = create();
    report.addOutcome({ ...run("parts", "unknown"), isPending: true }, start);
    expect(report.takeDelta(start)?.pendingChecks).toEqual(["parts"]);
    report.addOutcome(run("parts"), start);
    expect(report.takeDelta(start)?.pendingChecks).toEqual([]);
  });

  it("holds in a delta only the checks that ran again and the facts that changed", () => {
    const report = create();
    report.addOutcome({ ...run("cpu"), resources: { cpuCores: 8 } }, start);
    report.addOutcome({ ...run("gpu"), gpus: [] }, start);
    expect(report.takeDelta(start)).toMatchObject({ state: "healthy", gpus: [], resources: { cpuCores: 8 } });
    report.addOutcome(run("cpu"), start + 2);
    expect(report.takeDelta(start + 2)).toEqual({
      version: "1",
      startedAt: start,
      full: false,
      seq: 2,
      sentAt: start + 2,
      checks: [run("cpu").report],
    });
  });

  it("fits the schema of reports, whole and in part", () => {
    const report = create();
    report.addOutcome({ ...run("gpu", "unhealthy", lost), gpus: null }, start);
    report.setFaults("daemons", [createFault("daemon_crash_loop", "daemon:a", "Daemon a crashes")], start);
    for (const sent of [report.takeDelta(start), report.full(start)])
      expect(nodeReportSchema.safeParse(sent).error).toBeUndefined();
  });

  it("leaves with the times of the host's clock as it is now, though the agent started when it was wrong", () => {
    let wallAheadSeconds = 0;
    const report = create({ wallAheadSeconds: () => wallAheadSeconds });
    report.addOutcome(run("cpu"), start);
    wallAheadSeconds = 3600;
    const { sentAt, checks } = report.full(start + 5);
    expect([sentAt, checks[0]?.observedAt]).toEqual([start + 3605, start + 3600]);
  });

  it("lists the checks that have not ended their first run, until each has or is taken out", () => {
    const report = create();
    report.expectChecks(["cpu", "gpu", "custom.disk"]);
    expect(report.takeDelta(start)?.pendingChecks).toEqual(["cpu", "gpu", "custom.disk"]);
    report.addOutcome(run("cpu"), start);
    expect(report.takeDelta(start)?.pendingChecks).toEqual(["gpu", "custom.disk"]);
    report.removeCheck("custom.disk");
    report.addOutcome(run("gpu"), start);
    expect(report.takeDelta(start)?.pendingChecks).toEqual([]);
    report.addOutcome(run("gpu"), start);
    expect(report.takeDelta(start)).not.toHaveProperty("pendingChecks");
  });

  it("saves the jobs that ended with a fault, also before the first look after a restart", () => {
    const job = { kind: "slurm", id: "1", name: "", user: null, startedAt: null } as const;
    const endedJobs = [{ ...job, endedAt: start, gpus: 1, fault: lost }];
    const report = create();
    report.set({ endedJobs });
    expect(create({ saved: report.toSave() }).toSave()).toMatchObject({ endedJobs });
  });

  it("sends faults when one comes or goes, and not because they grow older", () => {
    const report = create();
    const named = { ...lost, action: lost.action.replace("accept NODE", "accept gpu-1") };
    report.addOutcome(run("gpu", "unhealthy", lost), start);
    expect(report.takeDelta(start)?.faults).toEqual([{ ...named, ageSeconds: 0 }]);
    report.addOutcome(run("gpu", "unhealthy", lost), start + 60);
    expect(report.takeDelta(start + 60)).not.toHaveProperty("faults");
    expect(report.full(start + 90).faults).toEqual([{ ...named, ageSeconds: 90 }]);
    report.addOutcome(run("gpu"), start + 120);
    expect(report.takeDelta(start + 120)?.faults).toEqual([]);
  });

  it("goes on with the faults that were open before the agent restarted", () => {
    const before = create();
    before.addOutcome(run("gpu", "unhealthy", lost), start);
    const next = create({ saved: before.toSave() });
    next.expectChecks(["gpu"]);
    expect(next.full(start + 100)).toMatchObject({ state: "unhealthy", faults: [{ ageSeconds: 100 }] });
    const without = create({ saved: before.toSave() });
    without.expectChecks(["cpu"]);
    expect(without.full(start + 100)).toMatchObject({ state: "unknown", faults: [] });
  });

  it("needs one good run after a fault that ended before it was an alert, and more after an alert", () => {
    const openAfter = (seconds: number) => {
      const report = create();
      for (let at = 0; at < seconds; at += seconds / 4)
        report.addOutcome(run("gpu", "unhealthy", lost), start + at);
      report.addOutcome(run("gpu"), start + seconds);
      return report.full(start + seconds).faults?.length;
    };
    expect([openAfter(50), openAfter(70)]).toEqual([0, 1]);
  });

  it("shows a GPU as lost as soon as any check says so, until it is back", () => {
    const report = create();
    const gpu = { busId: "0000:3b:00.0", state: "healthy", reason: "" } as GpuStatus;
    report.addOutcome({ ...run("gpu"), gpus: [gpu] }, start);
    report.addOutcome(run("xid", "unhealthy", lost), start);
    expect(report.takeDelta(start)?.gpus).toMatchObject([{ state: "unhealthy", reason: lost.summary }]);
    report.addOutcome(run("xid"), start + 9);
    expect(report.takeDelta(start + 9)?.gpus).toMatchObject([{ state: "healthy" }]);
  });

  it("has no values of a lost GPU, and still names it when nvidia-smi then gives no answer", () => {
    const report = create();
    const gpus = [
      { index: 4, uuid: "a", busId: "0000:2c:00.0", name: "H100", state: "healthy", powerWatts: 700 },
      { index: 5, uuid: "b", busId: "0000:3b:00.0", name: "H100", state: "healthy", powerWatts: 700 },
    ] as GpuStatus[];
    const reading = { name: "gpu_power_watts", source: "test", observedAt: start, value: 700 };
    const readings = gpus.map(({ uuid }) => ({ ...reading, labels: { uuid } }));
    report.addOutcome({ report: { ...run("gpu").report, readings }, faults: [], gpus }, start);
    report.addOutcome(run("xid", "unhealthy", lost), start);
    const gone = { formerIndex: 5, name: "H100", state: "unhealthy", reason: lost.summary, powerWatts: null };
    expect(report.takeDelta(start)?.gpus).toMatchObject([gpus[0], gone]);
    expect(report.checks()[0]?.readings).toEqual([readings[0]]);
    report.addOutcome({ ...run("gpu", "unknown"), gpus: null }, start);
    expect(report.takeDelta(start)?.gpus).toMatchObject([{ state: "unknown", powerWatts: null }, gone]);
    report.addOutcome(run("xid"), start + 9);
    expect(report.takeDelta(start + 9)?.gpus).toBeNull();
  });

  it("leaves the GPUs out until a probe spoke for them, since silence is not a host without any", () => {
    const report = create();
    expect(report.full(start)).not.toHaveProperty("gpus");
    report.addOutcome({ ...run("gpu"), gpus: null }, start);
    expect(report.takeDelta(start)?.gpus).toBeNull();
  });

  it("sends everything after a check was taken out, since a delta cannot show that it is gone", () => {
    const report = create();
    report.addOutcome(run("cpu"), start);
    report.addOutcome(run("custom.disk", "unhealthy", lost), start);
    report.takeDelta(start);
    report.removeCheck("custom.disk");
    expect(report.takeDelta(start)).toMatchObject({
      full: true,
      state: "healthy",
      checks: [{ check: "cpu" }],
    });
    report.removeCheck("custom.disk");
    expect(report.takeDelta(start)).toBeNull();
  });

  it("numbers every report, so that an older one never overwrites a newer one", () => {
    const report = create();
    expect([report.full(start).seq, report.full(start).seq]).toEqual([1, 2]);
  });

  it("sends daemons when one changes, and every 15 s though nothing but figures moved", () => {
    const report = create();
    const daemon: DaemonHealth = {
      name: "a",
      state: "running",
      critical: false,
      ready: true,
      pid: 7,
      restarts: 0,
      errorRate: null,
      uptimeSeconds: 1,
      cpuCores: 0.01,
      memoryBytes: 100_000_000,
      lastExit: null,
      lastExitAgeSeconds: null,
      reason: "running",
    };
    report.set({ daemons: [daemon] });
    expect(report.takeDelta(start)?.daemons).toEqual([daemon]);
    const later = { ...daemon, uptimeSeconds: 9, cpuCores: 0.02, memoryBytes: 100_100_000 };
    report.set({ daemons: [later] });
    expect(report.takeDelta(start + 8)).toBe(null);
    expect(report.takeDelta(start + 15)?.daemons).toEqual([later]);
    report.set({ daemons: [{ ...later, memoryBytes: 200_000_000 }] });
    expect(report.takeDelta(start + 16)?.daemons).toHaveLength(1);
    report.set({ daemons: [{ ...later, state: "restarting" }] });
    expect(report.takeDelta(start + 17)?.daemons).toMatchObject([{ state: "restarting" }]);
  });
});

describe("the events of a host", () => {
  const withEvents = (): { report: ReturnType<typeof create>; events: EventOccurrence[] } => {
    const events: EventOccurrence[] = [];
    return { report: create({ onEvent: (event) => events.push(event) }), events };
  };

  it("hold a GPU once when it is lost, and a stage when it is overdue", () => {
    const { report, events } = withEvents();
    for (const second of [0, 60]) report.addOutcome(run("gpu", "unhealthy", lost), start + second);
    const overdue = createFault("stage_overdue", "stage:training", "Stage training made no progress");
    report.setFaults("stages", [overdue], start);
    expect(events).toMatchObject([
      { name: "GPU_ERROR", data: { nodeId: "gpu-1", gpu: "0000:3b:00.0", reason: lost.summary } },
      { name: "PIPELINE_STAGE_OVERDUE", data: { stage: "training" } },
    ]);
  });

  it("hold a fault once it counts, and not again where a second check finds it", () => {
    const { report, events } = withEvents();
    report.addOutcome(run("gpu", "healthy", { ...lost, severity: "info" }), start);
    expect(events).toEqual([]);
    report.addOutcome(run("gpu-presence", "unhealthy", lost), start + 5);
    report.addOutcome(run("gpu", "unhealthy", lost), start + 5);
    expect(events).toHaveLength(1);
  });

  it("hold a driver of GPUs that hangs", () => {
    const { report, events } = withEvents();
    const hung = createFault("gpu_driver_hung", "node", "nvidia-smi is not responding");
    report.addOutcome(run("gpu", "unhealthy", hung), start);
    expect(events).toMatchObject([{ name: "GPU_ERROR", data: { gpu: "all", reason: hung.summary } }]);
  });

  it("hold each error of the kernel log once, and none that an earlier start of the agent reported", () => {
    const { report, events } = withEvents();
    const error: GpuError = {
      id: "boot/1",
      gpu: "0000:3b:00.0",
      uuid: "GPU-3",
      xid: 95,
      sxid: null,
      pid: 4242,
      program: "python3",
      severity: "error",
      reason: "uncontained memory error",
      action: "reset",
      bootId: "boot",
      at: start,
      foundAt: start,
      toldBefore: false,
    };
    const gpuErrors = [error, { ...error, id: "boot/0", toldBefore: true }];
    report.addOutcome({ ...run("xid"), gpuErrors }, start);
    report.addOutcome(
      { ...run("xid"), gpuErrors: [...gpuErrors, { ...error, id: "boot/2", xid: 31 }] },
      start,
    );
    const data = { gpu: "0000:3b:00.0", uuid: "GPU-3", pid: 4242, program: "python3", xid: 95 };
    expect(events).toMatchObject([{ data }, { data: { ...data, xid: 31 } }]);
  });
});
