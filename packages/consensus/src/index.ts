export { type ElectionInput, step } from "./core/election.ts";
export {
  createElection,
  type ElectionEffect,
  type ElectionOptions,
  type ElectionState,
  type PersistedVote,
} from "./core/election-state.ts";
export { defaultElectionTiming, type ElectionTiming } from "./core/election-timing.ts";
export { leaseHeld } from "./core/leadership.ts";
export type { ListChange } from "./core/list-change.ts";
