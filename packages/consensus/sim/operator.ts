import { serversOf } from "./lists.ts";
import type { SimulatedVoter } from "./simulated-voter.ts";

// How a server carries out `servers add` and `servers remove`. Each call is one try, and returns true once the list is as ordered.

/** Asks a voter for this list, whether or not that is safe. */
export function askForList(voter: SimulatedVoter, voters: readonly string[]): void {
  voter.give({ type: "change", change: { servers: serversOf(voters), isOrdered: true } });
}

/** The leader invites the server, and adds it once it holds the list and the value. */
export function tryToAdd(leader: SimulatedVoter | undefined, id: string): boolean {
  const voters = leader?.state()?.voters;
  if (leader === undefined || voters === undefined) return false;
  const isListed = voters.includes(id);
  leader.give({ type: "invite", peer: id, isInvited: !isListed });
  if (!isListed && leader.knowsHolder(id)) askForList(leader, [...voters, id]);
  return isListed;
}

/** A leader that is to be removed hands over first. */
export function tryToRemove(leader: SimulatedVoter | undefined, id: string): boolean {
  const voters = leader?.state()?.voters;
  if (leader === undefined || voters === undefined) return false;
  if (!voters.includes(id)) return true;
  const rest = voters.filter((voter) => voter !== id);
  if (leader.id === id) leader.give({ type: "transfer" });
  else askForList(leader, rest);
  return false;
}
