// core: pure
import { isGpuBusy, isPaused, type JobRun, type PlacedRank } from "./placed-rank.ts";
import { unseenRanks } from "./unseen-ranks.ts";

/** Work within this time means that a rank is busy, not hung. */
const recentWorkSeconds = 30;

/**
 * The ranks that are stalled outside communication while the others wait for them. A wrong rank is worse than
 * none, so the result is empty unless every rank has agreeing samples and the pattern is unambiguous.
 */
export function oddStacks(run: JobRun, now: number): readonly PlacedRank[] {
  const ranks = comparableRanks(run);
  const waiting = ranks.filter(mayBeWaiting);
  const odd = ranks.filter((rank) => !mayBeWaiting(rank));
  // Pipeline stages each wait on a line of their own.
  const largestGroup = Math.max(0, ...groupsOf(waiting).map(({ length }) => length));
  if (2 * largestGroup < ranks.length || groupsOf(odd).length !== 1) return [];
  return odd.some((rank) => isExcused(rank, now)) ? [] : odd;
}

/** Why a rank from {@link oddStacks} is named. */
export function oddStackText({ stack }: PlacedRank): string {
  return stack?.state === "loader" ? "is blocked in the data loader" : "is stalled outside communication";
}

/** What the stacks show if they identify no rank. Equal stacks are not evidence of a network fault. */
export function stackEvidence(run: JobRun): readonly string[] {
  const ranks = comparableRanks(run);
  const { length } = groupsOf(ranks);
  if (length === 0) return [];
  return [`the ${ranks.length} ranks have ${length === 1 ? "the same stack" : `${length} different stacks`}`];
}

/** Whether the job's stacks can be compared: it is one run, all its ranks are known, and each node has py-spy. */
export function canCompareStacks(run: JobRun): boolean {
  const ranks = numberedRanks(run);
  return (
    run.isOneRun &&
    ranks.length > 1 &&
    new Set(ranks.map(({ rank }) => rank)).size === ranks.length &&
    unseenRanks(run) === null &&
    ranks.every(({ stack, isHeard }) => stack !== undefined && isHeard)
  );
}

/** Whether a comparison is possible once the first samples arrive. */
export function awaitsStacks(run: JobRun): boolean {
  return canCompareStacks(run) && numberedRanks(run).some(({ stack }) => stack?.state === "unsampled");
}

/** Other processes of a job may use a GPU without taking part in its collectives. */
function numberedRanks({ ranks }: JobRun): readonly PlacedRank[] {
  return ranks.filter(({ rank }) => rank !== null);
}

function comparableRanks(run: JobRun): readonly PlacedRank[] {
  const ranks = canCompareStacks(run) ? numberedRanks(run) : [];
  return ranks.every(({ stack }) => stack?.fingerprint !== undefined && stack.state !== "unknown")
    ? ranks
    : [];
}

/** CUDA is asynchronous: a rank whose GPU is in a collective spins at whichever line needs a result next. */
function mayBeWaiting(rank: PlacedRank): boolean {
  const state = rank.stack?.state;
  const mayWaitForGpu = rank.gpu !== null && (rank.load === null || isGpuBusy(rank));
  return state === "communication" || (state === "running" && mayWaitForGpu);
}

function isExcused(rank: PlacedRank, now: number): boolean {
  const isWorking = rank.work !== undefined && now - rank.work.at <= recentWorkSeconds;
  return isWorking || isPaused(rank) || rank.stack?.state === "saving";
}

function groupsOf(ranks: readonly PlacedRank[]): readonly (readonly PlacedRank[])[] {
  return [...Map.groupBy(ranks, ({ stack }) => stack?.fingerprint).values()];
}
