// core: pure
import type { SqlStep } from "./sqlite-worker.ts";

/** One attempt of a job. Times are Unix timestamps in seconds. */
export interface JobRecord<Body> {
  /** The same for all attempts of one job. */
  readonly key: string;
  readonly startedAt: number;
  readonly endedAt: number;
  readonly failed: boolean;
  /** What it can be looked up by. */
  readonly names: readonly string[];
  readonly nodes: readonly string[];
  /** `seq` of the events that it is composed of. */
  readonly events: readonly number[];
  readonly body: Body;
}

export interface JobFilter {
  readonly since: number;
  /** Exclusive. */
  readonly until?: number | undefined;
  readonly name?: string | undefined;
  /** Node names in any case, with `*` as a wildcard. */
  readonly nodes?: readonly string[] | undefined;
  readonly failed?: boolean | undefined;
}

/** The attempts of one job that overlap a period. */
export type JobSpan = readonly [key: string, from: number, to: number];

/** `jobCursor` holds the last event that the records include. */
export const createJobTables: readonly SqlStep[] = [
  `create table if not exists job (id integer primary key, key text not null, startedAt real not null, endedAt real not null,
    failed integer not null, names text not null, nodes text not null, events text not null, body text not null)`,
  "create index if not exists jobOfKey on job (key, endedAt)",
  // Covers the other filters, so that a search reads no record that it does not return.
  "create index if not exists jobOfEnd on job (endedAt, key, failed, nodes)",
  "create table if not exists jobName (name text, at real, job integer, primary key (name, at, job)) without rowid",
  `create trigger if not exists jobAdded after insert on job begin
    insert or ignore into jobName select value, new.endedAt, new.id from json_each(new.names); end`,
  `create trigger if not exists jobDeleted after delete on job begin
    delete from jobName where name in (select value from json_each(old.names)) and at = old.endedAt and job = old.id; end`,
  "create table if not exists jobCursor (id integer primary key, version text not null, seq integer not null)",
].map((sql) => ({ sql }));

export const cursorStep: SqlStep = {
  // `seq` is a time in milliseconds. A new index starts 31 days before the last event.
  sql: `select (select version from jobCursor) as version,
    coalesce((select seq from jobCursor), (select max(seq) from event) - 31 * 86400000) as seq`,
};

/** Repeat them until the cursor is gone. No version mistakes the remaining records for a whole index. */
export const discardSteps: readonly SqlStep[] = [
  { sql: "update jobCursor set version = ''" },
  { sql: "delete from job where id in (select id from job limit 2000)" },
  { sql: "delete from jobCursor where not exists (select 1 from job)" },
];

export function overlappingStep(spans: readonly JobSpan[]): SqlStep {
  return {
    sql: `select job.id, job.events from json_each(?) as span cross join job
      where job.key = span.value ->> 0 and job.endedAt >= span.value ->> 1 and job.startedAt <= span.value ->> 2`,
    values: [JSON.stringify(spans)],
  };
}

/** A job's key, and the time before which its attempts must have ended. */
export type JobMoment = readonly [key: string, before: number];

/** For each moment by its `position`, the last records before it, oldest first. */
export function precedingStep(moments: readonly JobMoment[], limit: number): SqlStep {
  return {
    sql: `select moment.key as position, job.body from json_each(?) as moment cross join job
      where job.id in (select id from job as own where own.key = moment.value ->> 0 and own.endedAt < moment.value ->> 1
        and own.body != 'null' order by own.endedAt desc limit ?)
      order by job.endedAt`,
    values: [JSON.stringify(moments), limit],
  };
}

export function replaceSteps(
  ids: readonly number[],
  records: readonly JobRecord<unknown>[],
  cursor: { readonly version: string; readonly seq: number },
): readonly SqlStep[] {
  return [
    { sql: "delete from job where id = ?", each: [ids] },
    {
      sql: "insert into job (key, startedAt, endedAt, failed, names, nodes, events, body) values (?, ?, ?, ?, ?, ?, ?, ?)",
      each: [
        records.map(({ key }) => key),
        records.map(({ startedAt }) => startedAt),
        records.map(({ endedAt }) => endedAt),
        records.map(({ failed }) => Number(failed)),
        records.map(({ names }) => JSON.stringify(names)),
        records.map(({ nodes }) => JSON.stringify(nodes).toLowerCase()),
        records.map(({ events }) => JSON.stringify(events)),
        records.map(({ body }) => JSON.stringify(body)),
      ],
    },
    {
      sql: "insert or replace into jobCursor (id, version, seq) values (1, ?, ?)",
      values: [cursor.version, cursor.seq],
    },
  ];
}

export type JobOrder = "asc" | "desc";

/** The time that splits off the first rows of a period, whether or not they match. No row if fewer remain. */
export function splitStep(
  { since, until = Number.MAX_VALUE, name }: JobFilter,
  order: JobOrder,
  rows: number,
): SqlStep {
  const [source, time] = name === undefined ? ["job where", "endedAt"] : ["jobName where name = ? and", "at"];
  return {
    sql: `select ${time} as time from ${source} ${time} > ? and ${time} < ? order by ${time} ${order} limit 1 offset ?`,
    values: [...(name === undefined ? [] : [name]), since, until, rows],
  };
}

/** The matching records, by the time of their end. */
export function findStep({ since, until, name, nodes, failed }: JobFilter, order: JobOrder): SqlStep {
  const lower = (nodes ?? []).map((node) => node.toLowerCase());
  const globs = lower.filter((node) => node.includes("*")).map((glob) => glob.replace(/[[?]/g, "[$&]"));
  const [source, time] =
    name === undefined
      ? ["job indexed by jobOfEnd", "endedAt"]
      : ["jobName cross join job on id = job", "at"];
  const conditions: readonly (readonly [sql: string, ...values: (string | number)[]])[] = [
    [`${time} >= ?`, since],
    ...(until === undefined ? [] : [[`${time} < ?`, until] as const]),
    ...(failed === undefined ? [] : [["failed = ?", Number(failed)] as const]),
    ...(name === undefined ? [] : [["name = ?", name] as const]),
    ...(nodes === undefined ? [] : [[hasNode, JSON.stringify(lower), JSON.stringify(globs)] as const]),
  ];
  return {
    sql: `select body from ${source} where ${conditions.map(([sql]) => sql).join(" and ")}
      order by ${time} ${order}, key ${order}`,
    values: conditions.flatMap(([, ...values]) => values),
  };
}

const hasNode = `exists (select 1 from json_each(job.nodes) as node where node.value in (select value from json_each(?))
  or exists (select 1 from json_each(?) as pattern where node.value glob pattern.value))`;
