import { globSync } from "node:fs";
import { repositoryRoot } from "../workspace.ts";
import { readDurations } from "./durations.ts";
import { fullTierWorkers, type Suite } from "./suites.ts";

export interface TestFile {
  readonly path: string;
  readonly suite: Suite;
  readonly seconds: number;
}

/** With this many shards, each fits the time budget. */
export const shardCount = 14;
/** The first shard also contains the default run. */
const defaultRunSeconds = 1200;
const unmeasuredSeconds = 180;

export function testFiles(selected: readonly Suite[]): TestFile[] {
  const durations = readDurations();
  return selected.flatMap((suite) =>
    globSync([...suite.include], { cwd: repositoryRoot })
      .sort()
      .map((path) => ({ path, suite, seconds: durations[path] ?? unmeasuredSeconds })),
  );
}

/** Workers take the longest file first, and exclusive files follow one by one. */
export function estimateSeconds(files: readonly TestFile[]): number {
  const workers: number[] = Array(fullTierWorkers).fill(0);
  let exclusive = 0;
  for (const { suite, seconds } of files.toSorted((a, b) => b.seconds - a.seconds)) {
    const earliest = Math.min(...workers);
    if (suite.isExclusive) exclusive += seconds;
    else workers[workers.indexOf(earliest)] = earliest + seconds;
  }
  return Math.max(...workers) + exclusive;
}

/** Gives each file, the costliest first, to the shard that then ends earliest. The result is the same on every machine. */
export function splitTests(files: readonly TestFile[], count: number): TestFile[][] {
  const shards = Array.from({ length: count }, (): TestFile[] => []);
  const costOf = ({ suite, seconds }: TestFile): number =>
    seconds * (suite.isExclusive ? fullTierWorkers : 1);
  for (const file of files.toSorted((a, b) => costOf(b) - costOf(a))) {
    const ends = shards.map(
      (shard, index) => estimateSeconds([...shard, file]) + (index === 0 ? defaultRunSeconds : 0),
    );
    shards[ends.indexOf(Math.min(...ends))]?.push(file);
  }
  return shards;
}
