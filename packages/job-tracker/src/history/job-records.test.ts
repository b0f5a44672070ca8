import type { EventDataByName, ListedEvent, PastJob } from "@ringrift/protocol";
import type { JobHang, JobOutcome } from "@ringrift/protocol/internal";
import { jobOutcome } from "@ringrift/protocol/test-kit";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { jobProjection } from "./job-records.ts";

const composePastJobs = (events: readonly ListedEvent[]): readonly PastJob[] =>
  jobProjection("1")
    .compose(events)
    .map(({ body }) => body.job)
    .sort((a, b) => b.endedAt - a.endedAt);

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
      outcome: "failed",
      why: "rank 9 on gpu-2 exited first: killed by the kernel: out of memory",
      step: 400,
      loss: 2,
      checkpoint,
      lostGpuHours: 8.14,
      diagnosis: expect.objectContaining({ verdict: "job", rank: 9 }),
    },
  ]);
});

it("lists a job that ran again on its own, the last one first", () => {
  const jobs = composePastJobs([
    ended("gpu-1", 0, { failed: false }),
    ended("gpu-1", 60, { startedAt: start + 10 }),
    ended("gpu-2", 900, { startedAt: start + 100 }),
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

const recorded = (
  nodeId: string,
  from: number,
  to: number,
  fields: Partial<JobOutcome> = {},
): ListedEvent => ({
  ...ended(nodeId, to + 12),
  name: "JOB_OUTCOME",
  data: { ...jobOutcome(nodeId, start + to, { startedAt: start + from, ...fields }) },
});
const spans = (events: readonly ListedEvent[]): readonly unknown[] =>
  composePastJobs(events).map(({ nodes, endedAt, failed }) => [nodes.join(), endedAt - start, failed]);

it("keeps one record for a partial exit, however much later the other nodes follow", () => {
  expect(spans([recorded("gpu-1", 0, 100), recorded("gpu-2", 0, 9000, { failed: null })])).toEqual([
    ["gpu-1,gpu-2", 9000, true],
  ]);
});

it("forgets a node's failure if its ranks rejoined the running job", () => {
  const completed = { failed: false };
  const events = [
    recorded("gpu-1", 0, 100),
    recorded("gpu-1", 200, 900, completed),
    recorded("gpu-2", 0, 900, completed),
  ];
  expect(spans(events)).toEqual([["gpu-1,gpu-2", 900, false]]);
});

it("joins a user's runs on two nodes only if their ranks meet", () => {
  const job = { kind: "user", id: "alice", name: "", user: "alice" } as const;
  const runs = (meeting: string) => [
    recorded("gpu-1", 0, 90, { job, meeting: "a:1" }),
    recorded("gpu-2", 0, 90, { job, meeting }),
  ];
  expect([spans(runs("a:1")).length, spans(runs("b:1")).length]).toEqual([1, 2]);
});

it("composes the same attempts in any order of arrival", async () => {
  const events = [
    // The first attempt loses gpu-2, which reports a restart hours later, during the second attempt.
    recorded("gpu-2", 0, 100, { nodeLoss: "down", failed: null }),
    recorded("gpu-1", 0, 700),
    ended("gpu-1", 712, { startedAt: start, failed: true }),
    recorded("gpu-2", 0, 9000, { nodeLoss: "restarted", lastSeenAt: start }),
    recorded("gpu-1", 705, 20_000, { failed: null }),
    { ...recorded("gpu-1", 705, 20_000, { failed: false }), time: start + 21_000 },
    recorded("gpu-3", 706, 20_001, { failed: false }),
  ];
  const expected = composePastJobs(events);
  expect(spans(events)).toEqual([
    ["gpu-1,gpu-3", 20_001, false],
    ["gpu-1,gpu-2", 700, true],
  ]);
  expect(expected[1]?.diagnosis).toMatchObject({ verdict: "node", node: "gpu-2" });
  await fc.assert(
    fc.property(fc.shuffledSubarray(events, { minLength: events.length }), (shuffled) => {
      expect(composePastJobs(shuffled)).toEqual(expected);
    }),
    { seed: 81 },
  );
});

it("reports no outcome for a job whose only node went down", () => {
  const [job] = composePastJobs([
    recorded("gpu-1", 0, 100, { nodeLoss: "down", failed: null, reason: "gpu-1 stopped responding." }),
  ]);
  expect(job).toMatchObject({ failed: null, why: "gpu-1 stopped responding." });
  expect(job?.diagnosis).toBeUndefined();
});

const logged = (rule: string, rank: number | null, exception?: string): Partial<JobOutcome> => ({
  logs: [[{ rule, rank, line: 1, severity: "fatal", ...(exception && { exception }) }]],
});

describe("a hang", () => {
  const stalled = { rank: 9, pid: 7, state: "running", why: "has an idle GPU" } as const;
  const hang = (fields: Partial<JobHang> = {}, name = "JOB_HUNG"): ListedEvent => ({
    ...ended("gpu-2", 160),
    name,
    data: {
      job: jobOutcome("", 0).job,
      nodeId: "gpu-2",
      since: start + 100,
      detectedAt: start + 160,
      step: 400,
      stalled,
      ...fields,
    },
  });
  const after = (fields: Partial<JobOutcome>, hangs = [hang()]) =>
    composePastJobs([...hangs, recorded("gpu-2", 0, 900, { step: 400, ...fields })])[0];
  const gpuLost = (second: number): Partial<JobOutcome> => ({
    faults: [
      {
        kind: "gpu_needs_reset",
        subject: "gpu:0",
        severity: "critical",
        summary: "Xid",
        at: start + second,
        link: "gpu",
        rank: 9,
      },
    ],
  });

  it.each<[string, Partial<JobOutcome>]>([
    ["a collective timeout", logged("collective_timeout", 8)],
    ["a victim's exception", logged("exception", 8, "KeyError")],
    ["a kill", { failed: null }],
    ["a cancellation", { failed: null, scheduler: { state: "cancelled" } }],
    ["the time limit", { scheduler: { state: "timeout" } }],
    ["a requeue", logged("requeued", null)],
    ["a later reboot", { nodeLoss: "restarted" }],
    ["a later GPU fault", gpuLost(899)],
  ])("decides the verdict after %s", (_, fields) => {
    expect(after(fields)).toMatchObject({
      failed: true,
      why: "The job was stuck: rank 9 on gpu-2 has an idle GPU",
      diagnosis: { verdict: "job", rank: 9, node: "gpu-2" },
    });
  });

  it("is explained by a fault that began with it", () => {
    expect(after(gpuLost(99))?.diagnosis).toMatchObject({ verdict: "node", summary: "Xid" });
  });

  it("blames nobody without a stalled rank", () => {
    expect(after({}, [hang({ stalled: null })])?.diagnosis).toMatchObject({ verdict: "unknown", node: null });
  });

  it("explains nothing after the job has resumed, completed or been restarted", () => {
    const jobs = [
      after({ step: 450 }),
      after({ step: null }, [hang(), hang({}, "JOB_RESUMED")]),
      after({ failed: false }),
      after({ startedAt: start + 170 }),
    ];
    expect(jobs.map((job) => job?.hungSince ?? 0)).toEqual([0, 0, 0, 0]);
  });
});

it("fails a job that ends with a lasting invalid loss, even if it exits cleanly", () => {
  const summary = (invalidLossSeconds: number) =>
    composePastJobs([recorded("gpu-1", 0, 900, { failed: false, loss: "NaN", invalidLossSeconds })])[0]
      ?.diagnosis?.summary;
  expect([summary(300), summary(1)]).toEqual(["The loss became NaN", undefined]);
});

it("takes the last step and the lost work from the log, unless a rank reported steps", () => {
  const checkpoint = { step: 40, at: start };
  const logged = recorded("gpu-1", 0, 900, { gpus: 8, log: { step: 50 }, loss: 3, checkpoint });
  expect(composePastJobs([logged])).toMatchObject([
    { step: 50, loss: 3, lostGpuHours: 2, log: { epoch: null } },
  ]);
  const [job] = composePastJobs([logged, recorded("gpu-2", 0, 900, { step: 7, loss: 2 })]);
  expect([job?.step, job?.loss, job?.checkpoint, job?.log]).toEqual([7, 2, null, undefined]);
});

describe("restarts", () => {
  const loop = (fieldsOf: (index: number) => Partial<JobOutcome>, seconds = 100, node = "gpu-1") =>
    [0, 1, 2, 3].map((index) =>
      recorded(node, index * seconds, (index + 1) * seconds - 1, { pid: index, ...fieldsOf(index) }),
    );

  it.each<[string, (index: number) => Partial<JobOutcome>, number, number, number]>([
    ["crashes at one step", () => ({ step: 50 }), 100, 3, 3],
    ["crashes within seconds", () => ({}), 3, 3, 3],
    ["long attempts without steps", () => ({}), 3600, 3, 0],
    ["later steps", (index) => ({ step: 50 * index }), 100, 3, 0],
    ["new checkpoints", (index) => ({ step: 50, checkpoint: { step: index, at: start } }), 100, 3, 0],
    ["crashes at one logged step", () => ({ log: { step: 50 } }), 100, 3, 3],
    ["long attempts with a stale logged step", () => ({ log: { step: 50 } }), 3600, 3, 0],
    ["later logged epochs", (epoch) => ({ log: { step: 50, epoch } }), 100, 3, 0],
    ["preemptions", () => ({ scheduler: { state: "preempted" } }), 100, 3, 0],
    ["successful runs", () => ({ failed: false }), 100, 0, 0],
    ["different scripts", (index) => ({ command: `${index}.py` }), 100, 0, 0],
  ])("are counted for %s", (_, fieldsOf, seconds, ...expected) => {
    const jobs = composePastJobs(loop(fieldsOf, seconds));
    expect([jobs.length, jobs[0]?.restarts ?? 0, jobs[0]?.restartsWithoutProgress ?? 0]).toEqual([
      4,
      ...expected,
    ]);
  });

  it("stay separate on several nodes, even if one node missed a launch", () => {
    const events = [...loop(() => ({}), 20).slice(1), ...loop(() => ({}), 20, "gpu-2")];
    expect(composePastJobs(events).map(({ nodes, endedAt }) => `${nodes.length} ${endedAt - start}`)).toEqual(
      ["2 79", "2 59", "2 39", "1 19"],
    );
  });

  it("inherit the checkpoint, and lose only their own time", () => {
    const checkpoint = { step: 40, at: start + 60 };
    const [last] = composePastJobs(loop((index) => (index === 0 ? { checkpoint } : {}), 3601));
    expect(last).toMatchObject({ checkpoint, lostGpuHours: 8 });
  });
});

it("counts the work since an invalid loss as lost, despite later checkpoints", () => {
  const fields = {
    loss: "NaN",
    invalidLossSeconds: 3600,
    checkpoint: { step: 9, at: start + 7200 },
  } as const;
  expect(composePastJobs([recorded("gpu-1", 0, 7200, fields)])).toMatchObject([{ lostGpuHours: 8 }]);
});

it.each([
  ["bob", ["alice false", "bob true"]],
  ["1001", ["alice true"]],
])("keeps a job ID that %s uses on another node apart only if that is another user", (user, expected) => {
  const job = { kind: "slurm", id: "4711", name: "", user } as const;
  const jobs = composePastJobs([
    ended("gpu-1", 30, { failed: false }),
    ended("gpu-2", 0, { job, failed: true }),
  ]);
  expect(jobs.map((each) => `${each.user} ${each.failed}`)).toEqual(expected);
});

it("lists a cause from the output although the verdict is unknown", () => {
  const logs = [[{ rule: "collective_timeout", line: 1, rank: 0 }]];
  const data = {
    ...jobOutcome("gpu-1", start, { failed: true, reason: "Slurm: failed", first: null, logs }),
  };
  const [job] = composePastJobs([{ ...ended("gpu-1", 0), name: "JOB_OUTCOME", data }]);
  expect(job).toMatchObject({
    why: expect.stringMatching(/timed out.*; Slurm: failed/),
    diagnosis: { verdict: "unknown" },
  });
});

it("does not claim simultaneous exits for a rank that exited without a known error", () => {
  const first = { rank: 0, pid: 7, at: start, how: "" };
  const [job] = composePastJobs([ended("gpu-1", 10, { failed: true, ranks: 1, first })]);
  expect(job?.why).toBe(job?.diagnosis?.summary);
});

it("marks a record as partial until it has all ranks", () => {
  const events = [recorded("gpu-1", 0, 100), recorded("gpu-2", 0, 100)];
  const marks = (count: number) =>
    jobProjection("1")
      .compose(events.slice(0, count))
      .map(({ body }) => body.isPartial);
  expect([marks(1), marks(2)]).toEqual([[true], [undefined]]);
});
