import { expect, it } from "vitest";
import { endedRank, type KnownRank, type RankReading, seenRank } from "./known-rank.ts";
import { now, readingOf } from "./rank.test.kit.ts";
import { supersededLaunches } from "./relaunches.ts";

/** Its PID is `from * 10 + rank`. Without `to`, it is still running. */
function process(rank: number, from: number, to?: number, fields: Partial<RankReading> = {}): KnownRank {
  const reading = readingOf(rank, {
    pid: from * 10 + rank,
    startTicks: from * 100 + rank,
    startedAt: now + from,
    meeting: "a:1",
    ...fields,
  });
  const seen = seenRank(undefined, reading, undefined, now + (to ?? 100));
  return to === undefined ? seen : endedRank(seen, null, now + 100);
}
const launch = (from: number, to?: number, fields: Partial<RankReading> = {}) =>
  [0, 1].map((rank) => process(rank, from, to, fields));
const pids = (...processes: KnownRank[]): string[] =>
  supersededLaunches(processes).map((group) => group.map(({ pid }) => pid).join());
const script = { rank: null, world: null, gpus: [], command: "torchrun" };

it("separates launches that are seconds apart, while their launcher keeps running", () => {
  expect(
    pids(process(0, 0, undefined, script), ...launch(1, 3), ...launch(4, 6, { gpus: [] }), ...launch(7)),
  ).toEqual(["10,11", "40,41"]);
});

it("ends a launch no later than the next one starts", () => {
  expect(supersededLaunches([...launch(1, 7), ...launch(7)])[0]?.[0]).toMatchObject({
    aliveAt: now + 6,
    processAt: now + 7,
  });
});

it("keeps a launcher that a shell repeats together with its workers", () => {
  expect(
    pids(process(0, 1, 9, script), ...launch(5, 8, { gpus: [] }), process(0, 10, undefined, script)),
  ).toEqual(["10,50,51"]);
});

it("follows a user's run to another port", () => {
  const owner = { kind: "user", id: "ada", name: "", user: "ada" } as const;
  expect(pids(...launch(1, 3, { owner }), ...launch(4, undefined, { owner, meeting: "a:2" }))).toEqual([
    "10,11",
  ]);
});

it("finds no new launch in a rank that restarts alone or starts late, or in a rank's workers", () => {
  expect(pids(process(0, 1), process(1, 1, 5), process(1, 9))).toEqual([]);
  expect(pids(process(0, 1, 5), process(1, 9))).toEqual([]);
  expect(pids(process(0, 1), process(0, 3, 5), process(0, 9))).toEqual([]);
});
