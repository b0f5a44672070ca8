import { expect, it } from "vitest";
import { estimateSeconds, shardCount, splitTests, type TestFile, testFiles } from "./shards.ts";
import { suites } from "./suites.ts";

const file = (seconds: number, isExclusive: boolean = false): TestFile => ({
  path: `${seconds}.test.ts`,
  suite: { name: "example", tier: "full", include: [], needs: [], isExclusive },
  seconds,
});

it("balances by duration, and allows for exclusive files and the default run", () => {
  const files = [file(600), file(600, true), ...Array.from({ length: 15 }, () => file(200))];
  expect(splitTests(files, 4).map(estimateSeconds)).toEqual([0, 600, 600, 600]);
});

it("fits each shard of the full tier into 20 minutes, by the recorded durations", () => {
  const [first, ...others] = splitTests(testFiles(suites.filter(({ tier }) => tier === "full")), shardCount);
  // The default run fills the first shard.
  expect(first).toEqual([]);
  expect(Math.max(...others.map(estimateSeconds))).toBeLessThanOrEqual(1200);
});
