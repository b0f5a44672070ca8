import { difference } from "./server-list.ts";

// Until a leader has written the list, each server counts by its start command. Majorities
// of two lists always have a voter in common only when the lists differ by one server. So such a list may change by one server at
// a time, and only after a leader was known with it: then a majority uses it, and none can form with the list before.

/** The list that a server uses. */
export interface UsedVoters {
  readonly voters: readonly string[];
  /** A leader was known with it. */
  readonly inForce: boolean;
  /** The list in force before it; null where there was none. */
  readonly before: readonly string[] | null;
}

/** The list that a server uses after it was started with `voters`; null where it must keep the old one. */
export function changeVoters(used: UsedVoters | null, voters: readonly string[]): UsedVoters | null {
  if (used === null) return { voters, inForce: false, before: null };
  const changes = difference(used.voters, voters);
  if (changes === 0) return used;
  // A change that never had a leader may be undone.
  if (used.before !== null && difference(used.before, voters) === 0)
    return { voters, inForce: true, before: null };
  // A server that voted alone was the whole cluster. One of several that goes on alone needs no other vote.
  const isUnsafe = used.voters.length > 1 && (voters.length === 1 || changes > 1 || !used.inForce);
  return isUnsafe ? null : { voters, inForce: false, before: used.voters };
}
