// core: pure
import { schedulerOf } from "@ringrift/cluster-monitor";
import type { ClusterState } from "@ringrift/presentation/internal";
import type { KnownCluster } from "../memory/known-cluster.ts";
import { shownRepairs } from "./shown-repairs.ts";

/** The input of the advice planner, which is the same for every response and notification. */
export function adviceState(known: KnownCluster, alerts: NonNullable<ClusterState["alerts"]>): ClusterState {
  const { recovery } = known.memory;
  const nodes = known.ownNodes();
  return {
    ...recovery,
    repairs: shownRepairs(recovery, known.operators.decisions, known.wallSeconds()),
    scheduler: schedulerOf(nodes),
    // An agent does not know the size of its cluster.
    isAlone:
      known.isServer &&
      nodes.filter(({ role, retired }) => role === "agent" && retired === null).length === 1,
    alerts,
    node: (id) => known.orchestrator.getNodeHealth(id),
  };
}
