// core: pure
import { createGate, type Gate } from "@ringrift/pipeline";
import type { GateDecision, LeaderView, ThresholdValues } from "@ringrift/protocol";
import type { SystemHealth } from "@ringrift/scorer";
import { type DatedView, viewAt } from "./dated-view.ts";

/**
 * Whether the pipeline may run, with the age of that decision. `known` is false when the last one
 * is older than a minute.
 */
export interface CurrentGate extends GateDecision {
  readonly known: boolean;
  readonly ageSeconds: number | null;
}

/** Age from which the leader's last message counts as unknown. */
export const leaderStaleSeconds = 5;
/** For this long a decision stands without a leader, or when no server answers. */
const gateStandsSeconds = 60;

/**
 * What a decision of this age means now; null where there was none. A broken monitor does not stop
 * training.
 */
export function gateNow(decision: GateDecision | null, ageSeconds: number): CurrentGate {
  if (decision === null || ageSeconds > gateStandsSeconds)
    return { state: "running", reasons: [], quietSeconds: null, known: false, ageSeconds: null };
  const { state, reasons, quietSeconds, unasked } = decision;
  return { state, reasons, quietSeconds, ...(unasked ? { unasked } : {}), known: true, ageSeconds };
}

/**
 * The last decision of a leader: this server, another one, or an earlier run. Times are seconds
 * since 1970.
 */
export class LatestView {
  readonly #gate: Gate;
  #last: DatedView | null = null;

  constructor(thresholds: ThresholdValues) {
    this.#gate = createGate(thresholds);
  }

  get last(): DatedView | null {
    return this.#last;
  }

  /** Goes by what a leader decided. */
  adopt(view: DatedView): void {
    this.#last = view;
    this.#gate.restore(view.view.gate, view.at);
  }

  /** Judges as the leader whether the pipeline may run, going on from the decision before. */
  judgeGate({ rawScore, pauseTriggers }: SystemHealth, now: number): GateDecision {
    return this.#gate.evaluate({ rawScore, triggers: pauseTriggers }, now);
  }

  /** Takes over what this server decided as the leader. */
  adoptOwn(view: LeaderView, now: number): void {
    this.#last = { view, at: now };
  }

  /** The last view with the ages of now; null where the leader has been silent for 5 s. */
  fresh(now: number): LeaderView | null {
    return this.#last !== null && now - this.#last.at <= leaderStaleSeconds ? viewAt(this.#last, now) : null;
  }

  /** The gate as it was decided last, however long ago. */
  get gateDecision(): GateDecision {
    return this.#gate.decision();
  }

  gate(now: number): CurrentGate {
    return this.#last === null
      ? gateNow(null, 0)
      : gateNow(this.#last.view.gate, Math.max(0, now - this.#last.at));
  }
}
