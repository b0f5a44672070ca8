// core: pure
import { isRank, isSameRun, type KnownRank } from "./known-rank.ts";
import { attemptKey } from "./run-end.ts";

/** The start of a process is known to the second. */
const startRounding = 1;

/**
 * The launches that have ended and were followed by another one, oldest first. They must be recorded at once, because
 * the new processes take their places.
 */
export function supersededLaunches(processes: readonly KnownRank[]): readonly (readonly KnownRank[])[] {
  const keys = new Set(processes.filter(({ process }) => process === "ended").map(attemptKey));
  if (keys.size === 0) return [];
  const sorted = processes.toSorted(byStart);
  const found: (readonly KnownRank[])[] = [];
  for (const [key, group] of Map.groupBy(sorted, attemptKey)) {
    if (!keys.has(key)) continue;
    let left = group;
    // A launcher can choose another port for each launch, which changes the key of a user's run.
    for (const next of sorted.filter((one) => isSameRun(one, group[0] as KnownRank))) {
      const launch = launchBefore(next, left);
      if (launch.length === 0) continue;
      left = left.filter((one) => !launch.includes(one));
      found.push(endedBefore(next, launch));
    }
  }
  return found;
}

/** Empty unless `next` repeats a process whose peers have all exited. */
function launchBefore(next: KnownRank, group: readonly KnownRank[]): readonly KnownRank[] {
  const older = group.filter((one) => byStart(one, next) < 0);
  const isOver = ({ process, aliveAt }: KnownRank): boolean =>
    process === "ended" && aliveAt <= (next.startedAt ?? 0) + startRounding;
  const repeated = older.findLast(
    (one) =>
      isOver(one) &&
      one.rank === next.rank &&
      (one.command === next.command || (isRank(one) && isRank(next))),
  );
  if (repeated === undefined) return [];
  const isPeer = (one: KnownRank): boolean =>
    one.command === repeated.command ||
    one.status?.progress != null ||
    (one.meeting !== undefined && one.meeting === repeated.meeting && one.world === repeated.world) ||
    (isRank(one) && repeated.meeting === undefined);
  // The first processes of the new launch may have other ranks.
  const survives = (one: KnownRank): boolean => !isOver(one) && (one.startedAt ?? 0) <= repeated.aliveAt;
  if (older.some((one) => isPeer(one) && survives(one))) return [];
  // If a launcher is repeated, the launch includes its workers.
  const isWorker = (one: KnownRank): boolean => one.meeting !== undefined && byStart(repeated, one) < 0;
  return older.filter((one) => isOver(one) && (isPeer(one) || isRank(one) || isWorker(one)));
}

/** An exit is noticed up to one poll late. */
function endedBefore({ startedAt }: KnownRank, launch: readonly KnownRank[]): readonly KnownRank[] {
  const lastReported = Math.max(...launch.flatMap(({ status }) => status?.end?.at ?? []));
  return launch.map((rank) => {
    const lastAlive = Math.max(rank.startedAt ?? 0, (startedAt ?? 0) - startRounding);
    const lastExit = Math.max(lastAlive + startRounding, lastReported);
    return {
      ...rank,
      aliveAt: Math.min(rank.aliveAt, lastAlive),
      processAt: Math.min(rank.processAt, lastExit),
    };
  });
}

/** Ticks restart with each boot. */
function byStart(a: KnownRank, b: KnownRank): number {
  const apart = (a.startedAt ?? 0) - (b.startedAt ?? 0);
  return Math.abs(apart) > startRounding ? apart : a.startTicks - b.startTicks || a.pid - b.pid;
}
