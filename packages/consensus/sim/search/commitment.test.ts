import type { ElectionMessage } from "@ringrift/protocol";
import { expect, test } from "vitest";
import { afterSending, afterWriting, type Commitment, contradiction, noCommitment } from "./commitment.ts";

const grant = (term: number): ElectionMessage => ({ type: "vote_reply", term, granted: true, quietMs: 0 });
const afterGrant = afterSending(noCommitment, "a", "b", grant(2));

test.each<[string, Commitment, string, ElectionMessage, string | null]>([
  ["a second vote in one term", afterGrant, "c", grant(2), "a votes for b and for c in term 2"],
  [
    "a vote for itself after one for another",
    afterGrant,
    "c",
    { type: "vote", term: 2, transfer: false },
    "a votes for b and for a in term 2",
  ],
  ["a term that falls", afterGrant, "b", { type: "lead", term: 1, sentAt: 0 }, "a is in term 1 after term 2"],
  [
    "a term below the one on disk",
    afterWriting(noCommitment, { term: 3, votedFor: null }),
    "b",
    grant(2),
    "a is in term 2 after term 3",
  ],
  ["the same vote again", afterGrant, "b", grant(2), null],
  ["a vote in a later term", afterGrant, "c", grant(3), null],
  ["a poll for the next term", afterGrant, "c", { type: "pre_vote", term: 3 }, null],
])("a voter that has voted sends %s", (_what, committed, to, message, problem) => {
  expect(contradiction(committed, "a", to, message)).toBe(problem);
});
