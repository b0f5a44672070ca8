import type { Invariant } from "../invariant.ts";
import { watchQuorum } from "./quorum-watch.ts";

/** @param longestLeaseMs the lease as the slowest clock allowed measures it */
export function noLeaseWithoutQuorum(voters: readonly string[], longestLeaseMs: number): Invariant {
  return watchQuorum(
    "no leader acts without a quorum for longer than the lease",
    voters,
    ({ at, leaseHolders }, isAnswered) => {
      const alone = leaseHolders.find((holder) => !isAnswered(holder, at - longestLeaseMs));
      return alone === undefined ? null : `${alone} holds a lease without a majority's answer`;
    },
  );
}
