import { earlyPollAt } from "./early-poll.ts";
import type { ElectionState } from "./election-state.ts";

/** When the next tick matters; a later tick is safe, only slower. */
export function nextTickAt(state: ElectionState): number {
  return state.role === "leader" ? state.heartbeatDueAt : Math.min(state.electionDueAt, earlyPollAt(state));
}
