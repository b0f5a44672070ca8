import { type DatabaseSpace, databaseSpace } from "./database-space.ts";
import { layoutIn, layoutStep } from "./growth.ts";
import type { HistoryFile } from "./history-file.ts";
import type { SqlStep } from "./sqlite-worker.ts";

/** `seconds` is the unit of `key`, `end` the time up to which a row reaches, and `slice` the rows per statement. */
const tables = {
  nodeMinute: { key: "minute", row: "minute, node", seconds: 60, end: "(minute + 1) * 60", slice: 10_000 },
  nodeHour: { key: "hour", row: "hour, node", seconds: 3600, end: "(hour + 1) * 3600", slice: 10_000 },
  clusterMinute: { key: "minute", row: "minute", seconds: 60, end: "(minute + 1) * 60", slice: 2000 },
  event: { key: "seq", row: "seq", seconds: 0.001, end: "min(time, seq / 1000.0)", slice: 1000 },
} as const;
export type HistoryTable = keyof typeof tables;

/** Lets a disk budget delete history before its retention ends. Times are Unix timestamps. */
export interface HistorySpace extends DatabaseSpace {
  /** Deletes one slice of the oldest rows before this time. Returns false if there are none. */
  drop(table: HistoryTable, before: number): Promise<boolean>;
  /** The time up to which rows have been dropped from each table. */
  dropped(): Promise<Partial<Record<HistoryTable, number>>>;
}

/** The newest events always stay. */
const isOlderEvent = "seq <= (select seq from event order by seq desc limit 1 offset 2000)";
/** A job record is rebuilt from its events, so it does not outlive them. */
const orphanedJobs: SqlStep = {
  sql: `delete from job where id in (select id from (select id, events from job order by endedAt limit ${2 * tables.event.slice})
    where events ->> 0 < (select min(seq) from event))`,
};

export function historySpace({ run }: Pick<HistoryFile, "run">): HistorySpace {
  const readLayout = async (): Promise<ReadonlySet<string>> => layoutIn((await run([layoutStep]))[0]);
  return {
    ...databaseSpace(run),
    drop: async (table, before) => {
      const { key, row, seconds, end, slice } = tables[table];
      const layout = await readLayout();
      if (!layout.has(`${table}.${key}`)) return false;
      const oldest = `from ${table} where ${key} < ? ${table === "event" ? `and ${isOlderEvent}` : ""}
        order by ${row} limit ${slice}`;
      const values = [Math.floor(before / seconds)];
      const [found] = await run([
        { sql: `select max(at) as at from (select ${end} as at ${oldest})`, values },
      ]);
      const until = found?.at?.[0] ?? null;
      if (until === null) return false;
      await run([
        { sql: `delete from ${table} where (${row}) in (select ${row} ${oldest})`, values },
        ...(table === "event" && layout.has("job.id") ? [orphanedJobs] : []),
        { sql: "create table if not exists dropped (name text primary key, until real not null)" },
        {
          sql: "insert into dropped values (?, ?) on conflict do update set until = max(until, excluded.until)",
          values: [table, until],
          freesSpace: true,
        },
      ]);
      return true;
    },
    dropped: async () => {
      if (!(await readLayout()).has("dropped.name")) return {};
      const [found] = await run([{ sql: "select json_group_object(name, until) as json from dropped" }]);
      return JSON.parse(String(found?.json?.[0]));
    },
  };
}
