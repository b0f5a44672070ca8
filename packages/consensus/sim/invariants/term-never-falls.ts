import { firstQuestion } from "../../src/core/joining-voter.ts";
import type { Invariant } from "../invariant.ts";
import { ownTerm } from "../own-term.ts";

export const termNeverFalls: Invariant = {
  name: "a voter's term never falls, across restarts too",
  sees: ["sent", "vote_on_disk", "wiped"],
  watch: () => {
    const highest = new Map<string, number>();
    const onDisk = new Map<string, number>();
    const see = (highest: Map<string, number>, voter: string, term: number): string | null => {
      const before = highest.get(voter) ?? 0;
      if (term > before) highest.set(voter, term);
      return term < before ? `the term of ${voter} is ${term} after ${before}` : null;
    };
    return (fact) => {
      if (fact.type === "vote_on_disk") return see(onDisk, fact.voter, fact.vote.term);
      if (fact.type === "wiped") {
        // It starts again. Other rules check that it keeps to the votes that it lost.
        highest.delete(fact.voter);
        onDisk.delete(fact.voter);
      }
      if (fact.type !== "sent" || fact.packet.kind !== "election") return null;
      const { message } = fact.packet;
      const isQuestion = message.type === "pre_vote" && message.term === firstQuestion;
      return isQuestion ? null : see(highest, fact.from, ownTerm(message));
    };
  },
};
