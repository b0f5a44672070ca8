// core: pure
import { createGate, type Gate } from "@ringrift/pipeline";
import type { GateDecision, LeaderView, ThresholdValues } from "@ringrift/protocol";
import type { SystemHealth } from "@ringrift/scorer";
import { type DatedView, viewAt } from "./dated-view.ts";

/** The gate decision and its age. `known` is false if the last decision is more than 1 minute old. */
export interface CurrentGate extends GateDecision {
  readonly known: boolean;
  readonly ageSeconds: number | null;
}

/** The age after which the leader's last view is stale. */
export const leaderStaleSeconds = 5;
/** How long a decision remains valid without a leader or a reachable server. */
const gateValiditySeconds = 60;

/**
 * The current gate for a decision of this age (null if there was none). Fails open, so that a monitoring
 * outage does not stop training.
 */
export function gateNow(decision: GateDecision | null, ageSeconds: number): CurrentGate {
  if (decision === null || ageSeconds > gateValiditySeconds)
    return { state: "running", reasons: [], quietSeconds: null, known: false, ageSeconds: null };
  const { state, reasons, quietSeconds, unasked } = decision;
  return { state, reasons, quietSeconds, ...(unasked ? { unasked } : {}), known: true, ageSeconds };
}

/** The latest leader view, from this server, another server or a previous run. Times are Unix timestamps. */
export class LatestView {
  readonly #gate: Gate;
  last: DatedView | null = null;

  constructor(thresholds: ThresholdValues) {
    this.#gate = createGate(thresholds);
  }

  /** Adopts a leader's view and restores the gate from it. */
  adopt(view: DatedView): void {
    this.last = view;
    this.#gate.restore(view.view.gate, view.at);
  }

  /** Evaluates the gate as the leader, continuing from the previous decision. */
  evaluateGate({ rawScore, pauseTriggers }: SystemHealth, now: number): GateDecision {
    return this.#gate.evaluate({ rawScore, triggers: pauseTriggers }, now);
  }

  /** The last view with current ages; null if the leader has sent none for 5 s. */
  fresh(now: number): LeaderView | null {
    return this.last !== null && now - this.last.at <= leaderStaleSeconds ? viewAt(this.last, now) : null;
  }

  /** The last gate decision, regardless of its age. */
  get gateDecision(): GateDecision {
    return this.#gate.decision();
  }

  gate(now: number): CurrentGate {
    return this.last === null
      ? gateNow(null, 0)
      : gateNow(this.last.view.gate, Math.max(0, now - this.last.at));
  }
}
