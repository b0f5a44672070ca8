export { addLiveRoute } from "./api/live/live-route.ts";
export { addReadingRoutes } from "./api/routes.ts";
export type { Identity, OverviewOptions } from "./options.ts";
export { createOverview, type Overview } from "./overview.ts";
export type { SavedOverview } from "./state/saved-overview-schema.ts";
