import { majority } from "../../src/core/quorum.ts";
import { createHeartbeatRecord } from "../heartbeat-record.ts";
import type { Fact, Invariant } from "../invariant.ts";

type Instant = Extract<Fact, { type: "instant" }>;
/** Whether a majority of the leader's list, itself counted, answered what it sent at `since` or later. */
type IsAnswered = (leader: string, since: number) => boolean;

/** An invariant about each instant, by what heartbeats were answered until then. */
export function watchQuorum(
  name: string,
  firstVoters: readonly string[],
  problem: (instant: Instant, isAnswered: IsAnswered) => string | null,
): Invariant {
  return {
    name,
    sees: ["sent", "delivered", "instant", "counts_by"],
    watch: () => {
      const record = createHeartbeatRecord();
      const lists = new Map<string, readonly string[]>();
      const isAnswered: IsAnswered = (leader, since) => {
        const voters = lists.get(leader) ?? firstVoters;
        return record.answeredSince(leader, since, voters) >= majority(voters.length);
      };
      return (fact) => {
        if (fact.type === "instant") return problem(fact, isAnswered);
        if (fact.type === "counts_by") lists.set(fact.voter, fact.voters);
        record.see(fact);
        return null;
      };
    },
  };
}
