import type { ElectionMessage, ServerList } from "@ringrift/protocol";
import { confirm, keep, newerThan, persisted, stampOf } from "./agreed-value.ts";
import { campaign, countPoll, countVote, endPoll, hurry, mayLead, poll } from "./campaign.ts";
import { earlyPollAt, noteStall, pollEarly } from "./early-poll.ts";
import type { ElectionEffect, ElectionState } from "./election-state.ts";
import { firstQuestion, lastQuestion } from "./joining-voter.ts";
import {
  acknowledge,
  changeList,
  contactAt,
  lead,
  resetElectionTimer,
  retract,
  stepDown,
  transfer,
  write,
} from "./leadership.ts";
import { type ListChange, setList } from "./list-change.ts";
import { isNewer, isOneCluster, yields } from "./server-list.ts";

// Raft's election without its log. The caller carries out effects in order, and a `persist` is on
// disk before anything after it starts. A caller that cannot persist must stop stepping, or undo
// the whole step with `checkpoint`.

export type ElectionInput =
  /** `graceMs` is added to the timeouts after which a leader and its followers give up on each other. */
  | { readonly type: "tick"; readonly graceMs?: number }
  | { readonly type: "message"; readonly from: string; readonly message: ElectionMessage }
  /**
   * `refused`: the peer's host answered a reconnection with "connection refused", so its process
   * has ended.
   */
  | { readonly type: "link"; readonly peer: string; readonly up: boolean; readonly refused?: boolean }
  /** Hands leadership to another voter, if this voter leads and another one answers it. */
  | { readonly type: "transfer"; readonly unwanted?: readonly string[] }
  /** Whether a linked server is about to be added. It then gives up a cluster that is only itself. */
  | { readonly type: "invite"; readonly peer: string; readonly isInvited: boolean }
  | { readonly type: "aside"; readonly isAside: boolean }
  /** Replace the list of servers; nothing happens unless that is safe now. */
  | { readonly type: "change"; readonly change: ListChange }
  /** Replace the agreed value; nothing happens unless `mayWrite`. */
  | { readonly type: "write"; readonly value: string }
  /** @internal Take back the unconfirmed write. `value` is the one before it. */
  | { readonly type: "retract"; readonly value: string };

type MessageOf<Type extends ElectionMessage["type"]> = Extract<ElectionMessage, { type: Type }>;

/** Advances the voter by one input; `now` is monotonic milliseconds. */
export function step(state: ElectionState, input: ElectionInput, now: number): ElectionEffect[] {
  const { role, leaderId, term } = state;
  const effects = apply(state, input, now).map((effect) => withList(effect, state.list));
  if (state.role !== role || state.leaderId !== leaderId || state.term !== term) {
    effects.push({ type: "role", role: state.role, leaderId: state.leaderId, term: state.term });
  }
  return effects;
}

/** Every message carries the list of its sender. */
function withList(effect: ElectionEffect, list: ServerList | undefined): ElectionEffect {
  if (effect.type !== "send" || list === undefined) return effect;
  return { ...effect, message: { ...effect.message, list } };
}

function apply(state: ElectionState, input: ElectionInput, now: number): ElectionEffect[] {
  switch (input.type) {
    case "tick":
      return tick(state, now, input.graceMs ?? 0);
    case "link":
      return onLink(state, input.peer, input.up, input.refused ?? false, now);
    case "transfer":
      return transfer(state, now, input.unwanted);
    case "invite":
      if (state.linked.has(input.peer)) state.linked.set(input.peer, input.isInvited);
      return [];
    case "aside":
      state.isAside = input.isAside;
      if (input.isAside && state.role === "pre_candidate") endPoll(state);
      return [];
    case "change":
      return changeList(state, input.change, now);
    case "write":
      return write(state, input.value, now);
    case "retract":
      return retract(state, input.value, now);
    case "message": {
      const { from, message } = input;
      if (from !== state.self && state.list !== undefined && message.list !== undefined)
        return compareLists(state, from, message, { own: state.list, other: message.list }, now);
      if (from === state.self || !state.voters.includes(from)) return [];
      return receive(state, from, message, now);
    }
  }
}

/** A message counts only where its sender has the same list, or a newer one of this cluster. */
function compareLists(
  state: ElectionState,
  from: string,
  message: ElectionMessage,
  { own, other }: { readonly own: ServerList; readonly other: ServerList },
  now: number,
): ElectionEffect[] {
  const isFromLeader = message.type === "lead";
  const isInvited = isFromLeader && message.invites === true;
  const wants = state.leaderId === null ? state.started : [];
  if (yields(own, other, { self: state.self, isFromLeader, isInvited, wants })) {
    stepDown(state, now);
    return [{ type: "rejoin", list: other }];
  }
  if (!isOneCluster(own, other))
    return message.type === "pre_vote" ? [refusePoll(state, from, message.term)] : [];
  if (isNewer(own, other)) return answerOlder(state, from, message, now);
  if (!isNewer(other, own)) return receive(state, from, message, now);
  adoptHigherTerm(state, other.term, now);
  // Votes that it has were counted by the old list.
  if (state.role !== "follower") stepDown(state, now);
  setList(state, other);
  const taken = persisted(state);
  const effects = receive(state, from, message, now);
  return effects[0]?.type === "persist" ? effects : [taken, ...effects];
}

/** A server with an older list gets no vote and no follower. The refusal brings it the newer list. */
function answerOlder(
  state: ElectionState,
  from: string,
  message: ElectionMessage,
  now: number,
): ElectionEffect[] {
  switch (message.type) {
    case "pre_vote":
    case "vote":
    case "lead":
      return [refusePoll(state, from, message.type === "pre_vote" ? message.term : firstQuestion)];
    default:
      return receive(state, from, message, now);
  }
}

function tick(state: ElectionState, now: number, graceMs: number): ElectionEffect[] {
  if (state.role === "leader") return lead(state, now, graceMs);
  const extraMs = state.leaderId === null || state.leaderRefused ? 0 : graceMs;
  if (now >= state.electionDueAt + extraMs) return poll(state, now);
  return now >= earlyPollAt(state) + extraMs ? pollEarly(state) : [];
}

function onLink(
  state: ElectionState,
  peer: string,
  up: boolean,
  refused: boolean,
  now: number,
): ElectionEffect[] {
  if (up) {
    state.downLinks.delete(peer);
    if (state.list === undefined) return [];
    state.linked.set(peer, state.linked.get(peer) ?? false);
    // Both learn at once whether they are of one cluster.
    return [reply(peer, { type: "pre_vote", term: firstQuestion })];
  }
  state.linked.delete(peer);
  if (!state.voters.includes(peer))
    for (const map of [state.acked, state.holders, state.listHolders]) map.delete(peer);
  if (!state.voters.includes(peer)) return [];
  state.downLinks.add(peer);
  if (refused && peer === state.leaderId) {
    state.leaderRefused = true;
    hurry(state, now);
  }
  return [];
}

function receive(
  state: ElectionState,
  from: string,
  message: ElectionMessage,
  now: number,
): ElectionEffect[] {
  switch (message.type) {
    case "pre_vote":
      return [answerPoll(state, from, message.term, now)];
    case "pre_vote_reply":
      return onPollReply(state, from, message, now);
    case "vote":
      return onVoteRequest(state, from, message, now);
    case "vote_reply":
      return onVoteReply(state, from, message, now);
    case "lead":
      return onLead(state, from, message, now);
    case "lead_reply":
      return onLeadReply(state, from, message, now);
    case "timeout_now": {
      const leaderAsks = from === state.leaderId && message.term === state.term;
      if (!leaderAsks || !mayLead(state)) return [];
      if (message.isFree === true) state.handedTerm = state.term + 1;
      return campaign(state, now, true);
    }
  }
}

/**
 * A poll changes neither term nor timer nor vote of the voter that answers it. Of two polls that cross, that of the higher id
 * ends: both would be granted, and split the vote.
 */
function answerPoll(state: ElectionState, from: string, term: number, now: number): ElectionEffect {
  const granted = term > state.term && !followsLiveLeader(state, now);
  if (!granted) return refusePoll(state, from, term);
  if (state.role === "pre_candidate" && from < state.self) endPoll(state);
  return reply(from, { type: "pre_vote_reply", term, granted, voterTerm: state.term });
}

function refusePoll(state: ElectionState, from: string, term: number): ElectionEffect {
  const copy = term === lastQuestion ? newerThan(state) : undefined;
  return reply(from, { type: "pre_vote_reply", term, granted: false, voterTerm: state.term, copy });
}

function onPollReply(
  state: ElectionState,
  from: string,
  message: MessageOf<"pre_vote_reply">,
  now: number,
): ElectionEffect[] {
  if (state.role !== "pre_candidate") return [];
  if (message.granted) return message.term === state.term + 1 ? countPoll(state, from, now) : [];
  return adoptHigherTerm(state, message.voterTerm, now);
}

function onVoteRequest(
  state: ElectionState,
  from: string,
  message: MessageOf<"vote">,
  now: number,
): ElectionEffect[] {
  const quietMs = now - state.heardLeaderAt;
  if (message.term < state.term) {
    return [reply(from, { type: "vote_reply", term: state.term, granted: false, quietMs })];
  }
  if (followsLiveLeader(state, now) && !message.transfer) return [];
  const adopted = adoptHigherTerm(state, message.term, now);
  if (state.votedFor !== null && state.votedFor !== from) {
    return [reply(from, { type: "vote_reply", term: state.term, granted: false, quietMs })];
  }
  const already = adopted.length === 0 && state.votedFor === from;
  state.votedFor = from;
  if (state.role === "pre_candidate") state.role = "follower";
  resetElectionTimer(state, now);
  const copy = newerThan(state, message.stamp);
  const granted = reply(from, { type: "vote_reply", term: state.term, granted: true, quietMs, copy });
  return already ? [granted] : [persisted(state), granted];
}

function onVoteReply(
  state: ElectionState,
  from: string,
  message: MessageOf<"vote_reply">,
  now: number,
): ElectionEffect[] {
  if (message.term > state.term) return adoptHigherTerm(state, message.term, now);
  if (state.role !== "candidate" || message.term < state.term || !message.granted) return [];
  return countVote(state, from, message, now);
}

function onLead(
  state: ElectionState,
  from: string,
  message: MessageOf<"lead">,
  now: number,
): ElectionEffect[] {
  const adopted = adoptHigherTerm(state, message.term, now);
  const { sentAt } = message;
  // The answer to a lower term carries the newer one, so that an old leader steps down.
  if (message.term < state.term) return [reply(from, { type: "lead_reply", term: state.term, sentAt })];
  if (state.role === "leader") return [];
  noteStall(state, now);
  state.role = "follower";
  state.leaderId = from;
  state.leaderRefused = false;
  state.heardLeaderAt = now;
  resetElectionTimer(state, now);
  const writes = keep(state, message.copy) ? [persisted(state)] : adopted;
  const answer = reply(from, { type: "lead_reply", term: state.term, sentAt, stamp: stampOf(state) });
  return [...writes, answer, ...confirm(state, message.agreed)];
}

function onLeadReply(
  state: ElectionState,
  from: string,
  message: MessageOf<"lead_reply">,
  now: number,
): ElectionEffect[] {
  if (message.term > state.term) return adoptHigherTerm(state, message.term, now);
  if (state.role !== "leader" || message.term < state.term) return [];
  return acknowledge(state, from, message, now);
}

/** Enters a higher term as a follower without a vote in it; nothing when `term` is not higher. */
function adoptHigherTerm(state: ElectionState, term: number, now: number): ElectionEffect[] {
  if (term <= state.term) return [];
  state.term = term;
  state.votedFor = null;
  // A timer that already runs goes on: an adopted term alone must not put the next campaign off.
  if (state.role === "leader") stepDown(state, now);
  state.role = "follower";
  state.leaderId = null;
  return [persisted(state)];
}

/** Stickiness: a voter that hears its leader, or leads a majority, needs no election. */
function followsLiveLeader(state: ElectionState, now: number): boolean {
  if (state.leaderRefused) return false;
  const heardAt = state.role === "leader" ? contactAt(state, now) : state.heardLeaderAt;
  return now - heardAt < state.timing.electionTimeoutMinMs;
}

function reply(to: string, message: ElectionMessage): ElectionEffect {
  return { type: "send", to, message };
}
