import { broadcast, mayLead } from "./campaign.ts";
import type { ElectionEffect, ElectionState } from "./election-state.ts";

// A follower has promised its leader to wait for the shortest election time-out. It waits longer, for a random time, in case the
// leader only stalls. Where no leader has stalled lately, it polls once as soon as its promise ends. No lease depends on this.

/** A leader has stalled when this many times the time between two of its heartbeats pass without one. */
const stalledHeartbeats = 2;
/** So long after a stall a follower does not poll early, whoever leads: the next leader has the same work. */
const waryMs = 600_000;

/** Call it for each heartbeat of a leader, before `heardLeaderAt` moves. */
export function noteStall(state: ElectionState, now: number): void {
  const isLate = now - state.heardLeaderAt > stalledHeartbeats * state.timing.heartbeatMs;
  if (isLate && state.knewLeader && !state.leaderRefused) state.waryUntil = now + waryMs;
  state.knewLeader = true;
}

/** Infinity for a voter that does not poll early. */
export function earlyPollAt(state: ElectionState): number {
  const { role, leaderId, heardLeaderAt, waryUntil, timing } = state;
  const isPrompt = role === "follower" && leaderId !== null && heardLeaderAt >= waryUntil && mayLead(state);
  return isPrompt ? heardLeaderAt + timing.electionTimeoutMinMs : Number.POSITIVE_INFINITY;
}

/** The voter keeps its leader and its timer, so nobody notices a poll that fails, as after a stall of this voter itself. */
export function pollEarly(state: ElectionState): ElectionEffect[] {
  state.role = "pre_candidate";
  state.votes = new Map([[state.self, state.heardLeaderAt]]);
  return broadcast(state, { type: "pre_vote", term: state.term + 1 });
}
