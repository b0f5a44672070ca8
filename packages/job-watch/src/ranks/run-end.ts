// core: pure
import type { EventDataByName } from "@ringrift/protocol";
import { endOrder, type SchedulerEnd } from "@ringrift/protocol/internal";
import type { KnownRank } from "./known-rank.ts";
import { ownerOf } from "./next-ranks.ts";
import { isHelper } from "./rank-helper.ts";

/** A launcher may start the ranks again, and ranks that end together are seen one after another. */
const settledSeconds = 10;
/** What uses a GPU for less, and says nothing of itself, is no training. */
const shortestSeconds = 60;

/** How a run on this node ended, but for the name of the node. */
export type RunEnd = Omit<EventDataByName["JOB_ENDED"], "nodeId">;

/** Processes with the same key end as one record. One user's launches are told apart by where their ranks meet. */
export function attemptKey({ owner, meeting = "" }: KnownRank): string {
  const { kind, id, user } = owner;
  return JSON.stringify([kind, id, kind === "unknown" ? user : kind === "user" ? meeting : ""]);
}

/** Takes the runs of which every rank has ended out of the list. */
export function takeEndedRuns(
  ranks: readonly KnownRank[],
  now: number,
): { readonly ended: readonly (readonly KnownRank[])[]; readonly left: readonly KnownRank[] } {
  const over = [...Map.groupBy(ranks, attemptKey).values()].filter((group) =>
    group.every(({ process, processAt, aliveAt }) => {
      return process === "ended" && now - Math.max(processAt, aliveAt) >= settledSeconds;
    }),
  );
  const gone = new Set(over.flat());
  return { ended: over, left: ranks.filter((rank) => !gone.has(rank)) };
}

export function isTraining(group: readonly KnownRank[]): boolean {
  const lasted = ({ startedAt, processAt }: KnownRank): number => processAt - (startedAt ?? 0);
  const { kind } = ownerOf(group);
  const trains = (rank: KnownRank): boolean => {
    if (rank.status === null) return lasted(rank) >= shortestSeconds;
    // It has only imported ringrift.py. A job that fails then has failed at its start.
    const counts =
      (rank.gpus.length > 0 && lasted(rank) >= shortestSeconds) || (kind !== "user" && Boolean(rank.end));
    return rank.status.progress !== null || counts;
  };
  return kind !== "unknown" && group.some(trains);
}

/** What something else than the ranks says of an end. */
export interface EndReason {
  /** Null where it was neither a success nor a failure, as for a cancelled job. */
  readonly failed: boolean | null;
  readonly reason: string;
  readonly scheduler?: SchedulerEnd;
}

export function describeRunEnd(group: readonly KnownRank[], told: EndReason | null): RunEnd {
  const starts = group.flatMap(({ startedAt }) => startedAt ?? []);
  const progress = group.flatMap(({ status }) => status?.progress ?? []);
  const losses = progress.flatMap(({ loss }) => loss ?? []);
  const saved = progress.flatMap(({ checkpoint }) => checkpoint ?? []);
  const failed = worstOf(group, told);
  const first = failed === true || told === null ? firstToEnd(group) : null;
  return {
    job: ownerOf(group),
    startedAt: starts.length === 0 ? null : Math.min(...starts),
    gpus: new Set(group.flatMap(({ gpus }) => gpus)).size,
    ranks: group.filter((one) => !group.some((other) => isHelper(one, other))).length,
    failed,
    ...(told === null ? {} : { reason: told.reason }),
    first: first && { rank: first.rank, pid: first.pid, at: first.processAt, how: first.end ?? "" },
    step: progress.length === 0 ? null : Math.min(...progress.map(({ step }) => step)),
    loss: losses.find((loss) => typeof loss === "string") ?? losses[0] ?? null,
    checkpoint: saved.toSorted((a, b) => b.at - a.at)[0] ?? null,
  };
}

/** A batch script may go on after an error, and people cancel a job that hangs after one. */
function worstOf(group: readonly KnownRank[], told: EndReason | null): boolean | null {
  if (told === null) return failedBy(group);
  if (told.failed === null) return group.some(hasOwnError) ? true : null;
  return told.failed || failedBy(group) === true;
}

/** Not what a rank does when its job is cancelled. */
export function hasOwnError({ end }: KnownRank): boolean {
  return endOrder(end) === 0 && !/^KeyboardInterrupt|^SystemExit|^exit code|signal/i.test(end ?? "");
}

function failedBy(group: readonly KnownRank[]): boolean | null {
  if (group.some(({ end }) => end)) return true;
  const telling = group.filter(({ status }) => status !== null);
  return telling.length > 0 && telling.every(({ end }) => end === "") ? false : null;
}

/** The rank that ended first; null where several may have been it. */
function firstToEnd(group: readonly KnownRank[]): KnownRank | null {
  const ends = group.filter(({ end }) => end !== "").toSorted((a, b) => a.processAt - b.processAt);
  // One that was killed ended at any time since it was last seen.
  const earliest = (rank: KnownRank): number =>
    rank.status?.end == null ? Math.min(rank.aliveAt, rank.processAt) : rank.processAt;
  const candidates = ends.filter((rank) => earliest(rank) <= (ends[0]?.processAt ?? 0));
  if (candidates.length <= 1) return candidates[0] ?? null;
  const cause = candidates.find(({ end }) => endOrder(end) === 0);
  if (cause !== undefined) return cause;
  const silent = candidates.filter(({ end }) => endOrder(end) === 1);
  return silent.length === 1 ? (silent[0] ?? null) : null;
}
