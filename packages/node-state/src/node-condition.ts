// core: pure

import type { Fault, NodeState, OpenFault, Shape, SignalState, ThresholdValues } from "@ringrift/protocol";
import {
  byUrgency,
  endedJobSchema,
  faultSchema,
  isDrill,
  nodeReportSchema,
  rememberedJobSchema,
  rememberedRankSchema,
  signalStates,
  stopsWork,
  withGpuFields,
  worstSeverity,
} from "@ringrift/protocol/internal";
import { z } from "zod";

/** One run of one check. */
export interface CheckOutcome {
  readonly check: string;
  readonly state: SignalState;
  /** A fault has an age if the check knows that it began before its detection. */
  readonly faults: readonly (Fault | OpenFault)[];
  /** The subset of `faults` that this run did not detect. */
  readonly unseenFaults?: readonly Fault[] | undefined;
}

const checkHistorySchema = z.object({
  state: z.enum(signalStates),
  /** Consecutive failures. Fractional, because the count halves every hour without a failure. */
  failures: z.number().min(0),
  passes: z.number().min(0),
  /** True from the third consecutive failure until enough consecutive passes. */
  isUnhealthy: z.boolean(),
  lastFailureAt: z.number(),
  faults: z.array(faultSchema.extend({ since: z.number() })),
});
interface CheckHistory extends Shape<typeof checkHistorySchema> {
  readonly faults: readonly DatedFault[];
}
/** Times are Unix timestamps. */
interface DatedFault extends Fault {
  readonly since: number;
  /** The time of the first run that no longer detected it. Not saved. */
  readonly backAt?: number | undefined;
}

/** By check name. */
type CheckHistories = Readonly<Record<string, CheckHistory>>;

/** The saved fields that hold a timestamp from the agent's clock. */
export const conditionTimes: readonly string[] = ["lastFailureAt", "since", "endedAt"];

export const savedConditionSchema = z.object({
  version: z.literal(1),
  // Only released versions write `jobs`, which `ranks` covers. The oldest write neither.
  jobs: z.array(rememberedJobSchema).optional(),
  endedJobs: z.array(endedJobSchema).optional(),
  ranks: z.array(rememberedRankSchema).optional(),
  endedRuns: nodeReportSchema.shape.endedRuns,
  checks: z.record(z.string(), checkHistorySchema),
});
/** The node state that an agent persists. */
export interface SavedCondition extends Shape<typeof savedConditionSchema> {}

const failureHalfLifeSeconds = 3600;
/** A larger report would exceed the frame size, and the servers would receive nothing from the node. */
const maxFaults = 100;
/** The intervals of a check that makes its node unhealthy, and of one that is confirming a repair. */
const recheckSeconds = { unhealthy: 15, repaired: 5 } as const;
const noFailures = { failures: 0, passes: 0, isUnhealthy: false, lastFailureAt: 0 } as const;

/**
 * A node's health state and open faults, derived from its check runs, including those before an agent restart. An
 * unhealthy run is a failure. A degraded or unknown run leaves the node degraded at best, and is neither a failure
 * nor a pass unless the critical faults have cleared. Callers pass the time as a Unix timestamp.
 */
export class NodeCondition {
  readonly #thresholds: ThresholdValues;
  readonly #checks: Map<string, CheckHistory>;
  /** Faults from sources other than checks, such as daemons, by source. They never make a node unhealthy. */
  readonly #others = new Map<string, readonly DatedFault[]>();

  constructor(thresholds: ThresholdValues, saved: CheckHistories = {}) {
    this.#thresholds = thresholds;
    this.#checks = new Map(Object.entries(saved));
  }

  /** Adds the saved history of a check that may have run since. Faults that it has ruled out do not return. */
  restore(check: string, saved: CheckHistory): void {
    const current = this.#checks.get(check) ?? saved;
    const faults = current.faults.map((fault) => ({
      ...fault,
      since: findSame(saved.faults, fault)?.since ?? fault.since,
    }));
    if (current.state === "unknown") faults.push(...without(saved.faults, faults));
    const isStillFailing = current.state === "unknown" || current.state === "unhealthy";
    const counts = isStillFailing && saved.failures > current.failures ? saved : current;
    this.#checks.set(check, { ...counts, state: current.state, faults });
  }

  /** Records one run of a check. @returns the new faults */
  observe({ check, state, faults, unseenFaults = [] }: CheckOutcome, now: number): readonly Fault[] {
    const before = this.#checks.get(check);
    const known = before?.faults ?? [];
    // A fault that cleared within its alert delay leaves no history: one pass is enough.
    const wasShort = state === "healthy" && known.length > 0 && known.every((fault) => isShort(fault, now));
    const seen = without(faults, unseenFaults);
    const wasFailing = before?.isUnhealthy === true || known.some(isCritical);
    // A remaining warning, such as on another GPU, must not keep a repaired node unhealthy.
    const isRepaired =
      wasFailing &&
      (state === "degraded" ? faults.length > 0 : unseenFaults.some(isCritical) && !seen.some(isCritical));
    const counts = wasShort ? noFailures : this.#count(before, isRepaired ? "healthy" : state, now);
    // Earlier faults stay open while the check has no result, or too few passes.
    const isKept = state === "unknown" || counts.isUnhealthy;
    const open = dated(faults, known, now);
    const kept = isKept ? without(known, open) : [];
    const marked = [...open, ...kept].map(({ backAt: _, ...fault }): DatedFault => {
      if (state === "unknown" || findSame(seen, fault)) return fault;
      return { ...fault, backAt: findSame(known, fault)?.backAt ?? now };
    });
    this.#checks.set(check, { ...counts, state, faults: marked });
    return without(faults, known);
  }

  /**
   * The delay until a check's next run, so that a repair is detected and confirmed quickly. Undefined for the
   * regular interval, which a healthy node keeps because more frequent failures would make it unhealthy sooner.
   *
   * @param keepsInterval The check runs more often only to confirm a repair.
   */
  lookAgainSeconds(check: string, keepsInterval = false): number | undefined {
    const { faults = [], isUnhealthy = false, passes = 0 } = this.#checks.get(check) ?? {};
    const critical = faults.filter(isCritical);
    const isCleared = critical.length > 0 && critical.every(({ backAt }) => backAt !== undefined);
    if (passes > 0 || isCleared) return recheckSeconds.repaired;
    return !keepsInterval && (isUnhealthy || critical.some(stopsWork)) ? recheckSeconds.unhealthy : undefined;
  }

  /** Resets a check's failure count after an operator has handled its faults, so that its next run alone decides. */
  forgetFailures(check: string): void {
    const history = this.#checks.get(check);
    if (history !== undefined) this.#checks.set(check, { ...history, ...noFailures });
  }

  /** Replaces all faults of a source other than a check. @returns the new faults */
  setFaults(source: string, faults: readonly Fault[], now: number): readonly Fault[] {
    const known = this.#others.get(source) ?? [];
    this.#others.set(source, dated(faults, known, now));
    return without(faults, known);
  }

  /** Removes all other checks, because a check that no longer runs can never pass. */
  keepOnly(checks: ReadonlySet<string>): void {
    for (const check of this.#checks.keys()) if (!checks.has(check)) this.#checks.delete(check);
  }

  /** The state of the worst check, or unknown before any has run. */
  state(now: number): NodeState {
    const states = [...this.#checks.values()].map((history) => this.#stateOf(history, now));
    const worst = states.reduce<NodeState>((a, b) => (rank(b) > rank(a) ? b : a), "unknown");
    const hasOther = [...this.#others.values()]
      .flat()
      .some((fault) => fault.severity !== "info" && !isDrill(fault));
    return worst === "healthy" && hasOther ? "degraded" : worst;
  }

  /** The open faults with their ages, limited to the 100 most urgent. Duplicates from several checks are merged. */
  faults(now: number): readonly OpenFault[] {
    const all = [...this.#checks.values()].flatMap(({ faults }) => faults);
    const merged = new Map<string, DatedFault>();
    for (const fault of [...all, ...[...this.#others.values()].flat()]) {
      const key = `${fault.kind} ${fault.subject}`;
      const other = merged.get(key);
      merged.set(key, other === undefined ? fault : joined(other, fault));
    }
    const open = [...merged.values()].map(({ since, backAt, ...fault }) => ({
      ...fault,
      ageSeconds: Math.max(0, Math.round(now - since)),
      ...(backAt === undefined ? {} : { backSeconds: Math.max(0, Math.round(now - backAt)) }),
    }));
    return open.length <= maxFaults ? open : open.sort(byUrgency).slice(0, maxFaults);
  }

  /** The state to persist across restarts: checks with failures or open faults. */
  save(): CheckHistories {
    return Object.fromEntries(
      [...this.#checks]
        .filter(([, { failures, faults }]) => failures > 0 || faults.length > 0)
        .map(([check, history]) => [
          check,
          { ...history, faults: history.faults.map(({ backAt: _, ...fault }) => fault) },
        ]),
    );
  }

  #count(
    before: CheckHistory | undefined,
    state: SignalState,
    now: number,
  ): Omit<CheckHistory, "state" | "faults"> {
    const { failures, passes, isUnhealthy, lastFailureAt } = before ?? noFailures;
    if (state === "unhealthy") {
      const count = (before === undefined ? 0 : decayed(before, now)) + 1;
      return {
        failures: count,
        passes: 0,
        isUnhealthy: isUnhealthy || Math.round(count) >= this.#thresholds.NODE_UNHEALTHY_FAILURES,
        lastFailureAt: now,
      };
    }
    if (failures === 0) return noFailures;
    // A check that no longer applies, as after a GPU was removed, counts as passing.
    const isPass = state === "healthy" || state === "not_applicable";
    if (!isPass) return { failures, passes: 0, isUnhealthy, lastFailureAt };
    const hasRecovered = !isUnhealthy || passes + 1 >= this.#thresholds.NODE_RECOVERY_PASSES;
    return hasRecovered ? noFailures : { failures, passes: passes + 1, isUnhealthy, lastFailureAt };
  }

  #stateOf(history: CheckHistory, now: number): NodeState {
    if (history.isUnhealthy) {
      // Rounded, so that the decay between runs does not turn 5 failures into 4.99.
      const failures = Math.round(decayed(history, now));
      return failures >= this.#thresholds.NODE_EVICTED_FAILURES ? "evicted" : "unhealthy";
    }
    // A fault such as a lost GPU needs no repeated failures.
    if (history.faults.some((fault) => isCritical(fault) && stopsWork(fault))) return "unhealthy";
    if (history.state === "not_applicable") return "healthy";
    return history.state === "healthy" ? "healthy" : "degraded";
  }
}

function decayed({ failures, lastFailureAt }: CheckHistory, now: number): number {
  return failures * 0.5 ** (Math.max(0, now - lastFailureAt) / failureHalfLifeSeconds);
}

function dated(faults: CheckOutcome["faults"], known: readonly DatedFault[], now: number): DatedFault[] {
  return faults.map((found) => {
    const { ageSeconds, ...fault } = { ageSeconds: 0, ...found };
    const since = findSame(known, fault)?.since ?? now - ageSeconds;
    // If the clock was set back, ages restart from now instead of stalling.
    return { ...fault, since: Math.min(since, now) };
  });
}

function isShort({ since, alertAfterSeconds = 0 }: DatedFault, now: number): boolean {
  return now - since < alertAfterSeconds;
}

/**
 * Merges one fault from two checks. The more severe one wins, or else the one with the shorter alert delay. The
 * result has the earlier start and the shorter delay.
 */
function joined(a: DatedFault, b: DatedFault): DatedFault {
  const sooner = delayOf(b) < delayOf(a) ? b : a;
  const worse = a.severity === b.severity ? sooner : worstSeverity([a, b]) === a.severity ? a : b;
  const { alertAfterSeconds } = sooner;
  return {
    ...withGpuFields(worse, worse === a ? b : a),
    signs: (a.signs ?? 1) + (b.signs ?? 1),
    since: Math.min(a.since, b.since),
    backAt: a.backAt === undefined || b.backAt === undefined ? undefined : Math.max(a.backAt, b.backAt),
    ...(alertAfterSeconds === undefined ? {} : { alertAfterSeconds }),
  };
}

function delayOf({ alertAfterSeconds = Number.POSITIVE_INFINITY }: Fault): number {
  return alertAfterSeconds;
}

function isCritical({ severity }: Fault): boolean {
  return severity === "critical";
}

function findSame<Found extends Fault>(
  faults: readonly Found[],
  { kind, subject }: Fault,
): Found | undefined {
  return faults.find((fault) => fault.kind === kind && fault.subject === subject);
}

function without<Kept extends Fault>(faults: readonly Kept[], others: readonly Fault[]): Kept[] {
  return faults.filter((fault) => !findSame(others, fault));
}

function rank(state: NodeState): number {
  return ["unknown", "healthy", "degraded", "unhealthy", "evicted"].indexOf(state);
}
