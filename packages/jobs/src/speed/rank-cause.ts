// core: pure
import { stalledRankText } from "@ringrift/presentation/internal";
import type { SlowdownCause } from "@ringrift/protocol/internal";
import type { PlacedRank } from "../runs/placed-rank.ts";
import { median, type Signal } from "./speed-windows.ts";

/** The part of the lost time that a cause must explain. The lower limit keeps an alert from flapping. */
const explains = { atFirst: 0.5, later: 0.25 } as const;
/** A healthy GPU at its power limit loses some of its clock to a heavier workload. */
const powerCapClockRatio = 0.75;
/** Limits how much noise is amplified in a rank that always spent most of its time waiting. */
const minOtherShare = 0.2;
const maxListedRanks = 16;

type Kind = Exclude<SlowdownCause["kind"], "node_fault">;

const kinds: Readonly<Record<Kind, { signal: Signal; one: string; several: string; measure: string }>> = {
  gpu_throttled: {
    signal: "throttledClock",
    one: "has a throttled GPU",
    several: "have throttled GPUs",
    measure: "SM clock",
  },
  cpu_quota: {
    signal: "cpuQuota",
    one: "is limited by a CPU quota",
    several: "are limited by a CPU quota",
    measure: "throttled CPU periods",
  },
  cpu_contention: {
    signal: "cpuWait",
    one: "is competing for CPU",
    several: "are competing for CPU",
    measure: "time waiting for a CPU",
  },
  data_loader: {
    signal: "loader",
    one: "is waiting for data",
    several: "are waiting for data",
    measure: "time in the data loader",
  },
};

export interface SlowRanks {
  readonly ranks: readonly PlacedRank[];
  readonly stepSeconds: number;
  readonly usualStepSeconds: number;
  /** The cause that was found last. */
  readonly known: SlowdownCause | null;
  /** NaN if unknown. */
  current(rank: PlacedRank, signal: Signal): number;
  usual(rank: PlacedRank, signal: Signal): number;
}

interface Delay {
  readonly rank: PlacedRank;
  readonly current: number;
  readonly usual: number;
  /** Per step. */
  readonly seconds: number;
}

/** The ranks and the signal that account for the time that each step has lost. */
export function rankCause(job: SlowRanks): SlowdownCause | null {
  const loading = delayedRanks(job, "data_loader");
  const loaders = new Set(loading.map(({ rank }) => rank));
  // A lack of CPU also delays the loader. But ranks that spin while they wait for another's data are its victims.
  const ofCpu = (kind: Kind): SlowdownCause | null =>
    describe(
      job,
      kind,
      delayedRanks(job, kind).filter(({ rank }) => loaders.size === 0 || loaders.has(rank)),
    );
  return (
    describe(job, "gpu_throttled", delayedRanks(job, "gpu_throttled")) ??
    ofCpu("cpu_quota") ??
    ofCpu("cpu_contention") ??
    describe(job, "data_loader", loading)
  );
}

/** The worst first: those that stand out, or else the majority. */
function delayedRanks(job: SlowRanks, kind: Kind): readonly Delay[] {
  const lost = job.stepSeconds - job.usualStepSeconds;
  const delays = job.ranks
    .map((rank) => delayOf(job, rank, kind))
    .filter(({ seconds }) => Number.isFinite(seconds));
  const typical = Math.max(0, median(delays.map(({ seconds }) => seconds)));
  const explaining = (part: number): Delay[] => {
    const outliers = delays.filter(({ seconds }) => seconds - typical >= part * lost);
    return outliers.length > 0 || typical < part * lost
      ? outliers
      : delays.filter(({ seconds }) => seconds >= part * lost);
  };
  const clear = explaining(explains.atFirst);
  const found = clear.length === 0 && job.known?.kind === kind ? explaining(explains.later) : clear;
  return found.sort((a, b) => b.seconds - a.seconds);
}

function delayOf(job: SlowRanks, rank: PlacedRank, kind: Kind): Delay {
  const { signal } = kinds[kind];
  const isClock = kind === "gpu_throttled";
  const current = job.current(rank, signal);
  // A GPU without a throttle reason is known not to be delayed.
  if (Number.isNaN(current)) return { rank, current, usual: current, seconds: isClock ? 0 : Number.NaN };
  const own = job.usual(rank, isClock ? "clock" : signal);
  const usual = Number.isNaN(own)
    ? assumedUsual(job, rank, kind)
    : Math.min(own, (isClock && job.usual(rank, signal)) || own);
  if (!isClock) {
    // A larger batch lengthens all parts of a step alike, and leaves their shares unchanged.
    const seconds = (job.stepSeconds * (current - usual)) / Math.max(minOtherShare, 1 - usual);
    return { rank, current, usual, seconds };
  }
  const isOrdinary = job.known?.kind !== kind && (rank.resources?.throttle ?? "power_cap") === "power_cap";
  const isLower = current < usual * (isOrdinary ? powerCapClockRatio : 1);
  return { rank, current, usual, seconds: isLower ? job.usualStepSeconds * (usual / current - 1) : 0 };
}

/** For a signal without a baseline: this server started during the slowdown, or the quota is new. */
function assumedUsual({ known, usual }: SlowRanks, rank: PlacedRank, kind: Kind): number {
  if (kind === "cpu_quota" && Number.isFinite(usual(rank, "cpuWait"))) return 0;
  const isAffected = known?.kind === kind && (known.ranks.length === 0 || isListed(known, rank));
  return (isAffected ? known.usual : undefined) ?? Number.NaN;
}

/** Whether the cause singles out this rank. */
export function isListed(cause: SlowdownCause | null | undefined, rank: PlacedRank): boolean {
  return cause?.ranks.some(({ node, pid }) => node === rank.node && pid === rank.pid) ?? false;
}

function describe({ ranks }: SlowRanks, kind: Kind, delays: readonly Delay[]): SlowdownCause | null {
  const [worst] = delays;
  if (worst === undefined) return null;
  const { one, several, measure } = kinds[kind];
  const node = delays.every(({ rank }) => rank.node === worst.rank.node) ? worst.rank.node : null;
  const isSingle = delays.length === 1;
  const areAll = !isSingle && delays.length === ranks.length;
  const group = `${areAll ? "all" : delays.length} ranks${node === null ? "" : ` on ${node}`}`;
  const isClock = kind === "gpu_throttled";
  const figure = (value: number): string =>
    isClock ? `${Math.round(value)} MHz` : `${Math.round(100 * Math.min(1, value))}%`;
  const reason = isClock ? worst.rank.resources?.throttle?.replace("_", " ") : undefined;
  return {
    kind,
    node,
    rank: isSingle ? worst.rank.rank : null,
    text: isSingle ? stalledRankText({ ...worst.rank, why: one }) : `${group} ${several}`,
    evidence: `${measure}: ${figure(worst.current)}, usually ${figure(worst.usual)}${reason ? ` (throttle reason: ${reason})` : ""}`,
    ranks:
      areAll || delays.length > maxListedRanks
        ? []
        : delays.map(({ rank: { node, pid } }) => ({ node, pid })),
    usual: worst.usual,
  };
}
