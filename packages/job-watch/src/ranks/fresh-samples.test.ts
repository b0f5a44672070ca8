import { expect, it } from "vitest";
import { needsFreshGpuSamples } from "./fresh-samples.ts";
import { nextRanks } from "./next-ranks.test.kit.ts";
import { toNodeRuns } from "./next-ranks.ts";
import { readingOf, statusAt } from "./rank.test.kit.ts";

const status = statusAt(50);
const start = status.phaseAt;

it.each([
  ["a busy rank without steps", null, 1, []],
  ["an idle rank without steps", null, 0, [5, 40, 200]],
  ["a busy rank whose steps stop", status, 1, [40, 200]],
  ["an idle rank whose steps stop", status, 0, [40, 200]],
])("requests samples for %s only while its state is in doubt", (_, status, utilizationRatio, expected) => {
  const readings = [readingOf(0, { status })];
  const gpus = [{ busId: "gpu-0", utilizationRatio, powerWatts: 600 }];
  const runs = toNodeRuns(
    nextRanks([], { readings, gpus, lastWords: () => null, outOfMemory: new Set() }, start),
    start,
  );
  expect([5, 40, 200, 400].filter((age) => needsFreshGpuSamples(runs, start + age))).toEqual(expected);
});
