// core: pure

import type { NodeRun } from "@ringrift/protocol";
import { fairShare, maxRanksPerRun, maxRunsPerNode } from "@ringrift/protocol/internal";
import type { GpuSample } from "./gpu-load.ts";
import {
  endedRank,
  isSameProcess,
  isSameRun,
  type KnownRank,
  killedForMemory,
  processIndex,
  type RankReading,
  seenRank,
  toNodeRank,
} from "./known-rank.ts";
import { isHelper } from "./rank-helper.ts";
import { nextStops, saidAt } from "./rank-stops.ts";
import type { RankStatus } from "./status-file.ts";

/** People look at a run that goes on without one of its ranks for about so long. */
export const keepEndedSeconds = 3600;

/** The start of a process is known to the second. */
const startRounding = 0.5;

/** What one look has found. */
export interface Look {
  readonly readings: readonly RankReading[];
  /** What a process that is gone has said last. */
  readonly lastWords: (rank: KnownRank) => RankStatus | null;
  /** Processes that the kernel killed for lack of memory. */
  readonly outOfMemory: ReadonlySet<number>;
  readonly gpus: readonly GpuSample[];
}

/** Without the ended ranks whose places these processes have taken. */
export function withoutReplaced(
  ranks: readonly KnownRank[],
  readings: readonly RankReading[],
): readonly KnownRank[] {
  const isGone = (rank: KnownRank): boolean =>
    rank.process === "ended" && !readings.some((one) => isSameProcess(one, rank));
  return ranks.filter((rank) => !isGone(rank) || !readings.some((next) => replaces(next, rank)));
}

/** Like {@link nextRanks}, including the ranks that were replaced. */
export function observeRanks(
  known: readonly KnownRank[],
  { readings, lastWords, outOfMemory, gpus }: Look,
  now: number,
): readonly KnownRank[] {
  const findKnown = processIndex(known);
  const seen = fairShare(readings, maxRunsPerNode * maxRanksPerRun, ({ owner }) => owner.user).map(
    (reading) => {
      const before = findKnown(reading);
      const gpu = gpus.find(({ busId }) => busId === reading.gpus[0]);
      return seenRank(before, reading, gpu, now);
    },
  );
  const findSeen = processIndex(seen);
  const gone = known
    .filter((rank) => findSeen(rank) === undefined)
    .map((rank) => endedRank(rank, lastWords(rank), now))
    // The kernel log may be read after the process is gone.
    .map((rank) => (outOfMemory.has(rank.pid) ? { ...rank, end: killedForMemory } : rank))
    .filter((rank) => now - rank.processAt < keepEndedSeconds || seen.some((other) => waitsFor(other, rank)));
  return [...groupRanks(seen).flatMap((group) => withStops(group, now)), ...gone];
}

/** Whether a rank has said nothing new since another one of its run ended. */
function waitsFor(rank: KnownRank, ended: KnownRank): boolean {
  const saidLast = rank.status?.phaseAt ?? Number.POSITIVE_INFINITY;
  return (
    ended.status !== null &&
    (ended.world ?? 0) > 1 &&
    isSameRun(rank, ended) &&
    saidLast < ended.processAt + 60
  );
}

/** A launcher may start ranks again, also fewer, before their end is seen. And the next step of a job has its own. */
function replaces(next: RankReading, ended: KnownRank): boolean {
  if (!isSameRun(next, ended)) return false;
  const startedAt = next.startedAt ?? 0;
  const saidLast = ended.status?.phaseAt ?? Math.min(ended.aliveAt, ended.processAt);
  const isNewRound =
    ended.rank !== null &&
    next.startTicks > ended.startTicks &&
    startedAt + 2 * startRounding > saidLast &&
    (next.rank === ended.rank || ended.rank >= (next.world ?? Number.POSITIVE_INFINITY));
  // One of several that starts alone says nothing of another one that is missing.
  const isBeside =
    next.rank !== null && ended.rank !== null && ended.status !== null && next.world === ended.world;
  return isNewRound || (!isBeside && startedAt - startRounding > ended.processAt);
}

/** A rank of an earlier round that hangs in a driver outlives its launcher's signal. */
function isLeftOver(rank: KnownRank, next: KnownRank): boolean {
  const progress = rank.status?.progress ?? null;
  if (progress === null || next.status?.progress == null || rank.meeting === undefined) return false;
  const isSamePlace = rank.rank === next.rank && rank.meeting === next.meeting;
  return (
    isSamePlace &&
    next.startTicks > rank.startTicks &&
    (next.startedAt ?? 0) - startRounding > saidAt(progress)
  );
}

/** The ranks of one run, with what its stops have taught. */
function withStops(group: readonly KnownRank[], now: number): readonly KnownRank[] {
  const works = group.flatMap(({ seenWork }) => seenWork.work ?? []);
  const work =
    works.length === 0
      ? null
      : { from: Math.min(...works.map(({ from }) => from)), at: Math.max(...works.map(({ at }) => at)) };
  return group.map((rank) => ({
    ...rank,
    stops: nextStops(rank.stops, rank.status?.progress ?? null, work, now),
  }));
}

/** Puts together the ranks of each owner, as the jobs of a node are. */
function groupRanks(ranks: readonly KnownRank[]): readonly (readonly KnownRank[])[] {
  const groups: KnownRank[][] = [];
  for (const rank of ranks) {
    const group = groups.find(([first]) => first !== undefined && isSameRun(first, rank));
    if (group === undefined) groups.push([rank]);
    else group.push(rank);
  }
  return groups;
}

/** The runs, also those that have just ended. */
export function toNodeRuns(ranks: readonly KnownRank[], seenAt: number): readonly NodeRun[] {
  return fairShare(groupRanks(ranks), maxRunsPerNode, (group) => ownerOf(group).user).map((group) => {
    const telling = group.filter(({ status }) => status !== null);
    // Where ranks tell their steps, a process that never did so and is gone was a helper.
    const members = group.filter(
      (rank) =>
        (rank.process !== "ended" || rank.status !== null || telling.length === 0) &&
        !group.some((other) => isHelper(rank, other) || isLeftOver(rank, other)),
    );
    const present = members.filter((rank) => !isOfFormerPods(rank, members));
    const starts = present.flatMap(({ startedAt }) => startedAt ?? []);
    const worlds = present.flatMap(({ world }) => world ?? []);
    const [meeting] = present.flatMap((rank) => rank.meeting ?? []);
    return {
      ...ownerOf(group),
      command: (telling[0] ?? members[0])?.command ?? "",
      seenAt,
      startedAt: starts.length === 0 ? null : Math.min(...starts),
      world: worlds.length === 0 ? null : Math.max(...worlds),
      ...(meeting === undefined ? {} : { meeting }),
      ranks: members.toSorted(byNumber).slice(0, maxRanksPerRun).map(toNodeRank),
    };
  });
}

/** Whether a rank has ended, and its job of pods was created again with another size. */
function isOfFormerPods(rank: KnownRank, all: readonly KnownRank[]): boolean {
  if (rank.owner.kind !== "kubernetes" || rank.process !== "ended") return false;
  const running = all.filter(({ process, world }) => process !== "ended" && world !== null);
  return (
    running.length > 0 &&
    running.every(({ world, startTicks }) => world !== rank.world && startTicks > rank.startTicks)
  );
}

/** Not every process of a job lets its environment be read, where its name stands. */
export function ownerOf(group: readonly KnownRank[]): KnownRank["owner"] {
  const owners = group.map(({ owner }) => owner);
  return (
    owners.find(({ name }) => name !== "") ?? owners[0] ?? { kind: "unknown", id: "", name: "", user: null }
  );
}

function byNumber(a: KnownRank, b: KnownRank): number {
  return (a.rank ?? Number.MAX_SAFE_INTEGER) - (b.rank ?? Number.MAX_SAFE_INTEGER) || a.pid - b.pid;
}
