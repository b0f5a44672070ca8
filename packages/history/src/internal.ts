// For RingRift packages only. These names can change in any version.

export { pageOf } from "./core/event-pages.ts";
export { HistoryRepair } from "./repair/history-repair.ts";
export type { Replica } from "./repair/replica.ts";
export { type DatabaseSize, type DatabaseSpace, databaseSpace } from "./store/database-space.ts";
export { HistoryError, type HistoryErrorCode } from "./store/history-error.ts";
export { createHistoryFile, type HistoryFile } from "./store/history-file.ts";
export type { HistorySpace, HistoryTable } from "./store/history-space.ts";
export { type JobIndex, type JobProjection, maxPreceding } from "./store/job-index.ts";
export type { JobFilter, JobMoment, JobRecord, JobSpan } from "./store/job-table.ts";
export { clusterSeries, nodeSeries } from "./store/series-catalog.ts";
export type { SqlStep } from "./store/sqlite-worker.ts";
