import type { ElectionMessage } from "@ringrift/protocol";

/** The term that the sender of a message is in; a poll asks about the next term. */
export function ownTerm(message: ElectionMessage): number {
  if (message.type === "pre_vote") return Math.max(0, message.term - 1);
  if (message.type === "pre_vote_reply") return message.voterTerm;
  return message.term;
}
