import {
  type RepeatOffender,
  shellWord,
  type Usage,
  usageSchemaName,
  type Verdict,
} from "@ringrift/protocol/internal";
import { coveringBlocks, dayOf, daySeconds, isDay } from "../ledger/periods.ts";
import { overflowKey, type Row, sumOf } from "../ledger/rows.ts";
import { allRows, readRows, readSums } from "../store/sums.ts";
import { jobLossIndex, type Snapshot, type UsageStore } from "../store/usage-store.ts";
import { amountsOf, lostWorkOf, nodeLink, rowOf } from "./amounts.ts";
import { largestLosses, maxLosses } from "./losses.ts";
import { notesOf } from "./notes.ts";
import { findRepeatOffenders } from "./repeat-offenders.ts";
import { type Selection, select, type UsageQuery } from "./selection.ts";

const offenderDays = 30;
const faultColumns = ["unavailable", "hung", "lost", "unmarked", "incidents"] as const;

/** The response of `GET /v1/usage`. @throws RingRiftError */
export function usageReport(store: UsageStore, query: UsageQuery): Promise<Usage> {
  return store.query(async (snapshot) => {
    const { price, job, now } = query;
    const selection = await select(snapshot, query);
    const { blocks, headers, table, stepSeconds } = selection;
    const series = await readRows(snapshot, selection.series);
    const total = series.length === 0 ? null : sumOf(series);
    const sums = table && (await readSums(snapshot, table));
    const isCluster = job === undefined;
    const verdicts = isCluster
      ? await readRows(snapshot, { section: "verdict", blocks, order: "lost desc" })
      : [];
    const faults = isCluster
      ? await readRows(snapshot, { section: "fault", blocks, columns: faultColumns })
      : [];
    return {
      schema: usageSchemaName,
      from: headers[0]?.since ?? selection.from,
      to: headers.at(-1)?.until ?? Math.max(selection.from, Math.min(query.to, now)),
      price,
      total: total && amountsOf(total, price),
      lostWork: verdicts.map((row) => ({ verdict: row.key as Verdict, ...lostWorkOf(row) })),
      losses: largestLosses(await costliestJobs(snapshot, selection), faults, query),
      repeatOffenders: isCluster ? await repeatOffenders(snapshot, selection, query) : [],
      stepSeconds,
      series: series.map((row) => ({ at: Number(row.key), hours: amountsOf(row, null).hours })),
      by: table?.section ?? null,
      rows:
        table !== null && sums !== null
          ? (await allRows(sums)).map((row) => rowOf(table.section, row, query))
          : [],
      omittedRows: sums?.omitted ?? 0,
      notes: notesOf(query, selection, total, await latestRecord(snapshot, now)),
      timestamp: now,
    };
  });
}

/**
 * Avoids adding up every job. The largest rows give a lower bound for the last listed loss. In n blocks, rows
 * below 1/2n of that bound add up to less than half of it, so a job's larger rows must supply the other half.
 */
async function costliestJobs(snapshot: Snapshot, { blocks, jobKeys }: Selection): Promise<Row[]> {
  const { loss, condition } = jobLossIndex;
  const jobs = `amount indexed by jobLoss where block = blocks.value and ${condition} and key != '${overflowKey}'`;
  const lastListed = `order by 1 desc limit 1 offset ${maxLosses - 1}`;
  const sql = `with blocks as materialized (
      select value, coalesce((select ${loss} from ${jobs} ${lastListed}), 0) as cutoff from json_each(?) as blocks),
    bound as (select max(${loss}) as loss from blocks cross join ${jobs} and ${loss} >= max(1, cutoff) group by key ${lastListed}),
    half as materialized (select coalesce((select loss from bound), 1) / 2.0 as loss)
    select key from blocks cross join ${jobs} and ${loss} >= (select loss from half) / ?
    group by key having sum(${loss}) >= (select loss from half)`;
  const values = [JSON.stringify(blocks), blocks.length];
  const keys = jobKeys ?? ((await snapshot.run([{ sql, values }]))[0]?.key ?? []).map(String);
  return await readRows(snapshot, { section: "job", blocks, keys, order: `${loss} desc`, limit: maxLosses });
}

async function repeatOffenders(
  snapshot: Snapshot,
  { to }: Selection,
  { hasNode }: UsageQuery,
): Promise<RepeatOffender[]> {
  const blocks = coveringBlocks(
    snapshot.headers.map(({ id }) => id),
    dayOf(to) - offenderDays * daySeconds,
    to,
  );
  const columns = ["jobs", "failures", "jobSeconds", "jobShares"] as const;
  const rows = await readRows(snapshot, { section: "node", blocks, columns, where: "jobs > 0" });
  return findRepeatOffenders(
    rows.map(({ key, jobs, failures, jobSeconds, jobShares }) => ({
      node: key,
      jobs,
      failures,
      jobSeconds,
      jobShares,
    })),
  )
    .filter(({ node }) => hasNode(node))
    .map((offender) => ({
      ...offender,
      command: `ringrift validate ${shellWord(offender.node)}`,
      link: nodeLink(offender.node),
    }));
}

async function latestRecord({ headers, run }: Snapshot, now: number): Promise<Parameters<typeof notesOf>[3]> {
  const latest = headers.findLast(({ id }) => !isDay(id) && id <= now);
  if (latest === undefined) return null;
  const [found] = await run([
    { sql: "select json ->> 'schedulerProblem' as text from state where block = ?", values: [latest.id] },
  ]);
  return { until: latest.until, schedulerProblem: found?.text?.[0]?.toString() ?? null };
}
