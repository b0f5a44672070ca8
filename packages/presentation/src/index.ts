export type { ClusterState, KnownAlert } from "./advice/cluster-state.ts";
export { type PlannedFault, planAdvice } from "./advice/plan-advice.ts";
