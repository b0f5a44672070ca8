import { RingRiftError } from "@ringrift/protocol";
import { type UsageAmounts, type UsageGrouping, usageClasses } from "@ringrift/protocol/internal";
import type { Row } from "../ledger/rows.ts";
import { readSums } from "../store/sums.ts";
import type { UsageStore } from "../store/usage-store.ts";
import { amountsOf, rowOf } from "./amounts.ts";
import { type Cell, csvLine } from "./csv-line.ts";
import { select, type UsageQuery } from "./selection.ts";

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

/** The table as CSV, or without a grouping, the time series. @throws RingRiftError rather than omit rows */
export async function usageCsv(store: UsageStore, query: UsageQuery): Promise<string> {
  const [by, sums] = await store.query(async (snapshot) => {
    const { table, series } = await select(snapshot, query);
    return [table?.section ?? "time", await readSums(snapshot, table ?? series)] as const;
  });
  if (sums.omitted > 0)
    throw new RingRiftError(`The export has more than ${query.limit.toLocaleString("en-US")} rows.`, {
      code: "USAGE_EXPORT_TOO_LARGE",
      nextStep: "Export shorter periods.",
    });
  let text = csvLine([...keyHeadings[by], ...amountHeadings]);
  for await (const page of sums.pages()) text += page.map((row) => csvLine(cellsOf(by, row, query))).join("");
  return text;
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
    by === "job" ? [job?.id || name, job?.kind, job?.arrayId, job?.name, job?.user] : [name, row.incidents];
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
