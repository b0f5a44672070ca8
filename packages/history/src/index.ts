export { EventExchange, type EventExchangeOptions } from "./event-exchange.ts";
export { EventLog, type EventLogOptions } from "./event-log.ts";
export type { EventFilter, EventQuery, EventStore, StoredBefore } from "./event-store.ts";
export { FileStore, type FileStoreOptions } from "./file-store.ts";
export { LastHour } from "./last-hour/last-hour.ts";
export { MemoryStore } from "./memory-store.ts";
export { HistoryError, type HistoryErrorCode } from "./store/history-error.ts";
export type { MinuteRun, RunsQuery } from "./store/minute-runs.ts";
export type { HistoryMinute, SeriesQuery } from "./store/minute-table.ts";
export {
  type ClusterSeriesName,
  clusterSeries,
  type NodeSeriesName,
  nodeSeries,
  type SeriesMeaning,
} from "./store/series-catalog.ts";
export { createSqliteStore, type SqliteStore, type SqliteStoreOptions } from "./store/sqlite-store.ts";
