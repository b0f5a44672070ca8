import { describe, expect, it } from "vitest";
import type { RankReading } from "./known-rank.ts";
import { readingOf, statusAt } from "./rank.test.kit.ts";
import { isHelper, sortOutImporters } from "./rank-helper.ts";
import type { RankStatus } from "./status-file.ts";

const status = {} as RankStatus;
const first = { pid: 10, startTicks: 500, rank: 3, gpus: ["0000:10:00.0"], status: null };
const later = { ...first, pid: 11, startTicks: 600 };

it("counts what a rank has started on its GPU as a part of that rank", () => {
  expect([isHelper(later, first), isHelper(first, later), isHelper(first, first)]).toEqual([
    true,
    false,
    false,
  ]);
  expect(isHelper(first, { ...later, status })).toBe(true);
  expect(isHelper({ ...later, rank: null }, { ...first, status })).toBe(true);
});

it("keeps ranks apart that share a GPU, and processes of which no number is known", () => {
  expect(isHelper({ ...later, rank: 4 }, first)).toBe(false);
  expect(isHelper({ ...later, status }, { ...first, status })).toBe(false);
  expect(isHelper({ ...later, rank: null }, { ...first, rank: null })).toBe(false);
  expect(isHelper({ ...later, gpus: [] }, { ...first, gpus: [] })).toBe(false);
});

describe("a process that has only imported ringrift.py", () => {
  const starting = { gpus: [], status: statusAt(0, { progress: null }) };
  const rank = readingOf(1, { status: statusAt(5) });
  const pids = (readings: readonly RankReading[], before: readonly RankReading[] = []) =>
    sortOutImporters(readings, before).ranks.map(({ pid }) => pid);

  it("is a rank that starts where its number is free", () => {
    expect(pids([readingOf(0, starting), rank])).toEqual([100, 101]);
  });

  it("is none where a rank has called it", () => {
    expect(pids([rank, readingOf(5, { ...starting, rank: 1 })])).toEqual([101]);
    expect(pids([readingOf(1, starting), readingOf(5, { ...starting, rank: 1 })])).toEqual([101]);
  });

  it("is a launcher where it is older than ranks of another world, and stays one after their end", () => {
    const launcher = readingOf(0, { ...starting, world: 1 });
    const { ranks, launchers } = sortOutImporters([launcher, rank], []);
    expect([ranks, launchers]).toEqual([[rank], [launcher]]);
    expect(pids([launcher], launchers)).toEqual([]);
  });

  it("is a rank again when it turns out to be of another job than those ranks", () => {
    const owner = { kind: "unknown", id: "", name: "", user: "alice" } as const;
    const one = readingOf(0, { ...starting, world: 3 });
    const unread = [one, rank].map((reading) => ({ ...reading, owner }));
    const { launchers } = sortOutImporters(unread, []);
    expect(launchers).toHaveLength(1);
    expect(pids([{ ...one, owner: { ...one.owner, id: "4712" } }, rank], launchers)).toEqual([100, 101]);
  });
});

it("takes a process that starts in another pod for a rank, also without a number", () => {
  const pod = (id: string) => ({ kind: "kubernetes", id, name: id, user: null }) as const;
  const looping = readingOf(0, { rank: null, pod: pod("a"), status: statusAt(5) });
  const ranksWith = (id: string): number => {
    const starting = readingOf(1, {
      rank: null,
      gpus: [],
      pod: pod(id),
      status: statusAt(0, { progress: null }),
    });
    return sortOutImporters([looping, starting], []).ranks.length;
  };
  expect([ranksWith("a"), ranksWith("b")]).toEqual([1, 2]);
});
