// core: pure
import { schedulerOf } from "@ringrift/cluster-monitor/internal";
import type { ClusterState } from "@ringrift/presentation/internal";
import type { ClusterStore } from "./cluster-store.ts";
import { shownRepairs } from "./shown-repairs.ts";

/** The input of the advice planner, which is the same for every response and notification. */
export function adviceState(store: ClusterStore, alerts: NonNullable<ClusterState["alerts"]>): ClusterState {
  const { recovery } = store.leaderState;
  return {
    ...recovery,
    repairs: shownRepairs(recovery, store.operators.decisions, store.wallSeconds()),
    scheduler: schedulerOf(store.orchestrator.reports()),
    // An agent does not know the size of its cluster.
    isAlone: store.isServer && store.index().fleetSize === 1,
    alerts,
    node: (id) => store.orchestrator.getNodeHealth(id),
  };
}
