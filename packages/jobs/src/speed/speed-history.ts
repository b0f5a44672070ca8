// core: pure
import type { OpenFault } from "@ringrift/protocol";
import type { JobSlowdown } from "@ringrift/protocol/internal";
import type { PlacedRank } from "../runs/placed-rank.ts";
import { withNodeFault } from "./fault-cause.ts";
import { rankCause } from "./rank-cause.ts";
import { median, type SpeedWindow, SpeedWindows, signalMedian } from "./speed-windows.ts";

/** Step time over the usual one. */
export const slowRatio = { from: 1.2, until: 1.1 } as const;
export const recentWindows = 3;
/** A full baseline admits every 10th window, so that it does not follow a gradual slowdown. */
const baselineWindows = { min: 3, max: 15, every: 10 } as const;
/** After this many slow windows without a cause, the workload has changed. */
const maxUnexplainedWindows = 30;

export interface SpeedContext {
  readonly job: string;
  readonly ranks: readonly PlacedRank[];
  readonly now: number;
  faultsOf(node: string): readonly OpenFault[];
}

const stepSecondsOf = (windows: readonly SpeedWindow[]): number =>
  median(windows.map(({ stepSeconds }) => stepSeconds));

/** The recent and the usual windows of one attempt. */
export class SpeedHistory {
  readonly windows: SpeedWindows = new SpeedWindows();
  readonly createdAt: number;
  /** When a slowdown last ended with a return to the usual speed. */
  recoveredAt: number | null = null;
  #recent: readonly SpeedWindow[] = [];
  #baseline: readonly SpeedWindow[] = [];
  #count = 0;
  #unexplained = 0;
  #misses = 0;

  constructor(now: number) {
    this.createdAt = now;
  }

  /** Null until there is a baseline. */
  speed(): Pick<JobSlowdown, "stepSeconds" | "usualStepSeconds"> | null {
    if (this.#baseline.length < baselineWindows.min) return null;
    return {
      stepSeconds: stepSecondsOf(this.#recent.slice(-1)),
      usualStepSeconds: stepSecondsOf(this.#baseline),
    };
  }

  loaderShares(ranks: readonly PlacedRank[]): readonly (number | null)[] {
    const window = this.#recent.at(-1) ?? this.windows.partial();
    return ranks.map((rank) => {
      const share = signalMedian(window ? [window] : [], this.windows.slotOf(rank), "loader");
      return Number.isNaN(share) ? null : Math.min(1, Number(share.toFixed(3)));
    });
  }

  /** @returns the slowdown after this window */
  next(before: JobSlowdown | null, window: SpeedWindow, context: SpeedContext): JobSlowdown | null {
    this.#recent = [...this.#recent, window].slice(-recentWindows);
    const usual = before?.usualStepSeconds ?? this.speed()?.usualStepSeconds;
    if (before === null) this.#learn(window, usual);
    if (usual === undefined || this.#recent.length < recentWindows) return before;
    const slowdown = this.#judge(before, usual, context);
    if (before !== null && slowdown === null) this.recoveredAt = context.now;
    this.#unexplained = slowdown?.cause === null ? this.#unexplained + 1 : 0;
    if (this.#unexplained < maxUnexplainedWindows) return slowdown;
    this.#baseline = this.#recent;
    return null;
  }

  #learn(window: SpeedWindow, usual = window.stepSeconds): void {
    if (window.stepSeconds >= slowRatio.from * usual) return;
    const isDue = this.#baseline.length < baselineWindows.max || ++this.#count % baselineWindows.every === 0;
    if (isDue || window.stepSeconds * slowRatio.from < usual)
      this.#baseline = [...this.#baseline, window].slice(-baselineWindows.max);
  }

  #judge(
    before: JobSlowdown | null,
    usualStepSeconds: number,
    { job, ranks, now, faultsOf }: SpeedContext,
  ): JobSlowdown | null {
    const recent = this.#recent;
    const stepSeconds = stepSecondsOf(recent);
    const isSlow = before
      ? stepSeconds >= slowRatio.until * usualStepSeconds
      : recent.every((window) => window.stepSeconds >= slowRatio.from * usualStepSeconds);
    if (!isSlow) return null;
    const [{ from, to }] = recent as [SpeedWindow];
    const [since, known] = [before?.since ?? from, before?.cause ?? null];
    // A server that started during the slowdown may have learned from it.
    const baseline = this.#baseline.filter(
      (window) => window.stepSeconds < slowRatio.from * usualStepSeconds,
    );
    this.#baseline = baseline;
    const slots = new Map(ranks.map((rank) => [rank, this.windows.slotOf(rank)]));
    const ofRanks = rankCause({
      ranks,
      stepSeconds,
      usualStepSeconds,
      known,
      usual: (rank, signal) => signalMedian(baseline, slots.get(rank) ?? -1, signal),
      current: (rank, signal) => signalMedian(recent, slots.get(rank) ?? -1, signal, recentWindows - 1),
    });
    const found = withNodeFault(ofRanks, {
      ranks,
      known,
      faultsOf,
      ageSeconds: now - since,
      windowSeconds: to - from,
    });
    const isClear = stepSeconds >= slowRatio.from * usualStepSeconds;
    if (!isClear && (found === null || found.kind !== known?.kind)) return null;
    // The windows lag behind a cause that has just cleared.
    this.#misses = found === null ? this.#misses + 1 : 0;
    // Nodes report at different times, so during a recovery the later ones would stand out.
    const isRecovering = stepSecondsOf(recent.slice(-1)) < (stepSeconds + usualStepSeconds) / 2;
    const cause = (isRecovering ? null : found) ?? (this.#misses < recentWindows ? known : null);
    return { job, since, stepSeconds, usualStepSeconds, cause };
  }
}
