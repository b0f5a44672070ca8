// core: pure
import { clusterSeries, nodeSeries } from "./series-catalog.ts";
import type { SqlColumns, SqlStep } from "./sqlite-worker.ts";

/*
 * What came after version 0.1.0 is added to a file together with the next minute that is written. So a file that takes no writes
 * can be read as it is.
 */

/** The columns that a file has, as `table.column`. */
export type Layout = ReadonlySet<string>;

export const layoutStep: SqlStep = {
  sql: `select own.name || '.' || field.name as name from sqlite_master as own, pragma_table_info(own.name) as field
    where own.type = 'table'`,
};

export function layoutIn(columns: SqlColumns | undefined): Layout {
  return new Set(columns?.name?.map(String));
}

const hourTables = [
  "create table averagedHour (hour integer primary key, minutes integer not null)",
  "create table nodeHour (hour integer not null, node integer not null, primary key (hour, node)) without rowid",
];

/** Adds what the file lacks. A new column rewrites no row. */
export function growthSteps(layout: Layout): readonly SqlStep[] {
  const add = (table: string, series: object, type: string): readonly string[] =>
    Object.keys(series)
      .filter((name) => !layout.has(`${table}.${name}`))
      .map((name) => `alter table ${table} add column ${name} ${type}`);
  return [
    ...(hasHours(layout) ? [] : hourTables),
    ...add("clusterMinute", clusterSeries, "real"),
    ...add("nodeMinute", nodeSeries, "integer"),
    ...add("nodeHour", nodeSeries, "integer"),
  ].map((sql) => ({ sql }));
}

export function hasHours(layout: Layout): boolean {
  return layout.has("nodeHour.hour");
}

/** The SQL for a column that the file may lack. */
export function columnOf(layout: Layout, table: string, name: string): string {
  return layout.has(`${table}.${name}`) ? `${table}.${name}` : "null";
}
