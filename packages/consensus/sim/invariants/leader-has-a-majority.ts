import { majority } from "../../src/core/quorum.ts";
import { votersOf } from "../../src/core/server-list.ts";
import type { Fact, Invariant } from "../invariant.ts";

/**
 * Counts what is on the voters' disks, whatever the leader has counted.
 *
 * @param firstVoters count for a leader without a list on its disk
 */
export function leaderHasAMajority(firstVoters: readonly string[]): Invariant {
  return {
    name: "a leader has the votes of a majority of its list",
    sees: ["vote_on_disk", "leads"],
    watch: () => {
      const votes = new Map<string, Set<string>>();
      const lists = new Map<string, readonly string[]>();
      const store = ({ voter, vote }: Extract<Fact, { type: "vote_on_disk" }>): void => {
        const key = `${vote.term} ${vote.votedFor}`;
        votes.set(key, (votes.get(key) ?? new Set()).add(voter));
        if (vote.list !== undefined) lists.set(voter, votersOf(vote.list));
      };
      return (fact) => {
        if (fact.type === "vote_on_disk") store(fact);
        if (fact.type !== "leads") return null;
        const voters = lists.get(fact.voter) ?? firstVoters;
        const have = voters.filter((id) => votes.get(`${fact.term} ${fact.voter}`)?.has(id)).length;
        const need = majority(voters.length);
        return have >= need ? null : `${fact.voter} leads term ${fact.term} with ${have} of ${need} votes`;
      };
    },
  };
}
