import type { JobOwner } from "@ringrift/protocol";
import { maxRanksPerRun, maxRunsPerNode, nodeReportSchema } from "@ringrift/protocol/internal";
import { describe, expect, it } from "vitest";
import { joinRuns } from "./join-runs.ts";
import { ReportedRuns } from "./reported-runs.ts";

const owner = (id: string): JobOwner => ({ kind: "slurm", id, name: "", user: "ada" });
const job = owner("4711");
const start = 1_800_000_000;

describe("a run that its trainer reports", () => {
  it("has step, loss and phase of each rank, and the agent can send it", () => {
    const runs = new ReportedRuns();
    runs.record("training", job, { step: 5, rank: 1, world: 2, loss: "nan" }, start);
    runs.record("training", job, { step: 6 }, start + 1);
    const [run] = runs.runs(start + 2);
    expect(run).toMatchObject({ ...job, world: 2, startedAt: start, seenAt: start + 1 });
    expect(run?.ranks.map(({ rank, progress }) => [rank, progress?.step, progress?.loss])).toEqual([
      [1, 5, "NaN"],
      [0, 6, null],
    ]);
    expect(nodeReportSchema.shape.runs.safeParse([run]).error).toBeUndefined();
  });

  it("says since when the loss is no number", () => {
    const runs = new ReportedRuns();
    const sinceAt = (second: number, loss?: number | string): number | null | undefined => {
      runs.record("training", job, { step: second, ...(loss === undefined ? {} : { loss }) }, start + second);
      return runs.runs(start + second)[0]?.ranks[0]?.progress?.invalidLossSince;
    };
    expect([sinceAt(1, 2), sinceAt(2, "NaN"), sinceAt(3, "inf"), sinceAt(4), sinceAt(5, 1)]).toEqual([
      null,
      start + 2,
      start + 2,
      start + 2,
      null,
    ]);
  });

  it("knows the time of a step, and the longest time between two reports", () => {
    const runs = new ReportedRuns();
    for (const [step, at] of [
      [0, 0],
      [100, 50],
      [200, 120],
    ] as const)
      runs.record("training", job, { step }, start + at);
    const progress = runs.runs(start + 120)[0]?.ranks[0]?.progress;
    expect(progress).toMatchObject({ step: 200, stepAt: start + 120, steps: 3, longestStepSeconds: 70 });
    expect(progress?.stepSeconds).toBeCloseTo(0.52);
  });

  it("does not count checkpoints and evaluations as slow steps", () => {
    const runs = new ReportedRuns();
    runs.record("training", job, { step: 1 }, start);
    runs.record("training", job, { step: 2 }, start + 1);
    runs.record("training", job, { state: "checkpoint" }, start + 2);
    expect(runs.runs(start + 3)[0]?.ranks[0]?.progress).toMatchObject({
      phase: "checkpoint",
      phaseAt: start + 2,
    });
    runs.record("training", job, { step: 3 }, start + 302);
    expect(runs.runs(start + 302)[0]?.ranks[0]?.progress).toMatchObject({
      phase: "step",
      longestStepSeconds: 1,
      longestCheckpointSeconds: 300,
      checkpoint: { step: 2, at: start + 302 },
    });
  });

  it("keeps a rank that is done while others go on, and is forgotten with the last one", () => {
    const runs = new ReportedRuns();
    for (const rank of [0, 1]) runs.record("training", job, { step: 9, rank }, start);
    runs.record("training", job, { state: "done", rank: 0 }, start + 1);
    expect(runs.runs(start + 1)[0]?.ranks).toHaveLength(2);
    runs.record("training", job, { state: "done", rank: 1 }, start + 2);
    expect(runs.runs(start + 2)).toEqual([]);
  });

  it("is forgotten after an hour without a report", () => {
    const runs = new ReportedRuns();
    runs.record("training", job, { step: 9 }, start);
    expect(runs.runs(start + 3600)).toHaveLength(1);
    expect(runs.runs(start + 3601)).toEqual([]);
  });

  it("begins with a step: a report without one is no training run", () => {
    const runs = new ReportedRuns();
    runs.record("data_sync", job, { success: true }, start);
    expect(runs.runs(start)).toEqual([]);
  });
});

it("There is one run for each owner, and no more runs and ranks than a node may report", () => {
  const runs = new ReportedRuns();
  for (let id = 0; id < maxRunsPerNode + 5; id += 1)
    runs.record("training", owner(`${id}`), { step: 1 }, start);
  runs.record("evaluation", owner("7"), { step: 1 }, start);
  const ids = runs.runs(start).map(({ id }) => id);
  expect(new Set(ids).size).toBe(ids.length);
  expect(ids.length).toBeLessThanOrEqual(maxRunsPerNode);
  for (let rank = 0; rank < maxRanksPerRun + 5; rank += 1)
    runs.record("training", job, { step: 1, rank }, start);
  expect(runs.runs(start).at(-1)?.ranks).toHaveLength(maxRanksPerRun);
});

it("keeps a user's run while another user fills the table", () => {
  const runs = new ReportedRuns();
  runs.record("training", job, { step: 1 }, start);
  for (let id = 0; id < 2 * maxRunsPerNode; id += 1)
    runs.record("training", { ...owner(`flood-${id}`), user: "mallory" }, { step: 1 }, start);
  const [own, ...flood] = runs.runs(start);
  expect(own).toMatchObject(job);
  const seen = [...flood, ...flood].map((run, index) => ({ ...run, id: `seen-${index}` }));
  expect(joinRuns(seen, runs.runs(start))).toContainEqual(own);
});

it("remembers the last checkpoint that a finite loss covers", () => {
  const runs = new ReportedRuns();
  const reports = [
    { step: 20, loss: 1, state: "checkpoint" },
    { step: 21 },
    { step: 40, state: "checkpoint" },
    { step: 41 },
    { step: 50, loss: "NaN" },
  ];
  for (const report of reports)
    runs.record("training", { kind: "slurm", id: "1", name: "", user: null }, report, report.step);
  expect(runs.runs(50)[0]?.ranks[0]?.progress).toMatchObject({
    checkpoint: { step: 40 },
    validCheckpoint: { step: 20 },
  });
});
