import { expect, it } from "vitest";
import { endedParts } from "./ended-parts.ts";
import { endedRank, type KnownRank, type RankReading, seenRank } from "./known-rank.ts";
import { now, owner, readingOf, statusAt } from "./rank.test.kit.ts";

function gone(fields: Partial<RankReading> = {}): readonly KnownRank[] {
  const reading = readingOf(1, { meeting: "gpu-1:29500", status: statusAt(9), ...fields });
  return [endedRank(seenRank(undefined, reading, undefined, now), null, now)];
}

it("A run that has ended here is kept for an hour, or until it runs here again", () => {
  const parts = endedParts([], [gone()], [], now);
  expect(parts).toMatchObject([{ id: "4711", isOver: true, ranks: [{ rank: 1, process: "ended" }] }]);
  expect(endedParts(parts, [], [], now + 3000)).toHaveLength(1);
  expect(endedParts(parts, [], [], now + 3600)).toEqual([]);
  expect(endedParts(parts, [], parts, now + 60)).toEqual([]);
  expect(endedParts(parts, [gone()], [], now + 60)).toHaveLength(1);
});

it("None is kept for which no rank can wait, and only the last four", () => {
  const [{ meeting: _, ...task }] = gone() as [KnownRank];
  expect(endedParts([], [gone({ world: 1 })], [], now)).toEqual([]);
  expect(endedParts([], [[task]], [], now)).toEqual([]);
  const five = ["1", "2", "3", "4", "5"].map((id) => gone({ owner: { ...owner, id } }));
  expect(endedParts([], five, [], now).map(({ id }) => id)).toEqual(["2", "3", "4", "5"]);
});
