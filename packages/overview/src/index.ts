export { addLiveRoute } from "./api/live/live-route.ts";
export { addReadingRoutes } from "./api/routes.ts";
export { composeStatus, type StatusParts } from "./api/status.ts";
export type { Identity, OverviewOptions } from "./options.ts";
export { createOverview, type Overview } from "./overview.ts";
export { standsAside } from "./state/listed-servers.ts";
export { overviewTimes, type SavedOverview, savedOverviewSchema } from "./state/saved-overview-schema.ts";
