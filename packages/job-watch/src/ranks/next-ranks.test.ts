import { describe, expect, it } from "vitest";
import { type KnownRank, killedForMemory } from "./known-rank.ts";
import { nextRanks } from "./next-ranks.test.kit.ts";
import { type Look, toNodeRuns } from "./next-ranks.ts";
import { now, owner, readingOf, statusAt } from "./rank.test.kit.ts";

const nothing: Look = { readings: [], lastWords: () => null, outOfMemory: new Set(), gpus: [] };
const look = (known: readonly KnownRank[], at: number, fields: Partial<Look>): readonly KnownRank[] =>
  nextRanks(known, { ...nothing, ...fields }, at);
const both = [readingOf(1), readingOf(0)];

it("puts the processes of a job in the order of their ranks, with the state of each", () => {
  const ranks = look([], now, { readings: [readingOf(1, { letter: "T" }), readingOf(0)] });
  expect(toNodeRuns(ranks, now)).toMatchObject([
    {
      id: "4711",
      command: "train.py",
      seenAt: now,
      startedAt: now - 3600,
      world: 2,
      ranks: [
        { rank: 0, pid: 100, gpu: "gpu-0", process: "running", progress: null },
        { rank: 1, pid: 101, gpu: "gpu-1", process: "stopped", processAt: now },
      ],
    },
  ]);
});

it("says since when a rank is stopped, and tells one long wait for a disk from many short ones", () => {
  const state = (letter: string, waits: number | null) => ({ readings: [readingOf(0, { letter, waits })] });
  const since = (at: number, ...looks: readonly ReturnType<typeof state>[]): number | undefined => {
    let ranks: readonly KnownRank[] = [];
    for (const [index, fields] of looks.entries()) ranks = look(ranks, at + index * 5, fields);
    return ranks[0]?.processAt;
  };
  expect(since(now, state("T", null), state("T", null))).toBe(now);
  expect(since(now, state("D", 8), state("D", 8))).toBe(now);
  expect(since(now, state("D", 8), state("D", 9))).toBe(now + 5);
});

it("keeps a rank that has ended while others of its job go on, with what it said last", () => {
  const before = look([], now, { readings: both });
  const status = statusAt(40, { end: { at: now + 2, text: "RuntimeError: bad sample" } });
  const after = look(before, now + 5, { readings: [readingOf(0)], lastWords: () => status });
  expect(toNodeRuns(after, now + 5)[0]?.ranks[1]).toMatchObject({
    rank: 1,
    process: "ended",
    processAt: now + 2,
    end: "RuntimeError: bad sample",
    progress: { step: 40 },
  });
  expect(look(after, now + 7200, { readings: [readingOf(0)] })).toHaveLength(1);
});

it("names the kernel as the one that ended a rank, also when its log is read later", () => {
  const gone = look(look([], now, { readings: both }), now + 5, { readings: [readingOf(0)] });
  const told = look(gone, now + 10, { readings: [readingOf(0)], outOfMemory: new Set([101]) });
  expect(told.find(({ pid }) => pid === 101)?.end).toBe(killedForMemory);
});

it("keeps a rank that fails as soon as it begins, although starts are known to the second", () => {
  const begun = [0, 1].map((rank) => readingOf(rank, { startedAt: now + 1 }));
  const before = look([], now + 0.7, { readings: begun });
  expect(look(before, now + 0.9, { readings: begun.slice(0, 1) })).toHaveLength(2);
});

it("forgets the ranks of before when a launcher starts them again", () => {
  const gone = look(look([], now, { readings: both }), now + 5, {});
  const again = readingOf(0, { pid: 300, startedAt: now + 8 });
  expect(look(gone, now + 10, { readings: [again] }).map(({ pid }) => pid)).toEqual([300]);
});

it("leaves out a helper of the trainer that has ended, and keeps the work of others apart", () => {
  const telling = readingOf(0, { status: statusAt(3) });
  const bob = readingOf(5, { owner: { ...owner, id: "99", user: "bob" } });
  const helper = readingOf(1, { rank: null });
  const before = look([], now, { readings: [telling, helper, bob] });
  const runs = toNodeRuns(look(before, now + 5, { readings: [telling, bob] }), now + 5);
  expect(runs.map(({ id, ranks }) => [id, ranks.map(({ pid }) => pid)])).toEqual([
    ["4711", [100]],
    ["99", [105]],
  ]);
});

it("keeps an ended process of a job that says nothing, since it may have been a rank", () => {
  const after = look(look([], now, { readings: both }), now + 5, { readings: [readingOf(0)] });
  expect(toNodeRuns(after, now + 5)[0]?.ranks.map(({ process }) => process)).toEqual(["running", "ended"]);
});

it("names the command of a rank that tells its steps, and not that of its helper", () => {
  const readings = [readingOf(0, { command: "launcher" }), readingOf(1, { status: statusAt(3) })];
  expect(toNodeRuns(look([], now, { readings }), now)[0]?.command).toBe("train.py");
});

it("keeps the work of two unknown users apart, though neither has a name", () => {
  const ofUser = (rank: number, user: string) =>
    readingOf(rank, { owner: { kind: "unknown", id: "", name: "", user } });
  const readings = [ofUser(0, "1000"), ofUser(1, "1001"), ofUser(2, "1000")];
  expect(toNodeRuns(look([], now, { readings }), now).map(({ ranks }) => ranks.length)).toEqual([2, 1]);
});

describe("a new round of a launcher", () => {
  const old = [0, 1, 2].map((rank) => readingOf(rank, { world: 3, meeting: "a:1", status: statusAt(40) }));
  const fresh = (rank: number, world = 3) =>
    readingOf(rank, {
      pid: 300 + rank,
      startTicks: 9000,
      startedAt: now + 1,
      world,
      meeting: "a:1",
      status: statusAt(1),
    });
  const pidsAfter = (readings: Look["readings"]) =>
    toNodeRuns(look(look([], now, { readings: old }), now + 5, { readings }), now + 5)[0]?.ranks.map(
      ({ pid }) => pid,
    );

  it("replaces the old one between two looks, also with fewer ranks", () => {
    expect(pidsAfter([fresh(0), fresh(1), fresh(2)])).toEqual([300, 301, 302]);
    expect(pidsAfter([fresh(0, 2), fresh(1, 2)])).toEqual([300, 301]);
  });

  it("replaces a rank that no signal could end", () => {
    expect(pidsAfter([...old.slice(1, 2), fresh(0), fresh(1), fresh(2)])).toEqual([300, 301, 302]);
  });

  it("does not hide a rank that has not come back", () => {
    expect(pidsAfter([fresh(0), fresh(1)])).toEqual([300, 301, 102]);
  });
});

it("keeps a rank that has ended for as long as another one waits for it", () => {
  const readings = [0, 1].map((rank) => readingOf(rank, { status: statusAt(40) }));
  const gone = look(look([], now, { readings }), now + 5, { readings: readings.slice(1) });
  expect(look(gone, now + 7200, { readings: readings.slice(1) })).toHaveLength(2);
});

it("gives a rank that starts no phase, which an older server would take for a hang after a while", () => {
  const readings = [readingOf(0, { status: statusAt(0, { progress: null }) })];
  expect(toNodeRuns(look([], now, { readings }), now)[0]?.ranks).toMatchObject([
    { progress: null, isStarting: true },
  ]);
});

it("takes a process that stays after its last words for one that runs", () => {
  const readings = [readingOf(0, { status: statusAt(40, { end: { at: now, text: "" } }) })];
  const rankAt = (at: number) => toNodeRuns(look([], at, { readings }), at)[0]?.ranks[0];
  expect(rankAt(now + 5)?.process).toBe("ended");
  expect(rankAt(now + 20)).toMatchObject({ process: "running", progress: { phase: "done", phaseAt: now } });
});

it("takes a notebook for one, but not the ranks that it has started", () => {
  const readings = [false, true].map((isInGroup, rank) =>
    readingOf(rank, { isInteractive: true, status: statusAt(4, { isInGroup }) }),
  );
  expect(toNodeRuns(look([], now, { readings }), now)[0]?.ranks.map((rank) => rank.isInteractive)).toEqual([
    true,
    undefined,
  ]);
});

it("takes size and start of a job of pods that was created again from its new pods", () => {
  const ofPods = { owner: { ...owner, kind: "kubernetes", id: "ml/llama" } } as const;
  // The old pods go on for their grace period, while the new ones start.
  const status = statusAt(40, { phaseAt: now + 20 });
  const old = [2, 3].map((rank) => readingOf(rank, { ...ofPods, world: 4, status }));
  const next = readingOf(0, { ...ofPods, pid: 300, startTicks: 9000, startedAt: now + 1, world: 2 });
  const before = look([], now + 20, { readings: [...old, next] });
  expect(toNodeRuns(look(before, now + 30, { readings: [next] }), now + 30)).toMatchObject([
    { world: 2, startedAt: now + 1 },
  ]);
});

it("reports a job while another user has more runs than fit into a report", () => {
  const flood = Array.from({ length: 40 }, (_, index) =>
    readingOf(index + 1, { owner: { kind: "container", id: `c${index}`, name: "", user: "mallory" } }),
  );
  const runs = toNodeRuns(look([], now, { readings: [...flood, readingOf(0)] }), now);
  expect([runs.length, runs.at(-1)?.id]).toEqual([32, owner.id]);
});
