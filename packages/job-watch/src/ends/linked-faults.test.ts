import { createFault, type FaultKind, type GpuError, type OpenFault } from "@ringrift/protocol";
import { describe, expect, it } from "vitest";
import { endedRank, type KnownRank, seenRank } from "../ranks/known-rank.ts";
import { now, readingOf, statusAt } from "../ranks/rank.test.kit.ts";
import { nextEndedJobs } from "./ended-jobs.ts";
import { composeOutcome } from "./job-outcome.ts";
import { linkFaults, type NodeEvidence } from "./linked-faults.ts";

/** Job 4711: ranks 0 and 1, with PIDs 100 and 101 on gpu-0 and gpu-1. */
const group: readonly KnownRank[] = [0, 1].map((rank) =>
  endedRank(seenRank(undefined, readingOf(rank), undefined, now - 5), null, now),
);
const fault = (kind: FaultKind, subject: string, ageSeconds = 3): OpenFault => ({
  ...createFault(kind, subject, kind),
  ageSeconds,
});
const link = (node: Partial<NodeEvidence>, childPids: number[] = [], ranks = group) =>
  linkFaults(ranks, childPids, { faults: [], gpuErrors: [], oomKills: [], ...node }, now);
const kill = (pid: number, job: number | null, at = now - 2) => ({
  oomKills: [{ pid, cgroup: job === null ? null : `/slurm/uid_0/job_${job}/step_0`, isAtLimit: true, at }],
  faults: [fault("out_of_memory", "process:python")],
});

describe("an OOM kill", () => {
  it("belongs to the job with that PID, cgroup or reported child", () => {
    expect(link(kill(101, null))).toMatchObject([{ kind: "out_of_memory", link: "pid", rank: 1 }]);
    expect(link(kill(999, 4711))).toMatchObject([{ link: "cgroup", rank: null }]);
    expect(link(kill(999, null), [999])).toMatchObject([{ link: "pid", rank: null }]);
  });

  it("belongs to the only rank of the pod that it happened in", () => {
    const id = "11111111-2222-3333-4444-555555555555";
    const inPod = group.map((rank) => ({
      ...rank,
      owner: { ...rank.owner, kind: "kubernetes" as const, id },
    }));
    const oomKills = [{ pid: 999, cgroup: `/kubepods/pod${id}`, isAtLimit: true, at: now - 2 }];
    expect(link({ oomKills }, [], inPod.slice(1))).toMatchObject([{ link: "cgroup", rank: 1 }]);
    expect(link({ oomKills }, [], inPod)).toMatchObject([{ link: "cgroup", rank: null }]);
  });

  it("does not belong to a neighbor, to a later process with the PID, or to a job that outlived it", () => {
    expect(link(kill(999, 4712))).toEqual([]);
    expect(link(kill(101, null, now - 7200))).toEqual([]);
    expect(link(kill(999, 4711, now - 600))).toEqual([]);
  });
});

describe("a GPU fault", () => {
  const xid = (pid: number): GpuError => ({ gpu: "gpu-1", pid, at: now - 3 }) as GpuError;

  it("belongs only to the jobs on that GPU", () => {
    expect(link({ faults: [fault("gpu_lost", "gpu:gpu-1")] })).toMatchObject([{ link: "gpu", rank: 1 }]);
    expect(link({ faults: [fault("gpu_lost", "gpu:gpu-7")] })).toEqual([]);
  });

  it("keeps its Xid", () => {
    expect(link({ faults: [{ ...fault("gpu_error", "gpu:gpu-1"), xid: 145 }] })).toMatchObject([
      { xid: 145 },
    ]);
  });

  it("that the kernel logged after the exit belongs to the next job", () => {
    const faults = [fault("gpu_needs_reset", "gpu:gpu-1", -40)];
    expect(link({ faults })).toHaveLength(1);
    expect(link({ faults, gpuErrors: [{ ...xid(999), at: now + 40 }] })).toEqual([]);
  });

  it("names no rank on a shared GPU unless the kernel names the process", () => {
    const sharing = group.map((rank) => ({ ...rank, gpus: ["gpu-1"] }));
    const faults = [fault("gpu_needs_reset", "gpu:gpu-1")];
    expect(link({ faults }, [], sharing)).toMatchObject([{ rank: null }]);
    expect(link({ faults, gpuErrors: [xid(100)] }, [], sharing)).toMatchObject([{ link: "pid", rank: 0 }]);
  });

  it("that an application raised belongs only to that process", () => {
    const faults = [fault("gpu_program_error", "gpu:gpu-1")];
    expect(link({ faults, gpuErrors: [xid(999)] })).toEqual([]);
    expect(link({ faults, gpuErrors: [xid(101)] })).toHaveLength(1);
  });
});

it.each([
  [fault("gpu_driver_hung", "node"), 1],
  [fault("network_mount_down", "server:nfs"), 1],
  [fault("network_mount_down", "server:nfs", 61), 1],
  [fault("hardware_error", "node", 61), 0],
  [fault("stage_failing", "stage:training"), 0],
  [fault("drill", "drill:k3f9"), 0],
])("links a fault of the whole node only if it can still end jobs: %o", (open, count) => {
  expect(link({ faults: [open] })).toHaveLength(count);
});

it("names a job in its fault's alert for a day, unless it turns out to have completed or failed by itself", () => {
  const faults = link({ faults: [fault("gpu_driver_hung", "node")] });
  const exit = {
    group,
    hasRestarted: false,
    output: { status: "read", logs: [] },
    faults,
    said: null,
  } as const;
  const listed = nextEndedJobs([], [composeOutcome(exit)], now);
  expect(listed).toMatchObject([{ id: "4711", gpus: 2, endedAt: now, fault: { kind: "gpu_driver_hung" } }]);
  expect(nextEndedJobs(listed, [composeOutcome(exit)], now + 5)).toEqual(listed);
  expect(nextEndedJobs(listed, [], now + 86_000)).toEqual(listed);
  expect(nextEndedJobs(listed, [], now + 87_000)).toEqual([]);
  const logs = [[{ rule: "exception", exception: "KeyError", rank: 0, line: 1, severity: "fatal" }]] as const;
  expect(nextEndedJobs(listed, [composeOutcome({ ...exit, output: { status: "read", logs } })], now)).toEqual(
    [],
  );
  const said = { failed: false, reason: "Slurm: completed", scheduler: { state: "completed" } } as const;
  expect(nextEndedJobs(listed, [composeOutcome({ ...exit, said })], now + 15)).toEqual([]);
});

it("attributes a memory error only to the process that the kernel killed", () => {
  const killing = (pid: number) =>
    link({
      faults: [fault("hardware_error", "node")],
      oomKills: [{ pid, cgroup: null, isAtLimit: false, isMemoryError: true, at: now - 3 }],
    });
  expect(killing(101)).toMatchObject([{ kind: "hardware_error", link: "pid", rank: 1 }]);
  expect(killing(999)).toEqual([]);
});

it("lists a job with a standing fault only if that fault decides its verdict", () => {
  const faults = link({ faults: [fault("filesystem_read_only", "disk:nvme1n1", 3600)] });
  const outcomeOf = (rule: string) =>
    composeOutcome({
      group,
      faults,
      hasRestarted: false,
      said: null,
      output: { status: "read", logs: [[{ rule, line: 1, rank: 0, severity: "fatal" }]] },
    });
  expect(outcomeOf("io_error")).toMatchObject({ faults: [], standingFaults: faults });
  expect(
    ["io_error", "native_crash"].map((rule) => nextEndedJobs([], [outcomeOf(rule)], now).length),
  ).toEqual([1, 0]);
});

it.each<[string, Partial<KnownRank>, true | undefined]>([
  ["was computing on it", { gpuWork: { at: now - 10, watts: 600, isWaiting: false } }, undefined],
  ["had no samples of it", {}, undefined],
  ["had stopped computing", { gpuWork: { at: now - 30, watts: 600, isWaiting: false } }, true],
  ["started later", { startedAt: now - 1 }, true],
])("marks a faulty GPU as unused or not if its rank %s", (_, fields, isUnused) => {
  const ranks = group.map((rank) => ({ ...rank, ...fields }));
  const [linked] = link({ faults: [fault("gpu_needs_reset", "gpu:gpu-1")] }, [], ranks);
  expect([linked?.link, linked?.isUnused]).toEqual(["gpu", isUnused]);
});

it("records the last step and the last GPU work of any rank", () => {
  const ranks = group.map((rank, index) => ({
    ...rank,
    status: index === 0 ? statusAt(5) : null,
    gpuWork: { at: now, sampledAt: now - 20 + index, watts: 600, isWaiting: false },
  }));
  const output = { status: "read", logs: [] } as const;
  const outcome = composeOutcome({ group: ranks, hasRestarted: false, output, faults: [], said: null });
  expect(outcome).toMatchObject({ lastStepAt: now - 1, gpuWorkedAt: now - 19 });
});
