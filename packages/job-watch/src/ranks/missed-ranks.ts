// core: pure
import { endedRank, isSameRun, type KnownRank, recalledRank } from "./known-rank.ts";
import type { StatusFile } from "./status-files.ts";

/** A launcher starts the ranks of a node within so many hundredths of a second. */
const togetherTicks = 3000;

/**
 * The ranks that began and ended between two looks. Only their files are left, which do not name a job. Such a rank belongs
 * to the run of its user that began with it and lacks its number.
 */
export function missedRanks(
  ranks: readonly KnownRank[],
  files: readonly StatusFile[],
  now: number,
): readonly KnownRank[] {
  const found: KnownRank[] = [];
  for (const { pid, uid, status, wasSeen } of files) {
    const { rank, world, startTicks } = status;
    if (wasSeen || rank === null) continue;
    const apart = (other: KnownRank): number => Math.abs(other.startTicks - startTicks);
    const all = [...ranks, ...found];
    const [peer] = ranks
      // A job of pods lacks most numbers on each node, and the pods of all jobs may run as one user.
      .filter((other) => other.pod === undefined)
      .filter((other) => other.process !== "ended" && other.world === world && apart(other) <= togetherTicks)
      .filter((other) => files.some((file) => file.wasSeen && file.pid === other.pid && file.uid === uid))
      .filter((other) => !all.some((one) => one.rank === rank && isSameRun(one, other)))
      .sort((a, b) => apart(a) - apart(b));
    if (peer === undefined || all.some((one) => one.pid === pid && one.startTicks === startTicks)) continue;
    const missed = recalledRank({ ...peer, pid, startTicks, rank, gpus: [] }, now);
    found.push(endedRank({ ...missed, world }, status, now));
  }
  return found;
}
