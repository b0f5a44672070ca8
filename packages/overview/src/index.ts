export { addLiveRoute } from "./answers/live/live-route.ts";
export { addReadingRoutes } from "./answers/routes.ts";
export { composeStatus, type StatusParts } from "./answers/status.ts";
export { standsAside } from "./memory/listed-servers.ts";
export { overviewTimes, type SavedOverview, savedOverviewSchema } from "./memory/saved-overview-schema.ts";
export type { Identity, OverviewOptions } from "./options.ts";
export { createOverview, type Overview } from "./overview.ts";
