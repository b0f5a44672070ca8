// For RingRift packages only. These names can change in any version.

export { unknownNode } from "./api/routes.ts";
export { shownRepairs } from "./api/shown-repairs.ts";
export type { NotificationSource } from "./leader/notification-source.ts";
export { notifierFacts } from "./leader/notifier-facts.ts";
export type { Overview } from "./overview.ts";
export { listPolicies } from "./state/automation.ts";
export type { ClusterReader } from "./state/cluster-reader.ts";
export { memoize } from "./state/memoize.ts";
export { overviewTimes, savedOverviewSchema } from "./state/saved-overview-schema.ts";
