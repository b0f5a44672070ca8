// core: pure
import type { GateDecision, NodeHealth } from "@ringrift/protocol";

/** A trainer is assumed to obey the gate for this long after a query. */
export const queryWindowSeconds = 600;

/** Marks a pause that blocks no trainer. A node that has not reported on queries is assumed to get them. */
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
