import type { EventDataByName, ListedEvent } from "@ringrift/protocol";
import { expect, it } from "vitest";
import { composePastJobs } from "./past-jobs.ts";

const start = 1_800_000_000;
type End = EventDataByName["JOB_ENDED"];
let seq = 0;
const ended = (nodeId: string, second: number, fields: Partial<End> = {}): ListedEvent => {
  seq += 1;
  return {
    seq,
    emitter: nodeId,
    start: 1,
    number: seq,
    time: start + second,
    epoch: null,
    name: "JOB_ENDED",
    data: {
      nodeId,
      job: { kind: "slurm", id: "4711", name: "llama", user: "alice" },
      startedAt: start - 7200,
      gpus: 8,
      ranks: 8,
      failed: null,
      first: null,
      step: 400,
      loss: 2,
      checkpoint: null,
      ...fields,
    } satisfies End,
  };
};

it("joins the ends of one job on its nodes, and names the rank that went first", () => {
  const checkpoint = { step: 300, at: start - 1800 };
  const first = (rank: number, second: number, how: string) => ({ rank, pid: 7, at: start + second, how });
  const jobs = composePastJobs([
    ended("gpu-1", 30, { failed: true, first: first(2, 20, "SIGTERM"), checkpoint }),
    ended("gpu-2", 32, { failed: true, first: first(9, 0, "killed by the kernel: out of memory") }),
  ]);
  expect(jobs).toEqual([
    {
      kind: "slurm",
      id: "4711",
      name: "llama",
      user: "alice",
      startedAt: start - 7200,
      endedAt: start + 32,
      nodes: ["gpu-1", "gpu-2"],
      gpus: 16,
      failed: true,
      why: "rank 9 on gpu-2 exited first: killed by the kernel: out of memory",
      step: 400,
      loss: 2,
      checkpoint,
      lostGpuHours: 8.14,
    },
  ]);
});

it("lists a job that ran again on its own, the last one first", () => {
  const jobs = composePastJobs([
    ended("gpu-1", 0, { failed: false }),
    ended("gpu-1", 60),
    ended("gpu-2", 900),
  ]);
  expect(jobs.map(({ endedAt, failed, lostGpuHours }) => [endedAt - start, failed, lostGpuHours])).toEqual([
    [900, null, null],
    [60, null, null],
    [0, false, null],
  ]);
});

it("leaves out events that it cannot read", () => {
  expect(composePastJobs([{ ...ended("gpu-1", 0), data: {} }])).toEqual([]);
});

it("does not know what a job has lost that marks no checkpoints", () => {
  expect(composePastJobs([ended("gpu-1", 0, { failed: true })])).toMatchObject([{ lostGpuHours: null }]);
});

it("takes what Slurm knew later for the same end", () => {
  const late = { failed: true, reason: "Slurm: timeout" };
  const jobs = composePastJobs([
    ended("gpu-1", 0, { failed: false }),
    ended("gpu-2", 2, { failed: false, reason: "Slurm: completed" }),
    ended("gpu-1", 7200, late),
  ]);
  expect(jobs).toMatchObject([{ endedAt: start + 2, gpus: 16, failed: true, why: late.reason }]);
});

it("names a rank that was killed before those that lost it, although its node saw that later", () => {
  const why = (killedAt: number): string | undefined =>
    composePastJobs([
      ended("gpu-1", 30, {
        failed: true,
        first: { rank: 0, pid: 7, at: start, how: "Connection reset by peer" },
      }),
      ended("gpu-2", 32, {
        failed: true,
        first: { rank: 1, pid: 7, at: start + killedAt, how: "killed, or crashed outside Python" },
      }),
    ])[0]?.why;
  expect(why(3)).toMatch(/^rank 1 on gpu-2 exited first/);
  expect(why(20)).toMatch(/^rank 0 on gpu-1 exited first/);
});

it("lists processes of unknown owners separately for each node, as when they were running", () => {
  const job = { kind: "unknown", id: "", name: "", user: null } as const;
  expect(composePastJobs([ended("gpu-1", 0, { job }), ended("gpu-2", 1, { job })])).toHaveLength(2);
});
