import { setImmediate as nextTurn } from "node:timers/promises";
import type { SqlStep } from "@ringrift/history/internal";
import { usageClasses } from "@ringrift/protocol/internal";
import { type Column, columns, type Row, type Section, sections, sumOf } from "../ledger/rows.ts";
import type { Snapshot } from "./usage-store.ts";

export const totalSql: string = usageClasses.join(" + ");
/** Parsing a page takes about 5 ms. */
const pageRows = 2000;

export interface SumQuery {
  readonly section: Section;
  readonly blocks: readonly number[];
  /** The others are returned as 0. */
  readonly columns?: readonly Column[];
  readonly keys?: readonly string[] | undefined;
  /** SQL, never user input: the key of the result, a condition on stored rows, and the order of the sums. */
  readonly group?: string;
  readonly where?: string | undefined;
  readonly order?: string;
  /** The first key, and optionally an exclusive end. */
  readonly keyRange?: readonly string[];
}

/** The stored rows of a query, to follow `from`. */
export function rowsSql({
  section,
  blocks,
  keys,
  where = "true",
  keyRange = [],
}: Omit<SumQuery, "order">): Required<Pick<SqlStep, "sql" | "values">> {
  return {
    sql: `amount where block in (select value from json_each(?)) and section = ${sections.indexOf(section)} and ${where}
      ${["and key >= ?", "and key < ?"].slice(0, keyRange.length).join(" ")} ${keys === undefined ? "" : "and key in (select value from json_each(?))"}`,
    values: [JSON.stringify(blocks), ...keyRange, ...(keys === undefined ? [] : [JSON.stringify(keys)])],
  };
}

export function sumsSql({
  section,
  columns: summed = columns,
}: Pick<SumQuery, "section" | "columns">): string {
  const label = ["job", "fault", "node"].includes(section) ? "max(label)" : "''";
  return `${label} as label, ${summed.map((name) => `sum(${name}) as ${name}`)}`;
}

/** The input of `parseRows` for one row, from `name` and the results of `sumsSql`. */
export function rowJson({ columns: summed = columns }: Pick<SumQuery, "columns">): string {
  return `json_array(cast(name as text), label, ${summed})`;
}

const emptyRow: Row = { ...sumOf([]), key: "", label: "" };

export function parseRows(json: string, { columns: summed = columns }: Pick<SumQuery, "columns">): Row[] {
  return JSON.parse(json).map(([key, label, ...values]: [string, string, ...number[]]) => {
    const row = { ...emptyRow, key, label };
    for (const [index, name] of summed.entries()) row[name] = values[index] ?? 0;
    return row;
  });
}

/** Adds up one section in one statement. Yields to the event loop between pages, because a blocked leader loses its lease. */
export async function* readSums({ run }: Snapshot, query: SumQuery): AsyncGenerator<readonly Row[]> {
  const { group = "key", order = "name" } = query;
  const rows = rowsSql(query);
  const sql = `with sums as materialized (select ${group} as name, ${sumsSql(query)} from ${rows.sql} group by name),
    ranked as (select row_number() over () - 1 as rank, json from (select ${rowJson(query)} as json from sums order by ${order}, name limit -1))
    select '[' || group_concat(json order by rank) || ']' as page from ranked group by rank / ${pageRows}`;
  const [{ page = [] } = {}] = await run([{ sql, values: rows.values }]);
  for (const json of page) {
    yield parseRows(String(json), query);
    await nextTurn();
  }
}

export async function readRows(snapshot: Snapshot, query: SumQuery): Promise<Row[]> {
  const rows: Row[] = [];
  for await (const page of readSums(snapshot, query)) rows.push(...page);
  return rows;
}
