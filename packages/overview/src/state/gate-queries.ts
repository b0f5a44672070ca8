// core: pure
import type { GateDecision, NodeHealth } from "@ringrift/protocol";

/** A trainer is assumed to obey the gate for this long after a query. */
const queryWindowSeconds = 600;

/** Tracks whether trainers query this process's gate. Times are in seconds. */
export class GateQueries {
  #queriedAt = Number.NEGATIVE_INFINITY;

  note(now: number): void {
    this.#queriedAt = now;
  }

  wasAsked(now: number): boolean {
    return now - this.#queriedAt <= queryWindowSeconds;
  }
}

/** Marks a pause that blocks no trainer. Older versions do not report queries, and are assumed to get them. */
export function withGateQueries(
  { unasked: _, ...gate }: GateDecision,
  nodes: readonly NodeHealth[],
): GateDecision {
  const mayBeQueried = ({ gateAsked = true, reportAgeSeconds }: NodeHealth): boolean =>
    gateAsked && reportAgeSeconds !== null && reportAgeSeconds <= queryWindowSeconds;
  return gate.state === "running" || nodes.some(mayBeQueried) ? gate : { ...gate, unasked: true };
}

/** Whether the gate is blocking trainers. */
export function blocksTraining({ state, unasked }: Pick<GateDecision, "state" | "unasked">): boolean {
  return state === "paused" && unasked !== true;
}
