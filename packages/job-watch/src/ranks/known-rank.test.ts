import { rememberedRankSchema } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import { type KnownRank, recalledRank, rememberedRank, seenRank, toNodeRank } from "./known-rank.ts";
import { now, readingOf } from "./rank.test.kit.ts";
import { requeueEvidence } from "./run-requeue.ts";

it.each([true, false])("remembers across a reboot whether a rank appends to its output: %s", (appends) => {
  const rank = seenRank(undefined, { ...readingOf(0), uid: 1000, appendsOutput: appends }, undefined, now);
  const saved = rememberedRankSchema.parse(rememberedRank(rank));
  expect(requeueEvidence([recalledRank(saved, now)])).toEqual({ appends, uid: 1000 });
});

/** Each sample is a utilization and a power, and lasts 30 s. Null is a GPU that cannot be read. */
it.each<[string, (readonly [number, number] | null)[], object | undefined]>([
  [
    "computes",
    [
      [1, 600],
      [1, 400],
    ],
    undefined,
  ],
  [
    "always draws little power",
    [
      [1, 120],
      [1, 120],
    ],
    undefined,
  ],
  [
    "drops to a waiting power",
    [
      [1, 600],
      [1, 120],
    ],
    { at: now, isWaiting: true },
  ],
  [
    "waits until that is its usual power",
    [[1, 600], ...Array(20).fill([1, 120])],
    { at: now, isWaiting: true },
  ],
  [
    "hovers around a waiting power",
    [
      [1, 220],
      [1, 200],
    ],
    { at: now, isWaiting: false },
  ],
  [
    "resumes",
    [
      [1, 600],
      [1, 120],
      [1, 600],
    ],
    undefined,
  ],
  [
    "becomes idle",
    [
      [1, 600],
      [0, 70],
    ],
    { at: now, isWaiting: false },
  ],
  ["is lost", [[1, 600], [1, 600], null, null], { at: now + 30, isWaiting: false }],
])("reports when the GPU of a new job stopped computing if it %s", (_, samples, gpuStop) => {
  let rank: KnownRank | undefined;
  for (const [index, sample] of samples.entries()) {
    const [utilizationRatio = null, powerWatts = null] = sample ?? [];
    const gpu = { busId: "gpu-0", utilizationRatio, powerWatts, limitWatts: 700 };
    rank = seenRank(rank, readingOf(0), gpu, now + 30 * index);
  }
  expect(rank && toNodeRank(rank).gpuStop).toEqual(gpuStop);
});
