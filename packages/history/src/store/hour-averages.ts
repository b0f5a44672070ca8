// core: pure
import type { Layout } from "./growth.ts";
import type { MinuteSteps, SeriesQuery } from "./minute-table.ts";
import { type NodeSeriesName, nodeSeries } from "./series-catalog.ts";
import type { SqlColumns, SqlStep } from "./sqlite-worker.ts";

/*
 * `nodeHour` has an average an hour of each node, made of its minutes. `averagedHour` lists the hours that are done, and of how
 * many minutes. So the hours that are missing can always be found, also where version 0.1.0 wrote their minutes.
 */

const names = Object.keys(nodeSeries) as readonly NodeSeriesName[];
/** One order takes the thread about 0.1 s. */
const nodesPerOrder = 1000;
/** Minutes are kept for 7 days. */
const longSeconds = 8 * 86_400;

/** The hour at which the last 30 days begin; null while less is recorded. */
export const monthBeginning: string = `(select hour from averagedHour order by hour desc limit 1 offset ${30 * 24})`;
const firstMinute = "(select min(minute) from nodeMinute)";

/** The hours that have ended and have minutes that are in no average, the oldest first: their minutes go first. */
export const dueHoursStep: SqlStep = {
  sql: `select due.hour, due.minutes, (select max(id) from word) as lastWord
    from (select minute / 60 as hour, count(*) as minutes from clusterMinute
      where minute >= ${firstMinute} and minute < (select max(minute) / 60 * 60 from clusterMinute) group by 1) as due
    left join averagedHour as done on done.hour = due.hour
    where due.minutes > coalesce(done.minutes, 0) and due.hour >= coalesce(${monthBeginning}, due.hour) order by 1`,
};

/** Going from node to node needs no sorting, and so no temporary file. */
const insertHour = `insert or replace into nodeHour (hour, node, ${names.join(", ")})
  select ?, word.id, ${names.map((name) => `round(avg(nodeMinute.${name}))`).join(", ")}
  from word cross join clusterMinute cross join nodeMinute on nodeMinute.minute = clusterMinute.minute and nodeMinute.node = word.id
  where word.id >= ? and word.id < ? and clusterMinute.minute >= ? and clusterMinute.minute < ? group by word.id`;

/** The orders that make the averages of the hours that `dueHoursStep` found. An hour counts once its last order is done. */
export function* averageOrders(due: SqlColumns | undefined): Generator<readonly SqlStep[]> {
  const lastWord = Number(due?.lastWord?.[0]);
  for (const [index, hour] of (due?.hour ?? []).map(Number).entries()) {
    const done = {
      sql: "insert or replace into averagedHour (hour, minutes) values (?, ?)",
      values: [hour, Number(due?.minutes?.[index])],
    };
    for (let word = 0; word <= lastWord; word += nodesPerOrder) {
      const end = word + nodesPerOrder;
      yield [
        { sql: insertHour, values: [hour, word, end, hour * 60, hour * 60 + 60] },
        ...(end > lastWord ? [done] : []),
      ];
    }
  }
}

/** How far back the minutes of nodes can be read, and their hours. */
export const reachStep: SqlStep = {
  sql: `select max(${firstMinute}, (select min(minute) from clusterMinute)) as minute, (select min(hour) from nodeHour) as hour`,
};

/** Whether a question about a node begins before its minutes. */
export function needsHours({ from, to }: SeriesQuery, reach: SqlColumns | undefined): boolean {
  if (to - from > longSeconds) return true;
  const minute = Number(reach?.minute?.[0] ?? Number.POSITIVE_INFINITY);
  const hour = Number(reach?.hour?.[0] ?? Number.POSITIVE_INFINITY);
  return from < minute * 60 && hour < Math.floor(minute / 60);
}

/**
 * The curves of a node. An hour without an average, such as the present one, comes from its minutes.
 *
 * @param steps of whole hours
 */
export function hourSeriesStep(
  query: SeriesQuery,
  { first, minutes, count }: MinuteSteps,
  layout: Layout,
): SqlStep {
  const wanted = names.filter((name) => query.names.includes(name) && layout.has(`nodeHour.${name}`));
  const list = (sqlOf: (name: NodeSeriesName) => string): string =>
    wanted.map((name) => `, ${sqlOf(name)} as ${name}`).join("");
  const node = "(select id from word where text = ?)";
  const range = [query.node ?? null, first, first + count * minutes];
  return {
    sql: `select cast((hour * 60 - ?) / ? as integer) as step ${list((name) => `avg(${name}) / ${nodeSeries[name].perUnit}`)}
      from (select nodeHour.hour as hour ${list((name) => name)}
        from averagedHour cross join nodeHour on nodeHour.hour = averagedHour.hour and nodeHour.node = ${node}
        where averagedHour.hour >= ? / 60 and averagedHour.hour < ? / 60
        union all select known.minute / 60 as hour ${list((name) => `avg(nodeMinute.${name})`)}
        from clusterMinute as known cross join nodeMinute on nodeMinute.minute = known.minute and nodeMinute.node = ${node}
        where known.minute >= max(?, ${firstMinute}) and known.minute < ?
          and known.minute / 60 not in (select hour from averagedHour) group by 1)
      group by step`,
    values: [first, minutes, ...range, ...range],
  };
}
