import { dayOf, daySeconds } from "../ledger/periods.ts";
import { type Column, type Row, sections } from "../ledger/rows.ts";
import { unavailable } from "./query-queue.ts";
import { blocksOf, type Scope, slicesOf } from "./scan.ts";
import { parseRows, rowJson, rowsSql, sumsSql } from "./sums.ts";
import type { Reader } from "./usage-store.ts";

/** Keys times days. */
const lookupsPerPage = 20_000;
const minLookupsPerKey = 20;

/** A key, its sort values, and the first and last block that contain it. */
export type Ranked = readonly [key: string, major: number, minor: number, first: number, last: number];

export interface RankQuery extends Scope {
  /** SQL aggregates, both descending. */
  readonly order: readonly [major: string, minor: string];
  readonly limit: number;
  /** Stop as soon as any key is omitted. */
  readonly needsAll?: boolean;
}

/** Finds the leading keys one slice at a time, so neither a statement nor the memory grows with the period. */
export async function rankKeys(
  reader: Reader,
  query: RankQuery,
): Promise<{ readonly ranked: readonly Ranked[]; readonly omitted: number }> {
  const { limit } = query;
  // Integers survive JSON exactly.
  const [major, minor] = query.order.map((sql) => `cast(1000 * (${sql}) as integer)`);
  let ranked: Ranked[] = [];
  let count = 0;
  for (const slice of await slicesOf(reader, query)) {
    const snapshot = await reader();
    const rows = rowsSql({ ...query, ...slice, blocks: blocksOf(snapshot, query) });
    const sql = `with sums as materialized (
        select key, ${major} as major, ${minor} as minor, min(block) as first, max(block) as last from ${rows.sql} group by key)
      select json_group_array(json_array(key, major, minor, first, last)) as json, (select count(*) from sums) as count
      from (select * from sums where (major, minor) > (?, ?) order by major desc, minor desc, key limit ?)`;
    const [, minMajor = -1, minMinor = -1] = ranked[limit - 1] ?? [];
    const [found] = await snapshot.run([{ sql, values: [...rows.values, minMajor, minMinor, limit] }]);
    count += Number(found?.count?.[0]);
    if (query.needsAll && count > limit) break;
    ranked = ranked
      .concat(JSON.parse(String(found?.json?.[0])))
      .sort((a, b) => b[1] - a[1] || b[2] - a[2])
      .slice(0, limit);
  }
  return { ranked, omitted: Math.max(0, count - limit) };
}

/** Splits a ranking into the arguments of `readPage`. */
export function* pagesOf(ranked: readonly Ranked[]): Generator<readonly Ranked[]> {
  let [start, lookups] = [0, 0];
  for (const [index, [, , , first, last]] of ranked.entries()) {
    lookups += minLookupsPerKey + (last - first) / daySeconds;
    if (lookups < lookupsPerPage && index < ranked.length - 1) continue;
    yield ranked.slice(start, index + 1);
    [start, lookups] = [index + 1, 0];
  }
}

/** The sums of ranked keys, in their order. @throws RingRiftError rather than omit a row */
export async function readPage(
  reader: Reader,
  scope: Scope & { readonly columns?: readonly Column[] },
  page: readonly Ranked[],
): Promise<Row[]> {
  const snapshot = await reader();
  const blocks = blocksOf(snapshot, scope);
  const lookups = page.map(([key, , , first, last]) => {
    const [from, to] = [dayOf(first), dayOf(last) + daySeconds];
    return [key, blocks.filter((id) => id >= from && id < to)];
  });
  const sql = `with wanted as materialized (select value ->> 0 as name, value ->> 1 as blocks from json_each(?))
    select (select ${rowJson(scope)} from (
      select ${sumsSql(scope)} from json_each(blocks) as blocks cross join amount
      where block = blocks.value and section = ${sections.indexOf(scope.section)} and amount.key = name and ${scope.where ?? "true"}
      having count(*) > 0)) as json from wanted`;
  const [{ json = [] } = {}] = await snapshot.run([{ sql, values: [JSON.stringify(lookups)] }]);
  if (json.includes(null)) throw unavailable("The usage records were replaced during the query.");
  return parseRows(`[${json}]`, scope);
}

export async function readRanked(
  reader: Reader,
  scope: Parameters<typeof readPage>[1],
  ranked: readonly Ranked[],
): Promise<Row[]> {
  const rows: Row[] = [];
  for (const page of pagesOf(ranked)) rows.push(...(await readPage(reader, scope, page)));
  return rows;
}
