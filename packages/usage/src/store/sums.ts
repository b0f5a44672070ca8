import { setImmediate as nextTurn } from "node:timers/promises";
import { usageClasses } from "@ringrift/protocol/internal";
import { type Column, columns, type Row, type Section, sections } from "../ledger/rows.ts";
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
  readonly where?: string;
  readonly order?: string;
  readonly limit?: number;
}

export interface Sums {
  /** Rows beyond the limit. */
  readonly omitted: number;
  /** Yields to the event loop between pages, because a blocked leader loses its lease. */
  pages(): AsyncGenerator<readonly Row[]>;
}

/** Adds up one section over some blocks. */
export async function readSums({ run }: Snapshot, query: SumQuery): Promise<Sums> {
  const {
    section,
    blocks,
    keys,
    columns: summed = columns,
    group = "key",
    where = "true",
    order = "name",
    limit = -1,
  } = query;
  const fields = columns.map((name) => `'${name}', ${summed.includes(name) ? name : 0}`);
  const label = section === "job" || section === "fault" ? "max(label)" : "''";
  const sql = `with sums as materialized (
      select ${group} as name, ${label} as label, ${summed.map((name) => `sum(${name}) as ${name}`)} from amount
      where block in (select value from json_each(?)) and section = ${sections.indexOf(section)} and ${where}
      ${keys === undefined ? "" : "and key in (select value from json_each(?))"} group by name),
    ranked as (
      select row_number() over () - 1 as rank, json from (
        select json_object('key', cast(name as text), 'label', label, ${fields}) as json from sums order by ${order}, name limit ?))
    select '[' || group_concat(json order by rank) || ']' as page, (select count(*) from sums) as count from ranked group by rank / ${pageRows}`;
  const values = [JSON.stringify(blocks), ...(keys === undefined ? [] : [JSON.stringify(keys)]), limit];
  const [{ page = [], count = [] } = {}] = await run([{ sql, values }]);
  return {
    omitted: limit < 0 ? 0 : Math.max(0, Number(count[0] ?? 0) - limit),
    async *pages() {
      for (const json of page) {
        yield JSON.parse(String(json));
        await nextTurn();
      }
    },
  };
}

export async function allRows(sums: Sums): Promise<Row[]> {
  const rows: Row[] = [];
  for await (const page of sums.pages()) rows.push(...page);
  return rows;
}

export async function readRows(snapshot: Snapshot, query: SumQuery): Promise<Row[]> {
  return await allRows(await readSums(snapshot, query));
}
