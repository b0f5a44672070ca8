import { overflowKey, type Row } from "../ledger/rows.ts";
import { rankKeys, readRanked } from "../store/ranking.ts";
import { blocksOf, type Scope } from "../store/scan.ts";
import { jobLossIndex, type Reader } from "../store/usage-store.ts";
import { maxLosses } from "./losses.ts";

/** Beyond this, the shortcut would be a long statement. */
const maxIndexRows = 400_000;
/** Looking up more jobs in every block is slower than a scan. */
const maxCandidates = 5000;

/** The jobs with the largest idle time, hung time or lost work. */
export async function costliestJobs(reader: Reader, scope: Scope): Promise<Row[]> {
  const keys = scope.keys ?? (scope.where === undefined ? await candidates(reader, scope) : undefined);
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
  const above = (bound: string): string =>
    `select key, ${loss} as loss from blocks cross join ${jobs} and ${loss} >= ${bound} limit ${maxIndexRows}`;
  const sql = `with blocks as materialized (
      select value, coalesce((select ${loss} from ${jobs} ${lastListed}), 0) as cutoff from json_each(?) as blocks),
    bound as (select max(loss) as loss from (${above("max(1, cutoff)")} / 10) group by key ${lastListed}),
    half as materialized (select coalesce((select loss from bound), 1) / 2.0 as loss),
    large as not materialized (${above("(select loss from half) / (select count(*) from blocks)")})
    select case when (select count(*) from large) < ${maxIndexRows} then (select json_group_array(key) from (
      select key from large group by key having sum(loss) >= (select loss from half) limit ?)) end as json`;
  const [found] = await snapshot.run([{ sql, values: [JSON.stringify(blocks), maxCandidates] }]);
  const keys: string[] | null = JSON.parse(String(found?.json?.[0]));
  return keys !== null && keys.length < maxCandidates ? keys : undefined;
}
