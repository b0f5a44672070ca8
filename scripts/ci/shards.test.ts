import { expect, it } from "vitest";
import { estimateSeconds, splitTests, type TestFile } from "./shards.ts";

const file = (seconds: number, isExclusive: boolean = false): TestFile => ({
  path: `${seconds}.test.ts`,
  suite: { name: "example", tier: "full", include: [], needs: [], isExclusive },
  seconds,
});

it("balances by duration, and allows for exclusive files and the default run", () => {
  const files = [file(600), file(600, true), ...Array.from({ length: 15 }, () => file(200))];
  expect(splitTests(files, 4).map(estimateSeconds)).toEqual([0, 600, 600, 600]);
});
