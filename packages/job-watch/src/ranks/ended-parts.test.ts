import { expect, it } from "vitest";
import { endedParts } from "./ended-parts.ts";
import { endedRank, type KnownRank, type RankReading, seenRank } from "./known-rank.ts";
import { now, owner, readingOf, statusAt } from "./rank.test.kit.ts";

function gone(fields: Partial<RankReading> = {}, rank = 1): KnownRank {
  const reading = readingOf(rank, { meeting: "gpu-1:29500", status: statusAt(9), ...fields });
  return endedRank(seenRank(undefined, reading, undefined, now), null, now);
}

it("Ranks that have ended here are kept for an hour", () => {
  const parts = endedParts([], [gone()], now);
  expect(parts).toMatchObject([{ id: "4711", ranks: [{ rank: 1, process: "ended" }] }]);
  expect(endedParts(parts, [], now + 3000)).toEqual(parts);
  expect(endedParts(parts, [], now + 3600)).toEqual([]);
});

it("None is kept for which no rank can wait", () => {
  const { meeting: _, ...task } = gone();
  expect(endedParts([], [task], now)).toEqual([]);
  expect(endedParts([], [gone({}, 0), gone({}, 1)], now)).toEqual([]);
});

it("Of pods without numbers, those are kept that have failed", () => {
  const failed = gone({ rank: null, world: null, pod: owner });
  expect(endedParts([], [failed], now)).toHaveLength(1);
  expect(endedParts([], [{ ...failed, end: "" }], now)).toEqual([]);
});

it("Of many runs, the last 128 ranks are kept", () => {
  const ofRun = (_: unknown, id: number): readonly KnownRank[] =>
    Array.from({ length: 8 }, (_, rank) => gone({ owner: { ...owner, id: String(id) }, world: 16 }, rank));
  const ids = endedParts([], Array.from({ length: 20 }, ofRun).flat(), now).map(({ id }) => id);
  expect([ids.length, ids.at(0), ids.at(-1)]).toEqual([16, "4", "19"]);
});

it.each([true, false])("Ended ranks still show whether their job appends to its output: %s", (appends) => {
  expect(endedParts([], [{ ...gone(), appendsOutput: appends, uid: 1000 }], now)).toMatchObject([
    { requeue: { target: "4711", appends, uid: 1000 } },
  ]);
});
