import type { LogProgress } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import { describeHang } from "../hangs.ts";
import { JobCurves } from "../job-curves.ts";
import { jobProblem } from "../job-faults.ts";
import { progressOf } from "../jobs.ts";
import type { RunningJob } from "../running-jobs.ts";
import { judgeRun } from "./judge-run.ts";
import type { JobRun } from "./placed-rank.ts";
import { logAt, now, rankAt, runOf } from "./rank.test.kit.ts";

const ranksWith = (...loads: ("full" | "idle")[]): JobRun["ranks"] =>
  loads.map((kind, rank) =>
    rankAt(rank, { progress: null, load: { kind, at: now - 200, usualWatts: null } }),
  );

function jobWith(logs: Partial<LogProgress>[], fields: Partial<JobRun> = {}): RunningJob {
  const run = runOf(ranksWith("full", "full"), {
    logs: logs.map((log, index) => ({ ...logAt(log), node: `gpu-${index}` })),
    ...fields,
  });
  const owner = { kind: "slurm", id: "7", name: "", user: "ann" } as const;
  return { owner, command: "", nodes: ["gpu-0"], run, judged: judgeRun(run, now) };
}

it("shows the step, rate and loss of the log with their times", () => {
  expect(jobWith([{}]).judged).toMatchObject({
    motion: "moving",
    step: 900,
    stepAt: now - 5,
    stepsPerMinute: 60,
    loss: 1.5,
    log: { lossAt: now - 40 },
  });
});

it.each([
  ["is not instrumented", ranksWith("full")],
  ["reports only its steps", [rankAt(0, { progress: { loss: null } })]],
])("shows the printed NaN of a job that %s, and alerts once it is confirmed", (_, ranks) => {
  const overflow = jobWith([{ loss: null, unconfirmedLoss: "NaN" }], { ranks });
  expect(progressOf(overflow, 0)).toMatchObject({ loss: "NaN", isLossUnconfirmed: true });
  expect(jobProblem(overflow, now)).toBeNull();
  const lasting = jobWith([{ loss: "NaN", invalidLossSince: now - 40 }], { ranks });
  expect(jobProblem(lasting, now)).toMatchObject({ kind: "loss_invalid", ageSeconds: 40 });
});

it("prefers the reports of ringrift.py", () => {
  const { step, loss, log } = jobWith([{ loss: "NaN" }], { ranks: [rankAt(0)] }).judged;
  expect([step, loss, log]).toEqual([400, 2, undefined]);
});

it.each([{ stepAt: now - 86_400 }, { advanced: 0 }])("takes %o for neither a hang nor training", (log) => {
  const job = jobWith([log]);
  expect(job.judged).toMatchObject({ motion: "unknown", step: 900, stepsPerMinute: null });
  expect(jobProblem(job, now)).toBeNull();
});

it("overrides the GPUs' signs of a hang only with a later step", () => {
  const ranks = ranksWith("full", "idle");
  expect(jobProblem(jobWith([{}], { ranks }), now)).toBeNull();
  const hung = jobWith([{ stepAt: now - 190, intervalSeconds: 500 }], { ranks });
  expect(jobProblem(hung, now)?.kind).toBe("job_may_be_stuck");
  expect(describeHang(hung, now, 0)?.step).toBeNull();
});

it.each<[string, Partial<LogProgress>, number]>([
  ["its last logged step, if the GPUs showed it late", { stepAt: now - 300 }, 300],
  ["a checkpoint after that step", { stepAt: now - 300, checkpoint: { step: 900, at: now - 280 } }, 280],
  ["the GPUs, if the next line was not yet overdue", { stepAt: now - 300, intervalSeconds: 60 }, 200],
  ["the GPUs, if the log had long been silent", { stepAt: now - 900 }, 200],
])("dates a hang by %s", (_, log, secondsAgo) => {
  const hung = jobWith([log], { ranks: ranksWith("full", "idle") });
  expect(describeHang(hung, now, 0)?.since).toBe(now - secondsAgo);
});

it("warns of an invalid loss, and names the checkpoint before it", () => {
  const [validCheckpoint, checkpoint] = [
    { step: 500, at: now - 400 },
    { step: 850, at: now - 50 },
  ];
  const job = jobWith([{}, { loss: "NaN", invalidLossSince: now - 90, checkpoint, validCheckpoint }]);
  expect(jobProblem(job, now)).toMatchObject({
    kind: "loss_invalid",
    ageSeconds: 90,
    action: expect.stringContaining("step 500"),
  });
});

it("combines one node's checkpoints with another's steps, but not independent runs", () => {
  const checkpoint = { step: 800, at: now - 100 };
  expect(jobWith([{ step: null, stepAt: null, loss: null, checkpoint }, {}]).judged).toMatchObject({
    step: 900,
    checkpoint,
  });
  expect(jobWith([{}, { step: 3 }], { isOneRun: false }).judged.step).toBeNull();
});

it("charts a steady rate for output that arrives in bursts", () => {
  const curves = new JobCurves();
  for (let at = 0; at <= 600; at += 15) {
    const step = at - (at % 300);
    curves.record(new Map([["7", jobWith([{ step, stepAt: now + step }])]]), now + at);
  }
  expect(curves.points("7").map(([, , rate]) => rate)).toEqual([null, 60, 60]);
});
