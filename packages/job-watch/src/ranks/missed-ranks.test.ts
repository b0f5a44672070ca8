import { expect, it } from "vitest";
import { missedRanks } from "./missed-ranks.ts";
import { nextRanks } from "./next-ranks.test.kit.ts";
import { now, readingOf, statusAt } from "./rank.test.kit.ts";
import type { StatusFile } from "./status-files.ts";

const readings = [readingOf(0, { status: statusAt(3) })];
const ranks = nextRanks([], { readings, lastWords: () => null, outOfMemory: new Set(), gpus: [] }, now);
const seen: StatusFile = { pid: 100, uid: 7, goneAt: null, wasSeen: true, status: statusAt(3) };
const last = statusAt(2, { rank: 1, startTicks: 1001, end: { at: now - 1, text: "KeyError: 7" } });
const missed = (fields: Partial<StatusFile>) =>
  missedRanks(ranks, [seen, { pid: 101, uid: 7, goneAt: now, wasSeen: false, status: last, ...fields }], now);

it("gives a rank that ended before the first look to the run that lacks it", () => {
  expect(missed({})).toMatchObject([
    { pid: 101, rank: 1, owner: { id: "4711" }, process: "ended", end: "KeyError: 7" },
  ]);
});

it.each<[string, Partial<StatusFile>]>([
  ["another user", { uid: 8 }],
  ["another time", { status: { ...last, startTicks: 9000 } }],
  ["another world", { status: { ...last, world: 3 } }],
  ["a number that the run has", { status: { ...last, rank: 0 } }],
])("leaves out one of %s", (_, fields) => {
  expect(missed(fields)).toEqual([]);
});

it("gives none to a job of pods, whose other ranks are on other nodes", () => {
  const ofPods = ranks.map((rank) => ({ ...rank, pod: rank.owner }));
  const file = { pid: 101, uid: 7, goneAt: now, wasSeen: false, status: last };
  expect(missedRanks(ofPods, [seen, file], now)).toEqual([]);
});
