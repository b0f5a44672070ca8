export { addLiveRoute, addReadingRoutes, type Overview } from "@ringrift/api/internal";
export type { Identity, OverviewOptions, SavedOverview } from "@ringrift/cluster-state/internal";
export { createOverview } from "./overview.ts";
