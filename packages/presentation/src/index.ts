export type { ClusterState } from "./advice/cluster-state.ts";
export { planAdvice } from "./advice/plan-advice.ts";
