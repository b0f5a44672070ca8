import type { ElectionMessage } from "@ringrift/protocol";
import type { PersistedVote } from "../../src/core/election-state.ts";
import { ownTerm } from "../own-term.ts";

/** What a voter cannot take back: the highest term that it has sent or written, and its vote in that term. */
export type Commitment = PersistedVote;

export const noCommitment: Commitment = { term: 0, votedFor: null };

/** The commitment after a write to disk. */
export function afterWriting(committed: Commitment, { term }: PersistedVote): Commitment {
  return term > committed.term ? { term, votedFor: null } : committed;
}

/** The commitment after `message` was sent to `to`. */
export function afterSending(
  committed: Commitment,
  self: string,
  to: string,
  message: ElectionMessage,
): Commitment {
  const term = Math.max(committed.term, ownTerm(message));
  return {
    term,
    votedFor: voteIn(self, to, message) ?? (term === committed.term ? committed.votedFor : null),
  };
}

/** How a new message contradicts the commitment, or null. */
export function contradiction(
  committed: Commitment,
  self: string,
  to: string,
  message: ElectionMessage,
): string | null {
  const term = ownTerm(message);
  if (term < committed.term) return `${self} is in term ${term} after term ${committed.term}`;
  const vote = voteIn(self, to, message);
  const other = term === committed.term && committed.votedFor !== vote ? committed.votedFor : null;
  return vote === null || other === null
    ? null
    : `${self} votes for ${other} and for ${vote} in term ${term}`;
}

/** The voter that a message votes for; null when it is no vote. */
function voteIn(self: string, to: string, message: ElectionMessage): string | null {
  if (message.type === "vote") return self;
  return message.type === "vote_reply" && message.granted ? to : null;
}
