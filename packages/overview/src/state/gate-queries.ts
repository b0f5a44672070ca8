// core: pure
import type { GateDecision, NodeHealth } from "@ringrift/protocol";

/** For this long after a question a trainer counts as one that goes by the gate. */
const askedSeconds = 600;

/** Whether trainers ask the gate of this program. Times are seconds. */
export class GateQueries {
  #askedAt = Number.NEGATIVE_INFINITY;

  note(now: number): void {
    this.#askedAt = now;
  }

  wasAsked(now: number): boolean {
    return now - this.#askedAt <= askedSeconds;
  }
}

/** The decision, marked where it is a pause that holds up nobody. An older program may have been asked. */
export function withGateQueries(
  { unasked: _, ...gate }: GateDecision,
  nodes: readonly NodeHealth[],
): GateDecision {
  const mayBeAsked = ({ gateAsked = true, reportAgeSeconds }: NodeHealth): boolean =>
    gateAsked && reportAgeSeconds !== null && reportAgeSeconds <= askedSeconds;
  return gate.state === "running" || nodes.some(mayBeAsked) ? gate : { ...gate, unasked: true };
}

/** True where trainers wait. */
export function holdsTraining({ state, unasked }: Pick<GateDecision, "state" | "unasked">): boolean {
  return state === "paused" && unasked !== true;
}
