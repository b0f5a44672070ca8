import type { AgreedCopy, ElectionMessage } from "@ringrift/protocol";
import { gather, persisted, stampOf } from "./agreed-value.ts";
import type { ElectionEffect, ElectionState } from "./election-state.ts";
import { firstQuestion } from "./joining-voter.ts";
import { becomeLeader, stepDown } from "./leadership.ts";
import { majority } from "./quorum.ts";

// Becoming leader: first a poll that changes nothing anywhere, then the vote.

/** Asks whether a majority would vote for this voter, so that one without links does not raise the term. */
export function poll(state: ElectionState, now: number): ElectionEffect[] {
  if (!mayLead(state)) {
    // Their answers bring the list, in which it may stand by now.
    stepDown(state, now);
    return broadcast(state, { type: "pre_vote", term: firstQuestion });
  }
  if (state.voters.length === 1) return campaign(state, now, false);
  state.role = "pre_candidate";
  state.leaderId = null;
  state.votes = new Map([[state.self, state.heardLeaderAt]]);
  state.electionDueAt = now + roundMs(state, now);
  return broadcast(state, { type: "pre_vote", term: state.term + 1 });
}

export function mayLead({ voters, self, isAside }: ElectionState): boolean {
  return voters.includes(self) && !isAside;
}

/** Votes for itself in a new term and asks the others to. */
export function campaign(state: ElectionState, now: number, transfer: boolean): ElectionEffect[] {
  state.role = "candidate";
  state.leaderId = null;
  state.term += 1;
  state.votedFor = state.self;
  state.votes = new Map([[state.self, state.heardLeaderAt]]);
  state.newest = state.copy;
  state.electionDueAt = now + roundMs(state, now);
  const persist = persisted(state);
  const requests = broadcast(state, { type: "vote", term: state.term, transfer, stamp: stampOf(state) });
  return [persist, ...requests, ...(won(state) ? becomeLeader(state, now) : [])];
}

/** No answer counts until its next poll. */
export function endPoll(state: ElectionState): void {
  state.votes.clear();
}

/** Counts one distinct voter's answer to the poll; a majority leads to the vote. */
export function countPoll(state: ElectionState, from: string, now: number): ElectionEffect[] {
  if (!state.voters.includes(from) || !state.votes.has(state.self)) return [];
  state.votes.set(from, now);
  return won(state) ? campaign(state, now, false) : [];
}

/**
 * Counts one distinct voter's vote; a repeat does not count. Nor does a vote after the end of the round: its voter may have
 * lost its disk since, and voted again after the wait for joining voters.
 */
export function countVote(
  state: ElectionState,
  from: string,
  { quietMs, copy }: { readonly quietMs: number; readonly copy?: AgreedCopy | undefined },
  now: number,
): ElectionEffect[] {
  if (!state.voters.includes(from)) return [];
  if (state.votes.has(from) || now >= state.electionDueAt) return [];
  gather(state, copy);
  state.votes.set(from, now - quietMs);
  return won(state) ? becomeLeader(state, now) : [];
}

/** Makes a follower poll soon, because its leader's process is gone. Followers poll at different instants. */
export function hurry(state: ElectionState, now: number): void {
  const soon = now + (state.random() * state.timing.heartbeatMs) / 2;
  state.electionDueAt = Math.min(state.electionDueAt, soon);
}

function won(state: ElectionState): boolean {
  return state.votes.size >= majority(state.voters.length);
}

/** A round without a winner is repeated soon, since the cluster has no leader meanwhile. */
function roundMs(state: ElectionState, now: number): number {
  const { heartbeatMs, electionTimeoutMinMs: min, electionTimeoutMaxMs: max } = state.timing;
  const leaderJustFailed = state.leaderRefused && now - state.heardLeaderAt < max;
  if (leaderJustFailed) return heartbeatMs * (0.5 + state.random());
  return min * (0.3 + 0.7 * state.random());
}

export function broadcast(state: ElectionState, message: ElectionMessage): ElectionEffect[] {
  return state.voters.filter((id) => id !== state.self).map((to) => ({ type: "send", to, message }));
}
