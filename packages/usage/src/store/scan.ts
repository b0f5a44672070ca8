import { coveringBlocks, hourOf, isDay, type Period } from "../ledger/periods.ts";
import { addAmounts, type Column, type Row, type Section, sections } from "../ledger/rows.ts";
import { readRows, type SumQuery } from "./sums.ts";
import type { Reader, Snapshot } from "./usage-store.ts";

/** A block has at most 20,000 rows per section. */
const blocksPerChunk = 8;
/** Skipping rows is much faster than reading them. */
const blocksPerSampling = 64;
const rowsPerSample = 200;
const samplesPerSlice = 100;
const keysPerSlice = 100;

/** The rows of one section in a period. */
export interface Scope extends Period {
  readonly section: Section;
  readonly isHourly?: boolean;
  readonly keys?: readonly string[] | undefined;
  /** An SQL condition, never user input. */
  readonly where?: string | undefined;
}

/** Call it for each statement, because a write can replace a day with its hours. */
export function blocksOf({ headers }: Snapshot, scope: Period & Pick<Scope, "isHourly">): number[] {
  const ids = headers.map(({ id }) => id).filter((id) => !scope.isHourly || !isDay(id));
  return coveringBlocks(ids, scope.from, scope.to);
}

/** Splits a scope into periods that one statement can scan, oldest first. */
export function chunksOf(snapshot: Snapshot, scope: Scope, size: number = blocksPerChunk): Scope[] {
  if (isSmall(scope)) return [scope];
  const starts = blocksOf(snapshot, scope)
    .filter((_, index) => index > 0 && index % size === 0)
    .map(hourOf);
  return [scope.from, ...starts].map((from, index) => ({ ...scope, from, to: starts[index] ?? scope.to }));
}

function isSmall({ section, keys }: Scope): boolean {
  return section === "cluster" || section === "verdict" || keys !== undefined;
}

/** Adds up a scope whose result fits in memory. @param group The SQL for the key of the result. */
export async function sumScope(
  reader: Reader,
  scope: Scope & { readonly group?: string; readonly columns?: readonly Column[] },
): Promise<Row[]> {
  const sums = new Map<string, Row>();
  const parts =
    scope.group === undefined
      ? (await slicesOf(reader, scope)).map((slice) => ({ ...scope, ...slice }))
      : chunksOf(await reader(), scope);
  for (const part of parts) {
    const snapshot = await reader();
    for (const row of await readRows(snapshot, { ...scope, ...part, blocks: blocksOf(snapshot, part) })) {
      const known = sums.get(row.key);
      if (known === undefined) sums.set(row.key, row);
      else addAmounts(known, row);
    }
  }
  return [...sums.values()];
}

/** Splits a scope into ascending key ranges of about 20,000 rows. Each holds all rows of its keys. */
export async function slicesOf(reader: Reader, scope: Scope): Promise<Pick<SumQuery, "keys" | "keyRange">[]> {
  const { keys } = scope;
  if (keys !== undefined)
    return Array.from({ length: Math.ceil(keys.length / keysPerSlice) }, (_, index) => ({
      keys: keys.slice(index * keysPerSlice, (index + 1) * keysPerSlice),
    }));
  if (isSmall(scope)) return [{}];
  const sql = `with recursive sample (block, key) as (
      select value, '' from json_each(?) union all
      select block, (select key from amount where block = sample.block and section = ${sections.indexOf(scope.section)}
        and key > sample.key order by key limit 1 offset ${rowsPerSample - 1}) from sample where key is not null)
    select key from sample where key > ''`;
  const samples: string[] = [];
  for (const chunk of chunksOf(await reader(), scope, blocksPerSampling)) {
    const snapshot = await reader();
    const [found] = await snapshot.run([{ sql, values: [JSON.stringify(blocksOf(snapshot, chunk))] }]);
    samples.push(...(found?.key ?? []).map(String));
  }
  const bounds = samples
    .sort()
    .filter((_, index) => index > 0 && index % samplesPerSlice === 0)
    // SQLite compares UTF-8, and JavaScript UTF-16.
    .sort((a, b) => Buffer.compare(Buffer.from(a), Buffer.from(b)));
  return ["", ...bounds].map((first, index) => ({ keyRange: [first, ...bounds.slice(index, index + 1)] }));
}
