// core: pure
import { difference, majority, votersOf } from "@ringrift/consensus/internal";
import { type ClusterState, eraOf, inEra, lowestEra, newestState, withOrigin } from "./cluster-state.ts";
import { type Facts, type Hold, namesOf, peersOfCluster, wait } from "./facts.ts";

/** `start`: vote with this state, or with the existing vote file if it is null. */
export type BuiltinPlan = Hold | { readonly type: "start"; readonly state: ClusterState | null };

/**
 * The next step of a server that last ran with etcd and is now configured for the built-in election. A single server can lead
 * through etcd, so every listed server must have left it.
 */
export function planBuiltin(facts: Facts): BuiltinPlan {
  const { self, state, commitment, peers, nameOf } = facts;
  if (state === null)
    return wait(
      `${nameOf(self)} cannot leave etcd because it has no local copy of the replicated state`,
      "Start it once with its previous etcd settings, then remove them again. If etcd is permanently lost, run `ringrift servers reset`, which continues without the data in etcd.",
    );
  const newest = newestState(
    state,
    peers.map((peer) => peer.state),
  );
  const floor = lowestEra("builtin", newest, commitment);
  if (isInUse(facts, newest, floor))
    return { type: "start", state: eraOf(state) === eraOf(newest) ? null : newest };

  const others = votersOf(newest.list).filter((voter) => voter !== self);
  const ready = peers.filter(({ voter, uses }) => uses === "builtin" && others.includes(voter));
  const missing = others.filter((voter) => !ready.some((peer) => peer.voter === voter));
  if (missing.length > 0)
    return wait(
      `${nameOf(self)} is waiting to migrate from etcd to the built-in election, which requires all servers`,
      `Restart ${namesOf(facts, missing)} without the etcd settings. To cancel, or to remove a failed server first, restore the etcd settings on ${nameOf(self)}. If etcd is also lost, run \`ringrift servers reset\`.`,
    );
  const era = Math.max(floor, ...ready.map(({ committedEra }) => committedEra ?? 0));
  if (commitment?.to !== "builtin" || commitment.era !== era) return { type: "commit", era };
  if (ready.some(({ isActive, committedEra }) => !isActive && committedEra !== era)) return { type: "wait" };
  return { type: "start", state: forBuiltin(facts, newest, era) };
}

/** Whether other servers have completed this migration, or too many never left for etcd to have taken over. */
function isInUse(facts: Facts, newest: ClusterState, floor: number): boolean {
  if (newest.from !== "builtin") return false;
  const voters = votersOf(newest.list);
  const voting = peersOfCluster(facts, newest).filter(
    ({ voter, isActive, state }) =>
      isActive && voters.includes(voter) && state !== null && eraOf(state) === eraOf(newest),
  ).length;
  return eraOf(newest) >= floor ? voting > 0 : voters.length - voting < majority(voters.length);
}

/** Servers compute this independently, so the term and version must not depend on a clock. */
export function forBuiltin(
  { self, configured }: Pick<Facts, "self" | "configured">,
  state: ClusterState,
  era: number,
): ClusterState {
  if (eraOf(state) === era) return state;
  const term = Math.max(state.list.term, state.copy.term) + 1;
  const list = withOrigin(state.list, state.list.servers[0]?.voter ?? self, term);
  // Otherwise the leader would follow the settings and remove the servers that registered themselves.
  const isOrdered = difference(votersOf(list), votersOf({ servers: configured })) > 0;
  return {
    from: "builtin",
    list: { ...inEra(list, era), term, ...(isOrdered && { isOrdered }) },
    copy: { term, version: 0, value: state.copy.value },
  };
}
