import type { NodeRank, NodeRun } from "@ringrift/protocol";
import type { RankProgress } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import { joinRuns } from "./join-runs.ts";

const at = (step: number) => ({ step }) as RankProgress;
const rank = (pid: number, number: number | null, step: number | null = null): NodeRank => ({
  ...{ pid, rank: number, gpu: null, process: "running", processAt: 0, load: null },
  progress: step === null ? null : at(step),
});
const run = (id: string, world: number | null, ...ranks: NodeRank[]): NodeRun => ({
  ...{ kind: "slurm", id, name: "", user: null, command: "", seenAt: 0, startedAt: null },
  world,
  ranks,
});
const shown = (runs: readonly NodeRun[]) =>
  runs.map(({ id, world, ranks }) => [
    id,
    world,
    ...ranks.map((one) => [one.pid, one.rank, one.progress?.step]),
  ]);

it("A rank has what its status file says, else what it reported", () => {
  const seen = [run("1", null, rank(70, 0, 5), rank(71, 1)), run("2", null, rank(80, 0))];
  const reported = [run("1", 2, rank(0, 0, 400), rank(0, 1, 6))];
  expect(shown(joinRuns(seen, reported))).toEqual([
    ["1", 2, [70, 0, 5], [71, 1, 6]],
    ["2", null, [80, 0, undefined]],
  ]);
});

it("A run that only reports is in the list, and so is a rank that nobody sees", () => {
  const reported = [run("1", 2, rank(0, 1, 6)), run("3", null, rank(0, 0, 7))];
  expect(shown(joinRuns([run("1", 2, rank(70, 0, 5))], reported))).toEqual([
    ["1", 2, [70, 0, 5], [0, 1, 6]],
    ["3", null, [0, 0, 7]],
  ]);
});

it("A single process whose rank nothing says is the one that reports; of several, nobody can tell", () => {
  const reported = [run("1", null, rank(0, 0, 6))];
  expect(shown(joinRuns([run("1", null, rank(70, null))], reported))).toEqual([["1", null, [70, 0, 6]]]);
  const two = [run("1", null, rank(70, null), rank(71, null))];
  expect(shown(joinRuns(two, reported))).toEqual([
    ["1", null, [70, null, undefined], [71, null, undefined], [0, 0, 6]],
  ]);
});
