import { join } from "node:path";
import { libraryCases, type RunCase } from "@ringrift/e2e/training/cases";
import { type Outcome, watchCases } from "@ringrift/e2e/training/watch-cases";
import type { Figure } from "../figure.ts";
import { trainersFolder } from "../peers/programs.ts";

/** Real jobs that use a training library. All at once would take two cores minutes to load, before a hang of 3.5 minutes could begin. */
export async function runWith(library: "lightning" | "trainer" | "others"): Promise<Figure[]> {
  const cases = libraryCases.filter(
    ({ command }) => (/lightning|trainer/.exec(command)?.[0] ?? "others") === library,
  );
  return await caseFigures(cases, join(trainersFolder, "bin/python"));
}

async function caseFigures(cases: readonly RunCase[], python: string): Promise<Figure[]> {
  const outcomes = await watchCases(cases, python);
  for (const { runCase, told, output } of outcomes.filter(({ isRight }) => !isRight))
    console.error(`  ${runCase.command} was reported as: ${told.join(" | ")}\n${output}`);
  const right = (name: string, some: readonly Outcome[]): Figure[] =>
    some.length === 0
      ? []
      : [{ name, unit: `of ${some.length}`, value: some.filter(({ isRight }) => isRight).length }];
  const slowest = (name: string, pattern: RegExp): Figure[] => {
    const runs = outcomes.flatMap((one) =>
      pattern.test(one.runCase.command) ? (one.stuckAfterSeconds ?? []) : [],
    );
    return runs.length === 0 ? [] : [{ name, unit: "s", value: Math.max(...runs), runs }];
  };
  return [
    right(
      "reported_runs_right",
      outcomes.filter(({ runCase }) => runCase.isReported),
    ),
    right(
      "other_runs_right",
      outcomes.filter(({ runCase }) => !runCase.isReported),
    ),
    slowest("hang_after_an_evaluation_told_seconds", /after-an-evaluation/),
    slowest(
      "hang_outside_the_loop_told_seconds",
      /after-the-loop|between-loops|its-start|one-does-not|end-hangs/,
    ),
  ].flat();
}
