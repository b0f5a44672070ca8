// core: pure

import { stalledRankText } from "@ringrift/presentation/internal";
import type { JobProgress } from "@ringrift/protocol";
import { oddStacks, oddStackText } from "./compare-stacks.ts";
import { isLost, isSeveralRuns, type JobRun, type PlacedRank, phaseOf, stillSince } from "./placed-rank.ts";
import { aheadSeconds, ownReason, type Sign, signsOf } from "./rank-signs.ts";
import { type RunWork, workText } from "./run-work.ts";
import { unseenRanks } from "./unseen-ranks.ts";

type HeldUpBy = NonNullable<JobProgress["heldUpBy"]>;

/** What stands out in a job, and the rank that the others wait for, where one does. */
export interface StandingOut {
  readonly heldUpBy: HeldUpBy | null;
  /** All that was seen, for people to judge. */
  readonly evidence: readonly string[];
}

/**
 * The reason of a job that stands still.
 *
 * @param still Its ranks that make no step.
 */
export function whoHoldsUp(run: JobRun, still: readonly PlacedRank[], now: number): StandingOut {
  const standing = new Set(still);
  // Notebooks and programs that only import ringrift.py may run beside the ranks.
  const ranks = suspects(run, still)
    .filter((rank) => standing.has(rank) || rank.isInteractive !== true)
    .map((rank) =>
      standing.has(rank) || !rank.isStarting || rank.process === "ended"
        ? rank
        : { ...rank, isStarting: false },
    );
  const found = whoStandsOut(ranks, now, oddStacks(run, now));
  const evidence = [...found.evidence, ...waitingGpus(ranks)];
  const unseen = still.every(({ progress }) => (progress?.steps ?? 0) === 0) ? unseenRanks(run) : null;
  if (unseen?.areMissing === true && still.some(phaseOf) && !ranks.some(({ end }) => end !== undefined)) {
    const held = {
      node: "",
      rank: unseen.first,
      pid: 0,
      gpu: null,
      why: "never started",
      more: unseen.count - 1,
    };
    return { heldUpBy: held, evidence: [textOf(held)] };
  }
  if (found.evidence.length > 0) return { ...found, evidence };
  const telling = ranks.filter((rank) => rank.process !== "ended" && phaseOf(rank) !== undefined);
  // Where others go on, or there are none, those that stand still are their own reason. One that is not seen may be it.
  const isAlone = telling.length === 1 && unseenRanks(run) === null;
  const own = isAlone || still.length < telling.length ? heldBy(still, (rank) => ownReason(rank, now)) : null;
  if (own !== null) return { heldUpBy: own, evidence: [textOf(own), ...evidence] };
  const unseenPods = run.ranks.some(({ pod }) => pod !== undefined) ? unseenRanks(run) : null;
  if (unseenPods !== null)
    evidence.unshift(
      `${unseenPods.count} of ${run.world} ranks ${unseenPods.count === 1 ? "is" : "are"} missing`,
    );
  const isData = telling.length > 1 && telling.every((rank) => phaseOf(rank) === "data");
  return {
    heldUpBy: null,
    evidence: isData ? ["all ranks are blocked in the data loader", ...evidence] : evidence,
  };
}

/** In a sweep, a pod that makes steps or has ended long ago has nothing to do with one that hangs. */
function suspects(run: JobRun, still: readonly PlacedRank[]): readonly PlacedRank[] {
  const { ranks } = run;
  if (!isSeveralRuns(run)) return ranks;
  const pods = new Set(still.map(({ pod }) => pod));
  const stoppedAt = Math.max(...still.map(stillSince));
  const goOn = ranks.some((rank) => rank.process !== "ended" && phaseOf(rank) && !pods.has(rank.pod));
  const mayBeAwaited = (rank: PlacedRank): boolean =>
    rank.process === "ended"
      ? rank.processAt > stoppedAt - aheadSeconds && (!goOn || (rank.rank !== null && isLost(rank)))
      : !goOn;
  return ranks.filter((rank) => pods.has(rank.pod) || mayBeAwaited(rank));
}

/** The rank that works while a job makes no step, and what the others show. */
export function whoWorks(ranks: readonly PlacedRank[], work: RunWork): StandingOut {
  return { heldUpBy: heldBy(work.ranks, () => work.why), evidence: [workText(work), ...waitingGpus(ranks)] };
}

/** For a job in which only the stacks can tell the ranks apart. An uninstrumented rank may have exited cleanly. */
export function whoHasOddStack(run: JobRun, now: number): StandingOut {
  const heldUpBy = heldBy(oddStacks(run, now), oddStackText);
  const exited = heldBy(
    run.ranks.filter(({ process }) => process === "ended"),
    () => "exited",
  );
  return { heldUpBy, evidence: [heldUpBy ?? [], exited ?? []].flat().map(textOf) };
}

/** The rank that differs from the others. Signs that contradict one another name none. */
export function whoStandsOut(
  ranks: readonly PlacedRank[],
  now: number,
  byStack: readonly PlacedRank[] = [],
): StandingOut {
  const signs = signsOf(ranks, byStack, now).filter(({ ranks: odd }) => odd.length > 0);
  const evidence = [...new Set(signs.flatMap(({ ranks: odd, why }) => heldBy(odd, why) ?? []).map(textOf))];
  const sure = signs.find(({ isSure }) => isSure === true);
  const common =
    sure?.ranks ??
    signs.reduce<readonly PlacedRank[]>((rest, sign) => {
      const odd = new Set(sign.ranks);
      return rest.filter((rank) => odd.has(rank));
    }, signs[0]?.ranks ?? []);
  const sign = sure ?? signs[0];
  return { heldUpBy: sign === undefined ? null : heldBy(common, sign.why), evidence };
}

export function heldBy(ranks: readonly PlacedRank[], why: Sign["why"]): HeldUpBy | null {
  const [first] = ranks;
  if (first === undefined) return null;
  const { node, rank, pid, pod, gpuIndex: gpu } = first;
  return {
    node,
    rank,
    pid,
    ...(pod === undefined ? {} : { pod }),
    gpu,
    why: why(first),
    more: ranks.length - 1,
  };
}

function textOf(held: HeldUpBy): string {
  return `${stalledRankText(held)}${held.more === 0 ? "" : ` (and ${held.more} more)`}`;
}

/** People see full load, and take it for work. */
function waitingGpus(ranks: readonly PlacedRank[]): readonly string[] {
  const count = ranks.filter(({ load }) => load?.kind === "weak").length;
  if (count === 0) return [];
  return [
    `${count === 1 ? "1 GPU shows" : `${count} GPUs show`} full utilization at low power, which suggests busy-waiting`,
  ];
}
