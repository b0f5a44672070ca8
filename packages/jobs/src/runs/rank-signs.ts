// core: pure
import { endOrder, type RankPhase } from "@ringrift/protocol/internal";
import { oddStackText } from "./compare-stacks.ts";
import {
  isAlive,
  isGpuBusy,
  isLost,
  type PlacedRank,
  phaseOf,
  stepsToStart,
  stillSince,
} from "./placed-rank.ts";
import { batchGap, isInCollective } from "./waiting-ranks.ts";

/** Shorter waits for a disk are ordinary. */
const diskWaitSeconds = 10;
/** So long a GPU must rest while the others work. */
const gpuRestSeconds = 30;
/** So long ranks may go on before they need the others. */
export const aheadSeconds = 60;

/** A way in which some ranks differ from the others. */
export interface Sign {
  readonly ranks: readonly PlacedRank[];
  readonly why: (rank: PlacedRank) => string;
  /** Such a rank cannot go on, or the others cannot without it, whatever else is seen. */
  readonly isSure?: boolean;
}

const ownWork: Partial<Readonly<Record<RankPhase, string>>> = {
  starting: "is still starting",
  data: "is blocked in the data loader",
  checkpoint: "is saving a checkpoint",
  evaluation: "is running evaluation",
};

/**
 * The surest ones first.
 *
 * @param byStack The ranks that the stack comparison identified.
 */
export function signsOf(
  ranks: readonly PlacedRank[],
  byStack: readonly PlacedRank[],
  now: number,
): readonly Sign[] {
  const running = ranks.filter(isAlive);
  const telling = running.filter(phaseOf);
  const done = ranks.filter((rank) => phaseOf(rank) === "done" && rank.isHeard && !rank.opensLoader);
  const least = Math.min(...running.flatMap(({ progress }) => progress?.step ?? []));
  const resting = running.filter(({ load }) => load?.kind === "idle" && now - load.at >= gpuRestSeconds);
  const busy = running.filter(isGpuBusy);
  const isMoving = running.some((rank) => now - stillSince(rank) < diskWaitSeconds);
  const { ahead, behind } = batchGap(telling, now);
  const occupied = some(telling, (rank) => ownText(rank) !== "" && !ahead.has(rank)).filter(
    (rank) => !isInCollective(rank, resting.length > 0),
  );
  const isInOnePhase = new Set(telling.filter((rank) => !ahead.has(rank)).map(phaseOf)).size <= 1;
  const hasPeerInPhase = (rank: PlacedRank): boolean =>
    isInOnePhase || (occupied.length > 1 && occupied.includes(rank));
  const outside = telling.some(({ hasJoined }) => hasJoined)
    ? telling.filter(({ hasJoined }) => hasJoined === false)
    : [];
  return [
    { ranks: some(ranks, isLost).toSorted(causeFirst), why: endText, isSure: true },
    { ranks: some(running, ({ process }) => process === "stopped"), why: () => "is stopped", isSure: true },
    { ranks: startedAgain(telling), why: () => "restarted without the other ranks", isSure: true },
    { ranks: outside, why: () => "has not joined the process group", isSure: true },
    { ranks: some(ranks, ({ isHeard }) => !isHeard), why: () => "is not responding" },
    {
      ranks: some(running, (rank) => waitsForDisk(rank, now)),
      why: () => "is blocked on disk or driver I/O",
    },
    { ranks: occupied, why: ownText },
    unevenLoops(done, telling),
    unevenEnds(done, telling),
    { ranks: ranks.filter(({ rank }) => byStack.some((odd) => odd.rank === rank)), why: oddStackText },
    {
      ranks: resting.length + busy.length === running.length && busy.length > 0 ? resting : [],
      why: () => "has an idle GPU",
    },
    // Ranks in other parts of the script differ in this anyway.
    {
      ranks: oddThread(running).filter(
        (rank) => hasPeerInPhase(rank) && rank.stack?.state !== "communication",
      ),
      why: ({ thread }) => threadTexts[thread ?? "waiting"],
    },
    {
      // Ranks that are a step apart may be so by the moment at which they were read.
      ranks: isMoving ? [] : some(telling, ({ progress }) => (progress?.step ?? least) === least),
      why: behindText,
    },
    { ranks: behind, why: behindText },
  ];
}

/** Why a rank stands still that waits for no other one. */
export function ownReason(rank: PlacedRank, now: number): string {
  if (isLost(rank)) return endText(rank);
  if (waitsForDisk(rank, now)) return "is blocked on disk or driver I/O";
  if (phaseOf(rank) === "done") return ownText(rank) || "has not exited";
  const does =
    rank.thread === "sleeping" || rank.thread === "reading" ? threadTexts[rank.thread] : "is stalled";
  return ownText(rank) || `${does} in step ${(rank.progress?.step ?? 0) + 1}`;
}

function ownText(rank: PlacedRank): string {
  return ownWork[rank.opensLoader ? "data" : (phaseOf(rank) ?? "step")] ?? "";
}

/** A launcher ends the other ranks of its node when one fails. */
function causeFirst(a: PlacedRank, b: PlacedRank): number {
  return endOrder(a.end) - endOrder(b.end) || a.processAt - b.processAt;
}

function endText({ end, process }: PlacedRank): string {
  if (end === undefined) return "exited";
  return `${process === "ended" ? "exited" : "failed but has not exited"}: ${end}`;
}

export function waitsForDisk({ process, processAt }: PlacedRank, now: number): boolean {
  return process === "disk_wait" && now - processAt >= diskWaitSeconds;
}

/** Those of which it is true; none where it is true of all, so that nobody stands out. */
function some(ranks: readonly PlacedRank[], test: (rank: PlacedRank) => boolean): readonly PlacedRank[] {
  const found = ranks.filter(test);
  return found.length < ranks.length ? found : [];
}

/** Ranks that began after the others made their last step. Those still wait for the processes of before. */
function startedAgain(ranks: readonly PlacedRank[]): readonly PlacedRank[] {
  const isNew = ({ progress }: PlacedRank): boolean => (progress?.steps ?? 0) < stepsToStart;
  const lastStep = Math.max(
    ...ranks.filter((rank) => !isNew(rank)).map(({ progress }) => progress?.stepAt ?? 0),
  );
  return some(ranks, (rank) => isNew(rank) && (rank.startedAt ?? 0) > lastStep - 1);
}

const stepOf = ({ progress }: PlacedRank): number => progress?.step ?? 0;
const left: Sign["why"] = (rank) =>
  `${rank.process === "ended" ? "exited" : "left its loop"} at step ${stepOf(rank)}`;
const behindText: Sign["why"] = (rank) => `is at step ${stepOf(rank)}, behind the others`;
const nobody: Sign = { ranks: [], why: left };

/** Where some ranks have left their loop and the others are in a step: the fewer of the two. */
function unevenLoops(done: readonly PlacedRank[], running: readonly PlacedRank[]): Sign {
  const going = running.filter((rank) => phaseOf(rank) !== "done");
  if (done.length === 0 || going.length === 0 || going.some((rank) => phaseOf(rank) !== "step"))
    return nobody;
  // The others have done well without them.
  if (Math.max(...going.map(stillSince)) > Math.max(...done.map(stillSince)) + aheadSeconds) return nobody;
  const waits = (rank: PlacedRank): boolean => rank.thread === "waiting" || isGpuBusy(rank);
  const hasGone = done.some(({ process }) => process === "ended");
  const areFewer =
    done.length < going.length || (done.length === going.length && (hasGone || going.every(waits)));
  // The step in whose midst a rank leaves counts for it, and not for those that wait in it.
  const last = Math.min(...done.map(stepOf));
  // One that has not come so far hangs for a reason of its own.
  if (going.some((rank) => stepOf(rank) < last - (areFewer ? 1 : 0))) return nobody;
  if (done.length <= going.length) return { ranks: done, why: left, isSure: true };
  return {
    ranks: going,
    why: () => `is still in its loop; the others finished at step ${last}`,
    isSure: true,
  };
}

/** Where all have left their loop and some have ended, the others wait for those, or hang by themselves. */
function unevenEnds(done: readonly PlacedRank[], running: readonly PlacedRank[]): Sign {
  const gone = done.filter(({ process }) => process === "ended");
  if (gone.length === 0 || running.some((rank) => phaseOf(rank) !== "done")) return nobody;
  const isAwaited = gone.length < running.length || running.every(isGpuBusy);
  return isAwaited ? { ranks: gone, why: left } : { ranks: running, why: () => "has not exited" };
}

const threadTexts: Readonly<Record<NonNullable<PlacedRank["thread"]>, string>> = {
  running: "is computing while the others wait",
  sleeping: "is sleeping",
  reading: "is blocked on a file or socket",
  waiting: "is the only rank waiting",
};

/** The only rank whose main thread does something else than those of all others. */
function oddThread(ranks: readonly PlacedRank[]): readonly PlacedRank[] {
  const byWork = Map.groupBy(ranks, ({ thread }) => thread);
  if (byWork.size !== 2 || byWork.has(undefined)) return [];
  // Of two, the one that waits for another thread is in a collective.
  if (ranks.length === 2)
    return byWork.has("waiting") ? ranks.filter(({ thread }) => thread !== "waiting") : [];
  return [...byWork.values()].find(({ length }) => length === 1) ?? [];
}
