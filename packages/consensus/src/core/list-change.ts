import type { ServerList } from "@ringrift/protocol";
import type { ElectionState } from "./election-state.ts";
import { majority } from "./quorum.ts";
import { difference, firstOrigin, isLed, isSame, maxServers, votersOf } from "./server-list.ts";

// The list of servers changes without a log (arXiv 2102.11960). Majorities of two lists meet where the lists differ by one server.
// So a leader changes one server at a time, and only once no older list can elect a leader: a majority has the present one, and
// votes for nobody with an older one.

/** What a leader may set in the next list. */
export type ListChange = Pick<ServerList, "servers" | "moved" | "isOrdered">;

export function setList(state: ElectionState, list: ServerList): void {
  state.list = list;
  state.voters = votersOf(list);
  state.listHolders = new Map();
}

/** A new leader writes the list again in its own term, so that it outranks the unfinished changes of earlier leaders. */
export function restoreList(state: ElectionState): void {
  const { list, self, term, newest } = state;
  if (list === undefined) return;
  const first = isLed(list)
    ? {}
    : { origin: firstOrigin(list, self, term), born: newest.term === 0 ? term : 0 };
  setList(state, { ...list, ...first, term });
}

/** A server answered the heartbeat of `sentAt` with the list that it has on disk. */
export function countListHolder(
  state: ElectionState,
  from: string,
  list: ServerList | undefined,
  sentAt: number,
): void {
  if (sentAt < (state.listHolders.get(from) ?? sentAt)) return;
  if (list !== undefined && state.list !== undefined && isSame(list, state.list))
    state.listHolders.set(from, sentAt);
  else state.listHolders.delete(from);
}

/** Whether the server has said lately that it holds this leader's list and value. It need not be a voter. */
export function holdsAll(state: ElectionState, id: string, now: number): boolean {
  if (id === state.self) return true;
  const isRecent = (sentAt = Number.NEGATIVE_INFINITY): boolean =>
    sentAt > now - state.timing.electionTimeoutMinMs;
  return isRecent(state.listHolders.get(id)) && (state.copy.term === 0 || isRecent(state.holders.get(id)));
}

/** Whether a majority of these voters holds this leader's list and value. */
function isHeldBy(state: ElectionState, voters: readonly string[], now: number): boolean {
  return voters.filter((id) => holdsAll(state, id, now)).length >= majority(voters.length);
}

/** Whether the list in force may be followed by one of these voters. A leader hands over before it is removed. */
export function mayFollow(state: ElectionState, voters: readonly string[], now: number): boolean {
  // No server could read a longer list, and a repeated voter would count twice.
  if (voters.length > maxServers || new Set(voters).size < voters.length) return false;
  if (!voters.includes(state.self) || difference(state.voters, voters) > 1) return false;
  // Without a majority of the next list, the cluster would have no leader.
  return isHeldBy(state, state.voters, now) && isHeldBy(state, voters, now);
}
