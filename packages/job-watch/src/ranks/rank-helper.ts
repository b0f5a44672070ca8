// core: pure
import { isSameProcess, isSameRun, type KnownRank, type RankReading } from "./known-rank.ts";

type Process = Pick<KnownRank, "pid" | "startTicks" | "rank" | "gpus" | "status">;

/**
 * Whether a process is one that a rank has started, such as a worker of its loader: it uses the same GPU,
 * has no other number, and says nothing of itself.
 */
export function isHelper(one: Process, rank: Process): boolean {
  const [gpu] = one.gpus;
  if (one.status !== null || gpu === undefined || gpu !== rank.gpus[0]) return false;
  if (rank.status !== null) return one.rank === null || one.rank === rank.rank;
  return one.rank !== null && one.rank === rank.rank && isOlder(rank, one);
}

export function withoutHelpers<One extends Process & Pick<KnownRank, "owner">>(all: readonly One[]): One[] {
  return [...Map.groupBy(all, ({ gpus }) => gpus[0]).values()].flatMap((onGpu) =>
    onGpu.filter((one) => !onGpu.some((other) => isHelper(one, other) && isSameRun(one, other))),
  );
}

/** The processes that may be ranks, and those that have started ranks. */
interface Sorted {
  readonly ranks: readonly RankReading[];
  readonly launchers: readonly RankReading[];
}

/**
 * A launcher or a program that a rank calls may import `ringrift.py` too. It is no rank that starts.
 *
 * @param before The launchers of the last look: they stay so when their ranks have ended.
 */
export function sortOutImporters(readings: readonly RankReading[], before: readonly RankReading[]): Sorted {
  const ranks: RankReading[] = [];
  const launchers: RankReading[] = [];
  for (const one of readings) {
    const others = one.status?.progress === null ? readings.filter((other) => takesPlaceOf(one, other)) : [];
    // While its job could not be read, the ranks of other jobs seemed to be its own.
    const wasLauncher = before.some((other) => isSameProcess(one, other) && isSameRun(one, other));
    const isLauncher =
      one.status?.progress === null && (wasLauncher || others.some((other) => isOlder(one, other)));
    if (!isLauncher && others.length === 0) ranks.push(one);
    else if (one.gpus.length > 0) ranks.push({ ...one, status: null });
    if (isLauncher) launchers.push(one);
  }
  return { ranks, launchers };
}

function takesPlaceOf(one: RankReading, other: RankReading): boolean {
  if (other.status === null || other === one || !isSameRun(one, other)) return false;
  if (one.pod?.id !== other.pod?.id) return false;
  if (other.status.progress === null) return one.rank === other.rank && isOlder(other, one);
  // A rank that is started again has the number of one that has ended.
  const isTaken = one.rank === other.rank && other.status.end === null;
  return isTaken || one.rank === null || (one.world !== null && one.world !== other.world);
}

function isOlder(one: Process, other: Process): boolean {
  return (one.startTicks - other.startTicks || one.pid - other.pid) < 0;
}
