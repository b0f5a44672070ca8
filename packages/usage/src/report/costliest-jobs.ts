import { overflowKey, type Row } from "../ledger/rows.ts";
import { rankKeys, readRanked } from "../store/ranking.ts";
import { blocksOf, chunksOf, type Scope, sumScope } from "../store/scan.ts";
import { jobLossIndex, type Reader } from "../store/usage-store.ts";
import { maxLosses } from "./losses.ts";

/** These bound the duration of a statement, and the memory. */
const blocksPerStatement = 24;
const maxStatementRows = 50_000;
const maxSummedJobs = 400_000;
/** Looking up more jobs in every block is slower than a scan. */
const maxCandidates = 5000;

/** The jobs with the largest idle time, hung time or lost work. */
export async function costliestJobs(reader: Reader, scope: Scope): Promise<Row[]> {
  if (scope.keys !== undefined) return await sumScope(reader, scope);
  const keys = scope.where === undefined ? await candidates(reader, scope) : undefined;
  const { ranked } = await rankKeys(reader, {
    ...scope,
    keys,
    order: ["max(sum(idle), sum(hung), sum(lost))", "0"],
    // One of them can be the overflow row.
    limit: maxLosses + 1,
  });
  return await readRanked(reader, scope, ranked);
}

/**
 * Avoids adding up every job. The largest rows give a lower bound for the last listed loss. In n blocks, rows
 * below 1/2n of that bound add up to less than half of it, so a job's larger rows must supply the other half.
 *
 * @returns Undefined if too many jobs have similar losses.
 */
async function candidates(reader: Reader, scope: Scope): Promise<string[] | undefined> {
  const snapshot = await reader();
  const blocks = blocksOf(snapshot, scope);
  const { loss, condition } = jobLossIndex;
  const jobs = `amount indexed by jobLoss where block = blocks.value and ${condition} and amount.key != '${overflowKey}'`;
  const lastListed = `order by 1 desc limit 1 offset ${maxLosses - 1}`;
  const boundSql = `with blocks as materialized (
      select value, coalesce((select ${loss} from ${jobs} ${lastListed}), 0) as cutoff from json_each(?) as blocks)
    select max(loss) as bound from (
      select key, ${loss} as loss from blocks cross join ${jobs} and ${loss} >= max(1, cutoff) limit ${maxStatementRows})
    group by key ${lastListed}`;
  const [largest] = await snapshot.run([{ sql: boundSql, values: [JSON.stringify(blocks)] }]);
  const half = Number(largest?.bound?.[0] ?? 1) / 2;
  const sql = `select json_group_array(key) as keys, json_group_array(loss) as losses from (
    select amount.key, ${loss} as loss from json_each(?) as blocks cross join ${jobs} and ${loss} >= ? limit ${maxStatementRows})`;
  const sums = new Map<string, number>();
  const found = new Set<string>();
  for (const chunk of chunksOf(snapshot, scope, blocksPerStatement)) {
    const current = await reader();
    const values = [JSON.stringify(blocksOf(current, chunk)), half / Math.max(1, blocks.length)];
    const [rows] = await current.run([{ sql, values }]);
    const keys: string[] = JSON.parse(String(rows?.keys?.[0]));
    const losses: number[] = JSON.parse(String(rows?.losses?.[0]));
    for (const [index, key] of keys.entries()) {
      const sum = (sums.get(key) ?? 0) + (losses[index] ?? 0);
      sums.set(key, sum);
      if (sum >= half) found.add(key);
    }
    if (keys.length === maxStatementRows || sums.size > maxSummedJobs || found.size > maxCandidates)
      return undefined;
  }
  return [...found].sort();
}
