import { type UsageGrouping, usageClasses } from "@ringrift/protocol/internal";
import type { BlockHeader } from "../ledger/block.ts";
import { daySeconds, hourlySince, hourSeconds, type Period, roundBoundary } from "../ledger/periods.ts";
import { type Column, gpuSeconds, type Row } from "../ledger/rows.ts";
import type { RankQuery } from "../store/ranking.ts";
import { blocksOf, type Scope, sumScope } from "../store/scan.ts";
import { totalSql } from "../store/sums.ts";
import type { Reader } from "../store/usage-store.ts";
import { faultSeconds, type ReportContext } from "./amounts.ts";
import { jobScope } from "./job-scope.ts";

export interface UsageQuery extends ReportContext {
  readonly from: number;
  readonly to: number;
  readonly now: number;
  readonly by?: UsageGrouping | undefined;
  /** A job's ID, array ID, array task ID or `kind:id`. */
  readonly job?: string | undefined;
  readonly limit: number;
  readonly signal?: AbortSignal;
}

/** What a query reads. The period is rounded to the stored resolution. */
export interface Selection extends Period {
  /** The part of the period that has records. */
  readonly recorded: Period;
  readonly headers: readonly BlockHeader[];
  readonly jobs: Scope;
  readonly stepSeconds: number;
  readonly series: Scope & { readonly group: string };
  readonly table: Table | null;
}

interface Table extends RankQuery {
  readonly section: UsageGrouping;
  readonly columns: readonly Column[];
}

export async function select(reader: Reader, query: UsageQuery): Promise<Selection> {
  const { now, job, limit } = query;
  const period = { from: roundBoundary(query.from, now), to: roundBoundary(query.to, now) };
  const jobs: Scope = job === undefined ? { ...period, section: "job" } : await jobScope(reader, period, job);
  const snapshot = await reader();
  const blocks = blocksOf(snapshot, period);
  const headers = snapshot.headers.filter(({ id }) => blocks.includes(id));
  const isHourly = (blocks[0] ?? period.from) >= hourlySince(now);
  const stepSeconds = isHourly ? hourSeconds : daySeconds;
  const by = job === undefined ? query.by : "job";
  return {
    ...period,
    recorded: {
      from: headers[0]?.since ?? Math.min(period.from, now),
      to: headers.at(-1)?.until ?? Math.min(period.to, now),
    },
    headers,
    jobs,
    stepSeconds,
    series: {
      ...jobs,
      section: job === undefined ? "cluster" : "job",
      isHourly,
      group: `block - block % ${stepSeconds}`,
    },
    table:
      by === undefined
        ? null
        : {
            ...jobs,
            section: by,
            limit,
            columns: [...usageClasses, "lost", "failed", "unmarked", "incidents"],
            order: ["sum(unavailable + hung + idle + lost)", `sum(${totalSql})`],
          },
  };
}

/** Faults are stored per node but listed by name, so they cannot be ranked by key. */
export async function faultRows(reader: Reader, { from, to, columns }: Table): Promise<Row[]> {
  const rows = await sumScope(reader, { from, to, columns, section: "fault", group: "label" });
  return rows.sort(
    (a, b) => faultSeconds(b) - faultSeconds(a) || gpuSeconds(b) - gpuSeconds(a) || (a.key < b.key ? -1 : 1),
  );
}
