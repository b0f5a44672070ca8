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
  /** With its age where the check knows that a fault began before it was found. */
  readonly faults: readonly (Fault | OpenFault)[];
  /** Those of `faults` that this run did not find. */
  readonly unseenFaults?: readonly Fault[] | undefined;
}

const checkHistorySchema = z.object({
  state: z.enum(signalStates),
  /** In a row. It halves in each hour without one, so it is no whole number. */
  failures: z.number().min(0),
  passes: z.number().min(0),
  /** True from the third failure in a row until enough passes in a row. */
  isUnhealthy: z.boolean(),
  lastFailureAt: z.number(),
  faults: z.array(faultSchema.extend({ since: z.number() })),
});
/** What is kept of one check. */
interface CheckHistory extends Shape<typeof checkHistorySchema> {
  readonly faults: readonly DatedFault[];
}
/** Times are seconds since 1970. */
interface DatedFault extends Fault {
  readonly since: number;
  /** Of the first run that no longer found it. It is not saved. */
  readonly backAt?: number | undefined;
}

/** The histories of all checks by name. */
type CheckHistories = Readonly<Record<string, CheckHistory>>;

/** The fields of it that hold a time by the agent's own clock. */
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
/** What an agent keeps on disk of its node. */
export interface SavedCondition extends Shape<typeof savedConditionSchema> {}

const quietHalfLifeSeconds = 3600;
/** A report with more would not fit into one frame, and the servers would hear nothing of the node. */
const mostFaults = 100;
/** Seconds between the runs of a check that keeps its node from work, and between those that confirm a repair. */
const watchSeconds = { broken: 15, repaired: 5 } as const;
const noFailures = { failures: 0, passes: 0, isUnhealthy: false, lastFailureAt: 0 } as const;

/**
 * Whether a node can take work, and its open faults: from the runs of its checks, which may have begun before this start of the
 * program. An unhealthy run is a failure; a degraded or unknown one holds the node at best at degraded and is neither failure
 * nor pass, unless the critical faults are gone. Pure: every call brings the time, in seconds since 1970.
 */
export class NodeCondition {
  readonly #thresholds: ThresholdValues;
  readonly #checks: Map<string, CheckHistory>;
  /** Faults of what is no check, such as daemons, by source. They never make a node unhealthy. */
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
      since: saved.faults.find((old) => isSame(fault, old))?.since ?? fault.since,
    }));
    if (current.state === "unknown")
      faults.push(...saved.faults.filter((old) => !faults.some((fault) => isSame(fault, old))));
    const isStillFailing = current.state === "unknown" || current.state === "unhealthy";
    const counts = isStillFailing && saved.failures > current.failures ? saved : current;
    this.#checks.set(check, { ...counts, state: current.state, faults });
  }

  /** Counts one run of a check. @returns the faults that are new */
  observe({ check, state, faults, unseenFaults = [] }: CheckOutcome, now: number): readonly Fault[] {
    const before = this.#checks.get(check);
    const known = before?.faults ?? [];
    // What was over before it could be an alert leaves nothing behind: one pass is enough.
    const wasShort = state === "healthy" && known.length > 0 && known.every((fault) => isShort(fault, now));
    const seen = faults.filter((fault) => !unseenFaults.some((other) => isSame(fault, other)));
    const isGone = (fault: Fault): boolean =>
      state !== "unknown" && !seen.some((other) => isSame(fault, other));
    const wasFailing = before?.isUnhealthy === true || known.some(isCritical);
    // A warning that stays, as of another GPU, must not keep a repaired node from work.
    const isRepaired =
      wasFailing &&
      (state === "degraded" ? faults.length > 0 : unseenFaults.some(isCritical) && !seen.some(isCritical));
    const counts = wasShort ? noFailures : this.#count(before, isRepaired ? "healthy" : state, now);
    // What a check saw before is not over while it gives no result, or while its passes are too few.
    const isKept = state === "unknown" || counts.isUnhealthy;
    const open = dated(faults, known, now);
    const kept = isKept ? known.filter((fault) => !open.some((other) => isSame(fault, other))) : [];
    const marked = [...open, ...kept].map(({ backAt: _, ...fault }): DatedFault => {
      if (!isGone(fault)) return fault;
      return { ...fault, backAt: known.find((other) => isSame(fault, other))?.backAt ?? now };
    });
    this.#checks.set(check, { ...counts, state, faults: marked });
    return faults.filter((fault) => !known.some((other) => isSame(fault, other)));
  }

  /**
   * When a check should run next, so that a repair is seen and confirmed soon; undefined where its
   * interval is soon enough. More runs of a check that has not stopped the node would stop it sooner.
   *
   * @param keepsInterval The check runs more often only to confirm a repair.
   */
  lookAgainSeconds(check: string, keepsInterval = false): number | undefined {
    const { faults = [], isUnhealthy = false, passes = 0 } = this.#checks.get(check) ?? {};
    const critical = faults.filter(isCritical);
    const isBack = critical.length > 0 && critical.every(({ backAt }) => backAt !== undefined);
    if (passes > 0 || isBack) return watchSeconds.repaired;
    return !keepsInterval && (isUnhealthy || critical.some(stopsWork)) ? watchSeconds.broken : undefined;
  }

  /** Forgets how often a check failed, so that its next run alone decides: a person has dealt with its faults. */
  forgetFailures(check: string): void {
    const history = this.#checks.get(check);
    if (history !== undefined) this.#checks.set(check, { ...history, ...noFailures });
  }

  /** Takes over all faults of one source that is no check. @returns the faults that are new */
  setFaults(source: string, faults: readonly Fault[], now: number): readonly Fault[] {
    const known = this.#others.get(source) ?? [];
    this.#others.set(source, dated(faults, known, now));
    return faults.filter((fault) => !known.some((other) => isSame(fault, other)));
  }

  /** Forgets every check but these: one that no longer runs can never pass again. */
  keepOnly(checks: ReadonlySet<string>): void {
    for (const check of this.#checks.keys()) if (!checks.has(check)) this.#checks.delete(check);
  }

  /** By the worst check; unknown before any has run. */
  state(now: number): NodeState {
    const states = [...this.#checks.values()].map((history) => this.#stateOf(history, now));
    const worst = states.reduce<NodeState>((a, b) => (rank(b) > rank(a) ? b : a), "unknown");
    const hasOther = [...this.#others.values()]
      .flat()
      .some((fault) => fault.severity !== "info" && !isDrill(fault));
    return worst === "healthy" && hasOther ? "degraded" : worst;
  }

  /** Open faults with their ages, the worst hundred where there are more; one that several checks found stands once. */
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
    return open.length <= mostFaults ? open : open.sort(byUrgency).slice(0, mostFaults);
  }

  /** What must outlive a restart: checks that failed or have open faults. */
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
    // What is no longer here, such as a GPU that was taken out, fails no more.
    const isPass = state === "healthy" || state === "not_applicable";
    if (!isPass) return { failures, passes: 0, isUnhealthy, lastFailureAt };
    const isOver = !isUnhealthy || passes + 1 >= this.#thresholds.NODE_RECOVERY_PASSES;
    return isOver ? noFailures : { failures, passes: passes + 1, isUnhealthy, lastFailureAt };
  }

  #stateOf(history: CheckHistory, now: number): NodeState {
    if (history.isUnhealthy) {
      // Rounded, so that the seconds between two runs do not make five failures 4.99.
      const failures = Math.round(decayed(history, now));
      return failures >= this.#thresholds.NODE_EVICTED_FAILURES ? "evicted" : "unhealthy";
    }
    // A GPU that is gone needs no second look.
    if (history.faults.some((fault) => isCritical(fault) && stopsWork(fault))) return "unhealthy";
    if (history.state === "not_applicable") return "healthy";
    return history.state === "healthy" ? "healthy" : "degraded";
  }
}

function decayed({ failures, lastFailureAt }: CheckHistory, now: number): number {
  return failures * 0.5 ** (Math.max(0, now - lastFailureAt) / quietHalfLifeSeconds);
}

function dated(faults: CheckOutcome["faults"], known: readonly DatedFault[], now: number): DatedFault[] {
  return faults.map((found) => {
    const { ageSeconds, ...fault } = { ageSeconds: 0, ...found };
    const since = known.find((other) => isSame(fault, other))?.since ?? now - ageSeconds;
    // After a clock was set back, ages count from now instead of standing still.
    return { ...fault, since: Math.min(since, now) };
  });
}

function isShort({ since, alertAfterSeconds = 0 }: DatedFault, now: number): boolean {
  return now - since < alertAfterSeconds;
}

/**
 * The same fault as two checks see it: the worse one, and of equal ones the surer. It is open since the first of them, and an alert as
 * soon as the surer one.
 */
function joined(a: DatedFault, b: DatedFault): DatedFault {
  const surer = delayOf(b) < delayOf(a) ? b : a;
  const worse = a.severity === b.severity ? surer : worstSeverity([a, b]) === a.severity ? a : b;
  const { alertAfterSeconds } = surer;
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

function isSame(a: Fault, b: Fault): boolean {
  return a.kind === b.kind && a.subject === b.subject;
}

function rank(state: NodeState): number {
  return ["unknown", "healthy", "degraded", "unhealthy", "evicted"].indexOf(state);
}
