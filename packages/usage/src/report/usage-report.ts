import {
  type RepeatOffender,
  shellWord,
  type Usage,
  usageSchemaName,
  type Verdict,
} from "@ringrift/protocol/internal";
import { coveringBlocks, dayOf, daySeconds, isDay } from "../ledger/periods.ts";
import { overflowKey, type Row, sections, sumOf } from "../ledger/rows.ts";
import { allRows, readRows, readSums } from "../store/sums.ts";
import type { Snapshot, UsageStore } from "../store/usage-store.ts";
import { amountsOf, lostWorkOf, nodeLink, rowOf } from "./amounts.ts";
import { largestLosses, maxLosses } from "./losses.ts";
import { notesOf } from "./notes.ts";
import { findRepeatOffenders } from "./repeat-offenders.ts";
import { type Selection, select, type UsageQuery } from "./selection.ts";

const offenderDays = 30;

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
    const faults = isCluster ? await readRows(snapshot, { section: "fault", blocks }) : [];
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
 * Avoids adding up every job. The largest rows give a lower bound for the last listed loss, and a job can
 * reach that bound only if it has at least 1/n of it in one of the n blocks.
 */
async function costliestJobs(snapshot: Snapshot, { blocks, jobKeys }: Selection): Promise<Row[]> {
  const loss = "max(idle, hung, lost)";
  const jobs = `amount where block in blocks and section = ${sections.indexOf("job")} and key != '${overflowKey}'`;
  const sql = `with blocks as (select value from json_each(?)),
    largest as (select key, ${loss} as loss from ${jobs} order by loss desc limit ?),
    bound as (select max(loss) as loss from largest group by key order by 1 desc limit 1 offset ${maxLosses - 1})
    select distinct key from ${jobs} and ${loss} >= coalesce((select loss from bound) / ?, 1)`;
  const values = [JSON.stringify(blocks), maxLosses * blocks.length, blocks.length];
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
  return findRepeatOffenders(rows.map((row) => ({ ...row, node: row.key })))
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
