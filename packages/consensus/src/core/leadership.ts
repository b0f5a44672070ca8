import type { ServerList } from "@ringrift/protocol";
import type { AgreedStamp } from "@ringrift/protocol/internal";
import { countHolder, persisted, replace, restore, valueFor } from "./agreed-value.ts";
import type { ElectionEffect, ElectionState } from "./election-state.ts";
import { countListHolder, type ListChange, mayFollow, restoreList, setList } from "./list-change.ts";
import { majority } from "./quorum.ts";
import { votersOf } from "./server-list.ts";

// What a leader does: it sends heartbeats, checks that a majority answers, keeps the lease, and hands over when it stops.

export function becomeLeader(state: ElectionState, now: number): ElectionEffect[] {
  state.role = "leader";
  state.leaderId = state.self;
  state.leaderRefused = false;
  state.knewLeader = true;
  state.ledSince = now;
  state.acked = new Map();
  // An earlier leader's lease rests on a majority's acknowledgements, so one of the voters here gave one of them.
  // Once all of these have been quiet for the shortest election time-out, that lease has run out.
  state.leaseFrom = Math.max(...state.votes.values()) + state.timing.electionTimeoutMinMs;
  if (state.handedTerm === state.term) state.leaseFrom = now;
  restoreList(state);
  return [...restore(state), ...sendHeartbeats(state, now)];
}

/** Sends the next round, or steps down when a majority has left whole rounds unanswered. */
export function lead(state: ElectionState, now: number, graceMs: number): ElectionEffect[] {
  if (now < state.heartbeatDueAt) return [];
  const unansweredMs = state.lastSentAt - contactAt(state, now);
  if (unansweredMs >= state.timing.electionTimeoutMinMs + graceMs) {
    stepDown(state, now);
    return [];
  }
  return sendHeartbeats(state, now);
}

/** Back to follower in the same term; the next campaign is a full random time-out away. */
export function stepDown(state: ElectionState, now: number): void {
  state.role = "follower";
  state.leaderId = null;
  resetElectionTimer(state, now);
}

export function resetElectionTimer(state: ElectionState, now: number): void {
  const { electionTimeoutMinMs: min, electionTimeoutMaxMs: max } = state.timing;
  state.electionDueAt = now + min + state.random() * (max - min);
}

/** `sentAt` came back from a voter of this leader's term; one from before this leadership or from the future does not count. */
export function acknowledge(
  state: ElectionState,
  from: string,
  {
    sentAt,
    stamp,
    list,
  }: {
    readonly sentAt: number;
    readonly stamp?: AgreedStamp | undefined;
    readonly list?: ServerList | undefined;
  },
  now: number,
): ElectionEffect[] {
  if (sentAt < state.ledSince || sentAt > now) return [];
  state.acked.set(from, Math.max(sentAt, state.acked.get(from) ?? sentAt));
  countListHolder(state, from, list, sentAt);
  return countHolder(state, from, stamp, sentAt, now);
}

/** Whether this voter may write a value at `now`: it leads, and no other write is under way. */
export function mayWrite(state: ElectionState, now: number): boolean {
  return leaseHeld(state, now) && state.confirmed;
}

/** Writes a value and sends it to all voters at once; nothing when it may not write. */
export function write(state: ElectionState, value: string, now: number): ElectionEffect[] {
  return mayWrite(state, now) ? [...replace(state, value), ...sendHeartbeats(state, now)] : [];
}

/**
 * Supersedes the unconfirmed write with the value that it replaced. A voter can already hold that write, so only a newer
 * stamp can take it back.
 */
export function retract(state: ElectionState, value: string, now: number): ElectionEffect[] {
  if (!leaseHeld(state, now) || state.confirmed) return [];
  return [...replace(state, value), ...sendHeartbeats(state, now)];
}

/** Writes the next list and sends it to all at once; nothing where that is not safe now. */
export function changeList(state: ElectionState, change: ListChange, now: number): ElectionEffect[] {
  if (state.list === undefined || !mayWrite(state, now) || !mayFollow(state, votersOf(change), now))
    return [];
  setList(state, { ...state.list, ...change, version: state.list.version + 1 });
  return [persisted(state), ...sendHeartbeats(state, now)];
}

/** Hands over to the voter that answered last, and leads no longer from this instant. */
export function transfer(
  state: ElectionState,
  now: number,
  unwanted: readonly string[] = [],
): ElectionEffect[] {
  if (state.role !== "leader") return [];
  const successor = bestConnected(state, now).find((id) => !unwanted.includes(id));
  if (successor === undefined) return [];
  // Leading on until the successor wins would leave two lease holders when `timeout_now` arrives late.
  stepDown(state, now);
  const isFree = state.list !== undefined && now >= state.leaseFrom ? { isFree: true } : {};
  return [{ type: "send", to: successor, message: { type: "timeout_now", term: state.term, ...isFree } }];
}

/** Whether this voter leads and may act at `now`; ask at the moment of each act, never earlier. */
export function leaseHeld(state: ElectionState, now: number): boolean {
  if (state.role !== "leader" || !state.restored || now < state.leaseFrom) return false;
  return now < majorityAckedAt(state, now) + state.timing.leaseMs;
}

/** Voters that answered this leader within the shortest election time-out, itself among them. */
function connectedVoters(state: ElectionState, now: number): string[] {
  const since = now - state.timing.electionTimeoutMinMs;
  return state.voters.filter((id) => ackedAt(state, id, now) > since);
}

/** When a majority was last known to follow this leader. */
export function contactAt(state: ElectionState, now: number): number {
  return Math.max(majorityAckedAt(state, now), state.ledSince);
}

/** Send time of the newest heartbeat that a majority acknowledged: counting from its answer would make the lease too long. */
function majorityAckedAt(state: ElectionState, now: number): number {
  const newestFirst = state.voters.map((id) => ackedAt(state, id, now)).sort((a, b) => b - a);
  return newestFirst[majority(state.voters.length) - 1] ?? Number.NEGATIVE_INFINITY;
}

function ackedAt(state: ElectionState, id: string, now: number): number {
  return id === state.self ? now : (state.acked.get(id) ?? Number.NEGATIVE_INFINITY);
}

function bestConnected(state: ElectionState, now: number): string[] {
  return connectedVoters(state, now)
    .filter((id) => id !== state.self && !state.downLinks.has(id))
    .sort((a, b) => ackedAt(state, b, now) - ackedAt(state, a, now));
}

function sendHeartbeats(state: ElectionState, now: number): ElectionEffect[] {
  state.heartbeatDueAt = now + state.timing.heartbeatMs;
  state.lastSentAt = now;
  return [...new Set([...state.voters, ...state.linked.keys()])]
    .filter((id) => id !== state.self)
    .map((to) => ({
      type: "send",
      to,
      message: {
        type: "lead",
        term: state.term,
        sentAt: now,
        ...valueFor(state, to),
        ...(state.linked.get(to) === true && { invites: true }),
      },
    }));
}
