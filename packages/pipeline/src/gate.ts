// core: pure

import { pauseReasonText } from "@ringrift/presentation/internal";
import { type GateDecision, HealthThresholds, type ThresholdValues } from "@ringrift/protocol";

export interface GateInput {
  /** Null when unknown: it neither pauses nor resumes. */
  readonly rawScore: number | null;
  /** What speaks for a pause now, as the scorer names it. */
  readonly triggers: readonly string[];
}

/** Whether the pipeline may run. */
export interface Gate {
  evaluate(input: GateInput, nowSeconds: number): GateDecision;
  decision(): GateDecision;
  /** Goes on from what another leader decided, or an earlier run of this one. */
  restore(decision: GateDecision, nowSeconds: number): void;
}

const running: GateDecision = { state: "running", reasons: [], quietSeconds: null };
/** What lasts for a shorter time, as while all agents are restarted, is no reason to stop anybody's training. */
const holdSeconds = 30;

/**
 * Pauses once a trigger has held without a break for 30 s; resumes once the raw score is good again and no trigger has held for a
 * while, so that every pause ends by itself some time after its cause is gone. Pure.
 */
export function createGate(thresholds: ThresholdValues = HealthThresholds): Gate {
  let decision = running;
  let quietSince: number | null = null;
  /** Since when each trigger holds, by its name without the value. */
  let heldSince: ReadonlyMap<string, number> = new Map();

  /** The triggers that have held for long enough. */
  function lasting(triggers: readonly string[], nowSeconds: number): readonly string[] {
    // A clock that was set back must not lengthen the wait.
    const sinceOf = (name: string): number => Math.min(heldSince.get(name) ?? nowSeconds, nowSeconds);
    heldSince = new Map(triggers.map(nameOf).map((name) => [name, sinceOf(name)]));
    return triggers.filter((trigger) => nowSeconds - sinceOf(nameOf(trigger)) >= holdSeconds);
  }

  return {
    decision: () => decision,
    restore: (before, nowSeconds) => {
      decision = before;
      quietSince = before.quietSeconds === null ? null : nowSeconds - before.quietSeconds;
    },
    evaluate: ({ rawScore, triggers }, nowSeconds) => {
      const held = lasting(triggers, nowSeconds);
      if (decision.state === "running") {
        if (held.length > 0) decision = { state: "paused", reasons: held, quietSeconds: null };
        return decision;
      }
      if (triggers.length > 0) {
        quietSince = null;
        decision = { state: "paused", reasons: triggers, quietSeconds: null };
        return decision;
      }
      quietSince = Math.min(quietSince ?? nowSeconds, nowSeconds);
      const quietSeconds = nowSeconds - quietSince;
      const mayResume =
        quietSeconds >= thresholds.RESUME_QUIET_SECONDS &&
        rawScore !== null &&
        rawScore >= thresholds.RESUME_SCORE;
      decision = mayResume ? running : { ...decision, quietSeconds };
      return decision;
    },
  };
}

/** `nodes_offline` of `nodes_offline:50%`: the share may change while the condition holds. */
function nameOf(trigger: string): string {
  return trigger.replace(/:\d+%?$/, "");
}

/** The decision for people; empty while the pipeline runs. */
export function gateText(
  { state, reasons, quietSeconds, unasked = false }: GateDecision,
  thresholds: ThresholdValues = HealthThresholds,
): string {
  if (state === "running") return "";
  const cause = reasons.map((reason) => pauseReasonText(reason, thresholds)).join(", ");
  const pause = unasked ? "The training gate is closed (no job is polling it)" : "Training is paused";
  if (quietSeconds === null) return `${pause}: ${cause}.`;
  const waitSeconds = Math.ceil(thresholds.RESUME_QUIET_SECONDS - quietSeconds);
  const when = waitSeconds > 0 ? `in ${waitSeconds} s` : `when the score reaches ${thresholds.RESUME_SCORE}`;
  return `${pause}. Jobs can resume ${when}. Cause (cleared): ${cause}.`;
}
