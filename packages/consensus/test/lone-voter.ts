import type { ElectionMessage } from "@ringrift/protocol";
import { type ElectionInput, step } from "../src/core/election.ts";
import { createElection, type ElectionEffect, type ElectionState } from "../src/core/election-state.ts";
import { defaultElectionTiming } from "../src/core/election-timing.ts";

// One of three voters, with a clock that the test moves.

/** Where clocks of tests start: a wrong sign would vanish near zero. */
export const startMs = 1.8e9;
export const clock: { now: number } = { now: startMs };

export function voter(
  self: string,
  persisted: { readonly term: number; readonly votedFor: string | null } = { term: 0, votedFor: null },
): ElectionState {
  const options = { self, voters: ["a", "b", "c"], timing: defaultElectionTiming, random: () => 0.5 };
  return createElection(options, persisted, clock.now);
}

export function give(state: ElectionState, input: ElectionInput): ElectionEffect[] {
  return step(state, input, clock.now);
}

export function receive(state: ElectionState, from: string, message: ElectionMessage): ElectionEffect[] {
  return give(state, { type: "message", from, message });
}

export function sent(effects: readonly ElectionEffect[], type: ElectionMessage["type"]): ElectionMessage[] {
  return effects.flatMap((effect) =>
    effect.type === "send" && effect.message.type === type ? [effect.message] : [],
  );
}

/** Voter `a` as it leads term 1 after 5 s, long after it started. */
export function leader(): ElectionState {
  const state = voter("a");
  clock.now = startMs + 5_000;
  give(state, { type: "tick" });
  receive(state, "b", { type: "pre_vote_reply", term: 1, granted: true, voterTerm: 0 });
  receive(state, "b", { type: "vote_reply", term: 1, granted: true, quietMs: 5_000 });
  if (state.role !== "leader" || state.term !== 1) throw new Error(`a is ${state.role} in ${state.term}`);
  return state;
}

/** Voter `b` that follows `a` in term 1 after 5 s. */
export function follower(): ElectionState {
  const state = voter("b");
  clock.now = startMs + 5_000;
  receive(state, "a", { type: "lead", term: 1, sentAt: 77 });
  if (state.leaderId !== "a" || state.term !== 1) throw new Error(`b follows ${state.leaderId}`);
  return state;
}
