import { createHost, type Host } from "@ringrift/api/test-kit";
import { start } from "@ringrift/cluster-state/test-kit";
import { groupRanks } from "@ringrift/presentation/internal";
import type { GpuStatus, NodeRank, NodeRun } from "@ringrift/protocol";
import type { RankProgress } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";

const rank = (
  number: number,
  second: number,
  fields: Partial<NodeRank> = {},
  more: Partial<RankProgress> = {},
) => ({
  pid: 100 + number,
  rank: number,
  gpu: `gpu-${number}`,
  process: "running" as const,
  processAt: 0,
  load: { kind: "full" as const, at: 0, usualWatts: 640 },
  progress: {
    step: 400,
    stepAt: second,
    steps: 400,
    phase: "step" as const,
    phaseAt: second,
    stepSeconds: 2,
    longestStepSeconds: 3,
    ownSeconds: 0.1,
    longestCheckpointSeconds: null,
    longestEvaluationSeconds: null,
    pausedUntil: null,
    invalidLossSince: null,
    loss: 1.94321,
    checkpoint: { step: 300, at: second - 100 },
    ...more,
  },
  ...fields,
});
const run = (seenAt: number, ranks: readonly NodeRank[]): NodeRun => ({
  kind: "slurm",
  id: "4711",
  name: "llama",
  user: "alice",
  command: "python3 train.py",
  seenAt,
  startedAt: 0,
  world: 4,
  ranks,
});

/** Two nodes whose ranks made their last step at second 0; the report is of the given second. */
function reportAt(host: Host, second: number): void {
  // A report counts from the moment at which it was sent.
  const sent = { sentAt: start + second, full: true };
  const at = start;
  host.report("a", { ...sent, runs: [run(start + second, [rank(0, at), rank(1, at)])] });
  const data = { phase: "data" } as const;
  host.report("b", { ...sent, runs: [run(start + second, [rank(2, at, {}, data), rank(3, at)])] });
}

it("names a stuck array task by its array ID in the headline", () => {
  const host = createHost();
  for (let second = 0; second <= 70; second += 5) {
    host.at(second);
    const task = {
      ...run(start + second, [rank(0, start, {}, { phase: "data" }), rank(1, start)]),
      world: 2,
      arrayId: "4700_3",
    };
    host.report("a", { sentAt: start + second, full: true, runs: [task] });
  }
  expect(host.overview.status().headline.title).toMatch(/^Job 4700_3 is stuck/);
});

it("says of a stuck job which rank holds it up, in every answer, until it moves again", () => {
  const host = createHost();
  for (let second = 0; second <= 70; second += 5) {
    host.at(second);
    reportAt(host, second);
  }
  host.at(71);
  const { headline, faults } = host.overview.status();
  expect(headline.title).toBe("Job 4711 is stuck, all 2 nodes are usable");
  expect(headline.severity).toBe("critical");
  expect(headline.text).toContain(
    "Job 4711 is stuck: rank 2 on b is blocked in the data loader, for 71 s. Capture a stack trace",
  );
  expect(faults).toMatchObject([{ kind: "job_stuck", subject: "job:slurm:4711" }]);
  expect(host.overview.alerts()).toMatchObject([
    { kind: "job_stuck", state: "firing", node: null, since: start },
  ]);
  const detail = host.overview.job("4711");
  expect(detail?.headline).toEqual({
    tone: "critical",
    title: "Stuck for 71 s: rank 2 is blocked in the data loader",
    more: [
      "3 ranks waiting",
      "loss 1.943",
      "last checkpoint 3 min ago",
      "a restart now would lose 100 steps",
    ],
  });
  expect(detail?.ranks.map((one) => [one.rank, one.tone, one.doing])).toEqual([
    [2, "critical", "loading data"],
    [0, "ok", "waiting for other ranks"],
    [1, "ok", "waiting for other ranks"],
    [3, "ok", "waiting for other ranks"],
  ]);
  expect(detail?.points).toHaveLength(4);
  expect(detail?.points.at(-1)).toEqual([start + 60, 400, 0, 1.94321]);
  expect(host.overview.jobs().jobs.toArray()[0]?.progress).toMatchObject({
    motion: "stuck",
    stepsPerMinute: 0,
  });
  expect(host.overview.job("88")).toBeNull();

  const moving = run(
    start + 72,
    [0, 1, 2, 3].map((number) => rank(number, start + 72, {}, { step: 401 })),
  );
  host.report("a", { sentAt: start + 72, runs: [moving] });
  host.report("b", { sentAt: start + 72, runs: [] });
  host.at(73);
  expect(host.overview.status().headline.title).toBe("All 2 nodes are usable");
  expect(host.overview.job("job 4711")?.headline.title).toBe("Step 401, 30 steps/min");
});

it("says of a silent job what is known, and that it has ended as soon as all ranks have", () => {
  const host = createHost();
  host.at(0);
  const headlineWith = (fields: Partial<NodeRank>): unknown => {
    host.report("a", { sentAt: start, full: true, runs: [run(start, [rank(0, start, fields)])] });
    return host.overview.job("4711")?.headline;
  };
  expect(headlineWith({ progress: null })).toEqual({
    tone: "unknown",
    title: "Running on a",
    more: ["progress tracking is not enabled"],
  });
  expect(headlineWith({ process: "ended" })).toMatchObject({ title: "All ranks have exited" });
  expect(host.overview.job("4711")?.ranks).toMatchObject([{ doing: "", process: "exited" }]);
});

it("gives a rank that makes steps no time for what it does, and counts one step as one", () => {
  const host = createHost();
  host.report("a", {
    sentAt: start,
    runs: [run(start, [rank(0, start, {}, { step: 301, stepSeconds: 1 })])],
  });
  host.at(14);
  const detail = host.overview.job("4711");
  expect(detail?.headline.title).toBe("Step 301, 60 steps/min");
  expect(detail?.headline.more).toContain("a restart now would lose 1 step");
  expect(groupRanks(detail?.ranks ?? [])).toMatchObject([
    { name: "rank 0", doing: "computing", doingSince: null },
  ]);
  host.at(40);
  expect(host.overview.job("4711")?.ranks).toMatchObject([{ doingSince: start }]);
});

it("says how many ranks report steps where not all do", () => {
  const host = createHost();
  host.report("a", {
    sentAt: start,
    runs: [run(start, [rank(0, start), rank(1, start, { progress: null })])],
  });
  expect(host.overview.job("4711")?.headline.more).toContain("1 of 2 ranks reports steps");
  expect(host.overview.job("4711")?.withoutSteps).toBeUndefined();
});

it("does not tell a job with steps to report them when its reports are old", () => {
  const host = createHost();
  host.report("a", { sentAt: start, runs: [run(start, [rank(0, start)])] });
  host.at(50);
  expect(host.overview.job("4711")?.headline).toMatchObject({
    tone: "unknown",
    title: "Last seen on a",
    more: ["progress is currently unknown"],
  });
  expect(host.overview.job("4711")?.withoutSteps).toBeUndefined();
});

it("gives a rank that has ended no values of its GPU, and names a lost GPU by the number that it had", () => {
  const host = createHost();
  const values = { utilizationRatio: 0.99, powerWatts: 700 };
  const gpus = [
    { ...values, busId: "gpu-0", index: 0 },
    { ...values, busId: "gpu-1", index: 1 },
    { busId: "gpu-2", index: null, formerIndex: 2, utilizationRatio: null, powerWatts: null },
  ] as GpuStatus[];
  const ranks = [rank(0, start), rank(1, start, { process: "ended" }), rank(2, start)];
  host.at(0);
  host.report("a", { sentAt: start, full: true, gpus, runs: [run(start, ranks)] });
  const shown = host.overview.job("4711")?.ranks.map(({ gpu, gpuUse, watts }) => [gpu, gpuUse, watts]);
  expect(shown?.sort()).toEqual([
    [0, 0.99, 700],
    [1, null, null],
    [2, null, null],
  ]);
});

it("shows which ranks do something else where the signs contradict one another", () => {
  const host = createHost();
  const ranks = [0, 1, 2, 3].map((number) =>
    rank(number, start, {}, { step: number === 0 ? 399 : 400, phase: number === 2 ? "data" : "step" }),
  );
  host.at(70);
  host.report("a", { sentAt: start + 70, full: true, runs: [run(start + 70, ranks)] });
  const detail = host.overview.job("4711");
  expect(detail?.headline.title).toBe("Stuck for 70 s: no stalled rank identified");
  expect(detail?.ranks.map((one) => [one.rank, one.tone])).toEqual([
    [2, "warning"],
    [0, "ok"],
    [1, "ok"],
    [3, "ok"],
  ]);
});

it("gives the rank that works a row of its own, and keeps to the motions that older commands know", () => {
  const host = createHost();
  const work = { by: "files", from: start + 15, at: start + 240 } as const;
  const ranks = [0, 1, 2, 3].map((number) => rank(number, start, number === 0 ? { work } : {}));
  host.at(240);
  host.report("a", { sentAt: start + 240, full: true, runs: [run(start + 240, ranks)] });
  const detail = host.overview.job("4711");
  expect(detail?.headline).toMatchObject({ tone: "ok", title: "Busy, no step completed for 4 min" });
  expect(detail?.job.progress).toMatchObject({
    motion: "moving",
    work: "rank 0 on a is performing file I/O",
  });
  expect(groupRanks(detail?.ranks ?? []).map(({ name, doing }) => `${name}: ${doing}`)).toEqual([
    "rank 0: busy with file I/O",
    "3 others: waiting for other ranks",
  ]);
});

it("does not count on the last checkpoint after an invalid loss", () => {
  const host = createHost();
  const ranks = [rank(0, start, {}, { loss: "NaN", invalidLossSince: start - 200 })];
  host.report("a", { sentAt: start, full: true, runs: [run(start, ranks)] });
  host.at(1);
  expect(host.overview.job("4711")?.headline.more.at(-1)).toMatch(/^last checkpoint/);
});

const requeue = (target: string | null, appends = false): Partial<NodeRun> => ({
  requeue: { target, appends },
});

it.each<[string, Partial<NodeRun>, Partial<NodeRun>, string | null, boolean]>([
  ["a batch job", requeue("4711"), requeue("4711"), "4711", true],
  ["a job that appends", requeue("4711", true), {}, "4711", false],
  ["an array task that only one node recognizes", requeue("4711"), requeue("4711_2", true), "4711_2", true],
  ["a job that Slurm refuses to requeue", requeue("4711_2"), requeue(null), null, true],
  ["an array task without a verified target", {}, { arrayId: "4711_2" }, "4711_2", true],
  ["a possible array task without a verified target", {}, {}, null, true],
])("gives safe restart advice for %s", (_, a, b, target, warns) => {
  const host = createHost();
  const sent = { sentAt: start, full: true };
  const stalledAt = start - 100;
  host.report("a", {
    ...sent,
    runs: [
      {
        ...run(
          start,
          [0, 1, 2].map((number) => rank(number, stalledAt)),
        ),
        ...a,
      },
    ],
  });
  host.report("b", { ...sent, runs: [{ ...run(start, [rank(3, stalledAt, {}, { phase: "data" })]), ...b }] });
  host.at(1);
  expect(host.overview.job("4711")?.advice.at(-1)).toEqual({
    type: "restart_job",
    audience: "owner",
    text: `Restart the job from step 300.${warns ? " Copy its output first, because a restart can overwrite it." : ""}`,
    command: target && `scontrol requeue ${target}`,
  });
});

it("marks progress from a log with its age, in the list, the headline and the metrics", () => {
  const host = createHost();
  host.at(100);
  const log = {
    ...{ step: 900, stepAt: start + 88, advanced: 50, stepSeconds: 2, intervalSeconds: 10 },
    ...{
      loss: 1.5,
      lossAt: start + 60,
      invalidLossSince: null,
      pausedUntil: null,
      checkpoint: { step: 800, at: start + 50 },
    },
  };
  const runs = [{ ...run(start + 100, [rank(0, start, { progress: null })]), log }];
  host.report("a", { sentAt: start + 100, full: true, runs });
  expect(host.overview.jobs().jobs.toArray()[0]?.progress).toMatchObject({
    step: 900,
    log: { lossAt: start + 60 },
  });
  expect(host.overview.job("4711")?.headline).toEqual({
    tone: "ok",
    title: "Step 900, 30 steps/min",
    more: [
      "from log, 12 s ago",
      "loss 1.5 (from log, 40 s ago)",
      "last checkpoint 50 s ago",
      "a restart now would lose 100 steps",
    ],
  });
  const values = Object.fromEntries(
    [...host.overview.families()].map(({ name, samples }) => [name, samples[0]?.value]),
  );
  expect(values).toMatchObject({
    ringrift_job_step: 900,
    ringrift_job_log_step_age_seconds: 12,
    ringrift_job_log_loss_age_seconds: 40,
    ringrift_job_slow: undefined,
  });
});
