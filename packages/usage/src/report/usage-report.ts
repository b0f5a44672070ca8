import { type RepeatOffender, shellWord, type Usage, type Verdict } from "@ringrift/protocol/internal";
import { roundBoundary } from "../ledger/periods.ts";
import { overflowKey, sumOf } from "../ledger/rows.ts";
import { latestState } from "../store/latest-state.ts";
import { overflowGuard } from "../store/overflow-guard.ts";
import { rankKeys, readRanked } from "../store/ranking.ts";
import { sumScope } from "../store/scan.ts";
import type { Reader, UsageStore } from "../store/usage-store.ts";
import { amountsOf, lostWorkOf, nodeLink, rowOf } from "./amounts.ts";
import { costliestJobs } from "./costliest-jobs.ts";
import { largestLosses } from "./losses.ts";
import { nodeFailures } from "./node-failures.ts";
import { notesOf } from "./notes.ts";
import { findRepeatOffenders, type NodeFailures } from "./repeat-offenders.ts";
import { faultRows, type Selection, select, type UsageQuery } from "./selection.ts";

const faultColumns = ["unavailable", "hung", "lost", "unmarked", "incidents"] as const;

/** The response of `GET /v1/usage`. @throws RingRiftError */
export function usageReport(store: UsageStore, query: UsageQuery): Promise<Usage> {
  return store.query(async (reader) => {
    const { price, job, now } = query;
    const selection = await select(reader, query);
    const { from, to, stepSeconds } = selection;
    const series = await sumScope(reader, selection.series);
    const total = series.length === 0 ? null : sumOf(series);
    const isCluster = job === undefined;
    const verdicts = isCluster ? await sumScope(reader, { from, to, section: "verdict" }) : [];
    const table = await tableOf(reader, selection, query);
    const faults = isCluster
      ? await sumScope(reader, { from, to, section: "fault", columns: faultColumns })
      : [];
    return {
      schema: "ringrift.usage/1",
      ...selection.recorded,
      price,
      total: total && amountsOf(total, price),
      lostWork: verdicts
        .sort((a, b) => b.lost - a.lost)
        .map((row) => ({ verdict: row.key as Verdict, ...lostWorkOf(row) })),
      losses: largestLosses(await costliestJobs(reader, selection.jobs), faults, query),
      repeatOffenders: isCluster ? repeatOffenders(await nodeFailures(store, reader, to, now), query) : [],
      stepSeconds,
      series: series.map((row) => ({ at: Number(row.key), hours: amountsOf(row, null).hours })),
      ...table,
      notes: [
        ...notesOf(query, selection, total, await latestState(await reader(), now)),
        ...(await arrayNotes(reader, selection)),
      ],
      timestamp: now,
    };
  }, query.signal);
}

/** Why a report that ends now lists this node as a repeat offender; otherwise null. @throws RingRiftError */
export async function offenderEvidence(
  store: UsageStore,
  node: string,
  now: number,
  signal: AbortSignal,
): Promise<string | null> {
  const nodes = await store.query(
    (reader) => nodeFailures(store, reader, roundBoundary(now, now), now),
    signal,
  );
  return findRepeatOffenders(nodes).find((offender) => offender.node === node)?.evidence ?? null;
}

async function tableOf(
  reader: Reader,
  { table }: Selection,
  query: UsageQuery,
): Promise<Pick<Usage, "by" | "rows" | "omittedRows">> {
  if (table === null) return { by: null, rows: [], omittedRows: 0 };
  const { section: by, limit } = table;
  const guarded = overflowGuard(table)(reader);
  const ranking = by === "fault" ? null : await rankKeys(guarded, table);
  const rows =
    ranking === null ? await faultRows(reader, table) : await readRanked(guarded, table, ranking.ranked);
  return {
    by,
    rows: rows.slice(0, limit).map((row) => rowOf(by, row, query)),
    omittedRows: ranking?.omitted ?? Math.max(0, rows.length - limit),
  };
}

async function arrayNotes(reader: Reader, { jobs }: Selection): Promise<Usage["notes"]> {
  if (jobs.where === undefined) return [];
  const combined = await sumScope(reader, { ...jobs, where: undefined, keys: [overflowKey] });
  const text =
    "These totals may omit tasks: while the array ran, some jobs were stored only as a combined row.";
  return combined.length === 0 ? [] : [{ code: "partial_array", text }];
}

function repeatOffenders(nodes: readonly NodeFailures[], { hasNode }: UsageQuery): RepeatOffender[] {
  return findRepeatOffenders(nodes)
    .filter(({ node }) => hasNode(node))
    .map((offender) => ({
      ...offender,
      command: `ringrift validate ${shellWord(offender.node)}`,
      link: nodeLink(offender.node),
    }));
}
