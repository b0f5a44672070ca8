import { createFault, type FaultKind } from "@ringrift/protocol";
import { describe, expect, it } from "vitest";
import { jobFaults, jobProblem } from "../job-faults.ts";
import { jobKey } from "../job-key.ts";
import { JobSpeeds } from "./job-speeds.ts";
import { type Pace, PacedJob } from "./paced-job.test.kit.ts";
import { sharedSlowdowns } from "./shared-slowdowns.ts";

const all = (value: number): number[] => [value, value, value, value];
const slowLoader: Pace = { step: 1.6, loader: [0, 0, 0.6] };
const waiting = "rank 2 on gpu-1 is waiting for data";
const lowClock: Pace = { step: 1.5, clock: [1800, 1800, 1800, 1200], throttle: "thermal" };

function withFault(kind: FaultKind, subject: string, agoSeconds = 0, node = "gpu-1"): PacedJob {
  const job = new PacedJob().train(20);
  job.faults = [
    { ...createFault(kind, subject, "it is degraded"), node, at: job.now - agoSeconds, ageSeconds: 0 },
  ];
  return job;
}

describe("the cause of a slowdown", () => {
  it.each<[string, Pace]>([
    [waiting, slowLoader],
    ["all ranks are waiting for data", { step: 2, loader: all(1) }],
    ["2 ranks on gpu-1 are waiting for data", { step: 2, loader: [0, 0, 1, 0.9] }],
    ["rank 1 on gpu-0 is competing for CPU", { step: 2, cpuWait: [0, 1], loader: [0, 0.8] }],
    ["2 ranks on gpu-0 are limited by a CPU quota", { step: 2, cpuQuota: [2, 2], cpuWait: [1, 1] }],
    ["rank 3 on gpu-1 has a throttled GPU", lowClock],
    ["all ranks have throttled GPUs", { step: 1.5, clock: all(1200), throttle: "power_cap" }],
  ])("%s", (text, pace) => {
    expect(new PacedJob().train(5).train(3, pace).alerts).toEqual([text]);
  });

  it("is not a rank that spins while it waits for another one", () => {
    const pace = { ...slowLoader, cpuWait: [0.6], cpuQuota: [1.6, 1.6] };
    expect(new PacedJob().train(5).train(5, pace).alerts).toEqual([waiting]);
  });

  it.each([0, 1])("does not narrow to one node during recovery, if gpu-%i reports later", (lateNode) => {
    for (const minutes of [5, 5.25, 5.5, 5.75]) {
      const job = new PacedJob({ lateNode }).train(5).train(minutes, { step: 2, loader: all(1) });
      expect(job.train(5).alerts, `${minutes} min`).toEqual(["all ranks are waiting for data", ""]);
    }
  });

  it("moves to another rank while the job stays slow", () => {
    const job = new PacedJob().train(5).train(5, slowLoader);
    expect(job.train(5, { step: 1.25, loader: [0.25] }).alerts).toEqual([
      waiting,
      "rank 0 on gpu-0 is waiting for data",
    ]);
  });

  it("is found on another node than the one that reads the log", () => {
    const { alerts } = new PacedJob({ isFromLog: true }).train(5).train(3, lowClock);
    expect(alerts).toEqual(["rank 3 on gpu-1 has a throttled GPU"]);
  });

  it("is a node fault that began with it, whose notification it shares", () => {
    const { alerts, job } = withFault("port_slow", "port:a").train(3, { step: 2 });
    expect(alerts).toEqual(["it is degraded (on gpu-1)"]);
    const slow = { node: null, kind: "job_slow", subject: "job:container:7" };
    const shares = (node: string): boolean =>
      sharedSlowdowns([job])({ node, kind: "port_slow", subject: "port:a" }, slow);
    expect(["gpu-1", "gpu-0"].map(shares)).toEqual([true, false]);
  });

  it.each<[string, Parameters<typeof withFault>]>([
    ["an old fault", ["port_slow", "port:a", 900]],
    ["an unrelated fault", ["disk_filling", "disk:/"]],
    ["another job's GPU", ["gpu_slowed", "gpu:bus7"]],
    ["another node", ["port_slow", "port:a", 0, "gpu-9"]],
  ])("is not %s", (_, fault) => {
    expect(withFault(...fault).train(9, { step: 2 }).alerts).toEqual([]);
  });
});

describe("no warning", () => {
  it.each<[string, Pace, Pace]>([
    ["a loader delay that prefetching hides", {}, { loader: [0.6] }],
    ["a larger batch in a loader-bound job", { loader: all(0.7) }, { step: 2, loader: all(1.4) }],
    ["a larger batch at the power limit", {}, { step: 1.25, clock: all(1550), throttle: "power_cap" }],
    ["an idle GPU's low clock", {}, { step: 2, clock: [300] }],
    ["frequent marked pauses", {}, { step: 2, cpuWait: [1], pause: "marked" }],
    ["a watched evaluation loop", {}, { step: 2, cpuWait: [1], pause: "withoutGradients" }],
  ])("for %s", (_, usual, phase) => {
    expect(new PacedJob().train(5, usual).train(20, phase).train(10, usual).alerts).toEqual([]);
  });

  it("for pauses that a log shows", () => {
    expect(
      new PacedJob({ isFromLog: true }).train(5).train(9, { ...lowClock, pause: "marked" }).alerts,
    ).toEqual([]);
  });

  it("for 2 slow minutes, or one long wait", () => {
    const job = new PacedJob().train(5).train(2, slowLoader).train(3);
    expect(job.train(10, { step: 200, loader: [199] }).train(5).alerts).toEqual([]);
  });

  it("for independent runs under one ID", () => {
    expect(new PacedJob({ world: null }).train(5).train(5, slowLoader).alerts).toEqual([]);
  });

  it("for a new attempt that is slower than the last one", () => {
    const job = new PacedJob().train(5).train(3, slowLoader);
    job.startedAt = job.now;
    expect(job.job.judged.speed).toBeUndefined();
    expect(job.train(10, slowLoader).alerts).toEqual([waiting, ""]);
  });
});

describe("a slowdown", () => {
  it("states the speeds, the start and each rank's loader share", () => {
    const { job, now, speeds } = new PacedJob().train(5).train(4, { step: 2, loader: [0, 0.1, 1] });
    expect(jobProblem(job, now)).toMatchObject({
      kind: "job_slow",
      severity: "warning",
      summary: `container 7 is 50% slower: ${waiting}`,
      evidence: expect.stringContaining(
        "30 steps/min, usually 60 steps/min; time in the data loader: 50%, usually 0%",
      ),
      ageSeconds: 240,
    });
    expect(speeds.loaderShares(jobKey(job.owner, ""), job.run.ranks)).toEqual([0, 0.05, 0.5, 0]);
  });

  it("lasts as long as its cause, without flapping at the threshold", () => {
    const job = new PacedJob()
      .train(5)
      .train(200, slowLoader)
      .train(5, { step: 1.15, loader: [0, 0, 0.15] });
    expect(job.train(5, slowLoader).alerts).toEqual([waiting]);
    expect(job.train(2).job).toMatchObject({ recoveredAt: job.now, judged: { speed: { slowSince: null } } });
  });

  it("ends as a recovery although its fault clears before the windows do", () => {
    const job = withFault("port_slow", "port:a").train(5.75, { step: 2 });
    job.faults = [];
    while (job.alerts.length < 2) job.train(0.25);
    expect(job.job.recoveredAt).toBe(job.now);
  });

  it("is shown without a cause, and then becomes the usual speed", () => {
    const job = new PacedJob().train(5).train(20, { step: 2 });
    expect(job.job.judged.speed).toEqual({
      stepsPerMinute: 30,
      usualStepsPerMinute: 60,
      slowSince: job.now - 1200,
      cause: null,
    });
    expect(job.train(15, { step: 2 }).job).toMatchObject({
      recoveredAt: null,
      judged: { speed: { usualStepsPerMinute: 30, slowSince: null } },
    });
    expect(job.train(3, { step: 2.6, loader: [0, 0, 0.6] }).alerts).toEqual([waiting]);
  });

  it("is found when it builds up over an hour", () => {
    const job = new PacedJob().train(20);
    for (let minute = 0; minute < 60; minute++)
      job.train(1, { step: 1 + minute / 120, loader: [0, 0, minute / 120] });
    expect(job.alerts).toEqual([waiting]);
  });

  it.each([slowLoader, lowClock])("continues on a restarted server until it recovers", (pace) => {
    const job = new PacedJob().train(5).train(4, pace);
    const saved = job.speeds.toReplicate(77);
    job.speeds = new JobSpeeds(60);
    job.speeds.adopt(saved, 77);
    expect(job.train(60, pace).alerts).toHaveLength(1);
    expect(jobProblem(job.job, job.now)?.ageSeconds).toBe(64 * 60);
    expect(job.train(3).job.recoveredAt).toBeGreaterThan(job.now - 180);
  });

  it("is forgotten after the job has ended", () => {
    const { speeds, now } = new PacedJob().train(5).train(4, slowLoader);
    speeds.record(new Map(), () => [], now + 601);
    expect(speeds.toReplicate(0)).toEqual([]);
  });

  it("never displaces the alert of a hang", () => {
    const { job, now } = new PacedJob().train(5).train(4, slowLoader);
    const hung = { ...job, judged: { ...job.judged, motion: "stuck" as const } };
    expect(jobFaults([...Array(80).fill(job), hung], () => [], now)[0]?.kind).toBe("job_stuck");
  });
});
