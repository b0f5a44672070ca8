import type { AgreedCopy } from "@ringrift/protocol";
import type { AgreedStamp } from "@ringrift/protocol/internal";
import { compareStamps, noCopy } from "./agreed-copy.ts";
import type { ElectionEffect, ElectionState } from "./election-state.ts";
import { majority } from "./quorum.ts";

// One value that the voters agree on, sent with the messages of the election. It is no log, so any voter with a majority can
// lead. Each vote carries the voter's copy. So a new leader has the newest copy of a majority, and with it every value that a
// majority ever had. It writes that copy again in its own term, and acts as leader only once a majority has it. Voters that
// voted in a term refuse writes of leaders of lower terms.

/** The stamp as messages carry it: absent for a voter without a copy. */
export function stampOf({ copy }: ElectionState): AgreedStamp | undefined {
  return copy.term === 0 ? undefined : { term: copy.term, version: copy.version };
}

/** What a voter must have on disk from here on. */
export function persisted({ term, votedFor, copy, list }: ElectionState): ElectionEffect {
  return { type: "persist", term, votedFor, ...(copy.term === 0 ? {} : { copy }), ...(list && { list }) };
}

/** The voter's copy where it is newer than the one that the candidate asks with. */
export function newerThan({ copy }: ElectionState, asked: AgreedStamp = noCopy): AgreedCopy | undefined {
  return compareStamps(copy, asked) > 0 ? copy : undefined;
}

/** Keeps the newest copy among those that came with votes. */
export function gather(state: Pick<ElectionState, "newest">, copy: AgreedCopy | undefined): void {
  if (copy !== undefined && compareStamps(copy, state.newest) > 0) state.newest = copy;
}

/** A new leader writes the newest copy again in its own term. */
export function restore(state: ElectionState): ElectionEffect[] {
  state.holders = new Map();
  state.restored = state.newest.term === 0;
  state.confirmed = state.restored;
  if (state.restored) return state.list === undefined ? [] : [persisted(state)];
  state.copy = { ...state.newest, term: state.term };
  return [persisted(state), ...confirmByMajority(state, 0)];
}

/** Takes the leader's copy; true when it has to be on disk before the leader is answered. */
export function keep(state: ElectionState, copy: AgreedCopy | undefined): boolean {
  if (copy === undefined || compareStamps(copy, state.copy) <= 0) return false;
  state.copy = copy;
  state.confirmed = false;
  return true;
}

/** The leader has confirmed that a majority has the value with this stamp. */
export function confirm(state: ElectionState, agreed: AgreedStamp | undefined): ElectionEffect[] {
  if (agreed === undefined || state.confirmed || compareStamps(agreed, state.copy) !== 0) return [];
  state.confirmed = true;
  return [{ type: "agreed", copy: state.copy }];
}

/** The part of the value that a heartbeat to this voter carries. */
export function valueFor(
  state: ElectionState,
  to: string,
): { readonly copy?: AgreedCopy; readonly agreed?: AgreedStamp } {
  const stamp = stampOf(state);
  // A server of another cluster never answers.
  if (stamp === undefined || !(state.voters.includes(to) || state.acked.has(to))) return {};
  return {
    ...(state.holders.has(to) ? {} : { copy: state.copy }),
    ...(state.confirmed ? { agreed: stamp } : {}),
  };
}

/** A voter answered the heartbeat of `sentAt` with the stamp of what it holds. */
export function countHolder(
  state: ElectionState,
  from: string,
  stamp: AgreedStamp | undefined,
  sentAt: number,
  now: number,
): ElectionEffect[] {
  if (state.copy.term === 0) return stamp === undefined ? [] : revoke(state);
  if (sentAt < (state.holders.get(from) ?? sentAt)) return [];
  // A voter that had it and has it no more lost its disk, and needs it again.
  if (compareStamps(stamp ?? noCopy, state.copy) !== 0) state.holders.delete(from);
  else state.holders.set(from, sentAt);
  return confirmByMajority(state, now);
}

/**
 * A voter has a copy that no voter of this leader's majority has: a failed write of an earlier leader. It would come back when
 * that voter leads, so the empty value replaces it.
 */
function revoke(state: ElectionState): ElectionEffect[] {
  state.copy = { term: state.term, version: 0, value: "" };
  state.confirmed = false;
  return [persisted(state), ...confirmByMajority(state, 0)];
}

/** Replaces the agreed value. Only after the last write is confirmed, since two writes could overtake one another. */
export function replace(state: ElectionState, value: string): ElectionEffect[] {
  state.copy = { term: state.term, version: state.copy.version + 1, value };
  state.confirmed = false;
  state.holders = new Map();
  return [persisted(state), ...confirmByMajority(state, 0)];
}

/**
 * An answer counts only for a short time, in which its voter cannot have lost its disk and joined again without the copy. A
 * joining voter waits longer than that.
 */
function confirmByMajority(state: ElectionState, now: number): ElectionEffect[] {
  if (state.confirmed) return [];
  const since = now - state.timing.electionTimeoutMinMs;
  const holding = [...state.holders].filter(
    ([id, sentAt]) => sentAt > since && state.voters.includes(id),
  ).length;
  if (1 + holding < majority(state.voters.length)) return [];
  state.confirmed = true;
  state.restored = true;
  return [{ type: "agreed", copy: state.copy }];
}
