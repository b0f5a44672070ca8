import { type Cell, csvLine } from "@ringrift/presentation/internal";
import { RingRiftError } from "@ringrift/protocol";
import { type UsageAmounts, type UsageGrouping, usageClasses } from "@ringrift/protocol/internal";
import type { Period } from "../ledger/periods.ts";
import type { Row } from "../ledger/rows.ts";
import { overflowGuard } from "../store/overflow-guard.ts";
import { pagesOf, rankKeys, readPage } from "../store/ranking.ts";
import { sumScope } from "../store/scan.ts";
import type { UsageStore } from "../store/usage-store.ts";
import { amountsOf, rowOf } from "./amounts.ts";
import { faultRows, select, type UsageQuery } from "./selection.ts";

const keyHeadings: Readonly<Record<UsageGrouping | "time", readonly string[]>> = {
  time: ["start"],
  job: ["job", "kind", "array_task", "name", "user"],
  user: ["user"],
  node: ["node"],
  fault: ["fault", "incidents"],
};
const amountHeadings = [
  ...[...usageClasses, "total", "lost_work"].map((name) => `${name === "inUse" ? "in_use" : name}_gpu_hours`),
  "failed_jobs",
  "failed_jobs_without_checkpoint",
  "cost",
];

interface UsageExport extends Period {
  /** Each chunk is read on demand, so a slow client holds no lock. */
  readonly chunks: AsyncGenerator<string>;
}

/** The table as CSV, or without a grouping, the time series. @throws RingRiftError rather than omit rows */
export function usageCsv(store: UsageStore, query: UsageQuery): Promise<UsageExport> {
  return store.query(async (reader) => {
    const { table, series, recorded } = await select(reader, query);
    if (table === null || table.section === "fault") {
      const rows = table === null ? await sumScope(reader, series) : await faultRows(reader, table);
      return { ...recorded, chunks: chunksOf(table?.section ?? "time", [async () => rows], query) };
    }
    const guard = overflowGuard(table);
    const { ranked, omitted } = await rankKeys(guard(reader), { ...table, needsAll: true });
    if (omitted > 0)
      throw new RingRiftError(`The export has more than ${query.limit.toLocaleString("en-US")} rows.`, {
        code: "USAGE_EXPORT_TOO_LARGE",
        nextStep: "Export shorter periods.",
      });
    const pages = Array.from(
      pagesOf(ranked),
      (page) => () => store.query((next) => readPage(guard(next), table, page), query.signal),
    );
    return { ...recorded, chunks: chunksOf(table.section, pages, query) };
  }, query.signal);
}

async function* chunksOf(
  by: UsageGrouping | "time",
  pages: readonly (() => Promise<readonly Row[]>)[],
  query: UsageQuery,
): AsyncGenerator<string> {
  yield csvLine([...keyHeadings[by], ...amountHeadings]);
  for (const read of pages) yield (await read()).map((row) => csvLine(cellsOf(by, row, query))).join("");
}

function cellsOf(by: UsageGrouping | "time", row: Row, query: UsageQuery): Cell[] {
  if (by === "time")
    return [
      new Date(Number(row.key) * 1000).toISOString().replace(".000", ""),
      ...amountCells(amountsOf(row, query.price)),
    ];
  const shown = rowOf(by, row, query);
  const { name, job } = shown;
  const keys =
    by === "job" ? [job?.id || name, job?.kind, job?.arrayId, job?.name, job?.user] : [name, shown.incidents];
  return [...keyHeadings[by].map((_, index) => keys[index] ?? null), ...amountCells(shown)];
}

function amountCells({ hours, gpuHours, lostWork, cost }: UsageAmounts): Cell[] {
  return [
    ...usageClasses.map((name) => hours[name]),
    gpuHours,
    lostWork.gpuHours,
    lostWork.failedJobs,
    lostWork.withoutCheckpoint,
    cost,
  ];
}
