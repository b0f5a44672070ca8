import { amountText, costText, lostWorkText, usageLabel, usageOrder } from "@ringrift/presentation/internal";
import { capitalized, type Usage, type UsageRow } from "@ringrift/protocol/internal";
import type { JSX } from "preact";
import { localLink } from "../address.ts";
import { type Column, Table } from "../table.tsx";
import { count } from "../words.ts";

/** GPU-hours per job, user, node or fault. */
export function GroupTable({ usage, isPart = false }: { usage: Usage; isPart?: boolean }): JSX.Element {
  const { rows, omittedRows, notes } = usage;
  const group = usage.by ?? "job";
  const columns: readonly Column<UsageRow>[] = [
    {
      name: capitalized(group),
      isText: true,
      value: (row) => `${row.name} ${slurmName(row)}`,
      show: (row) => (
        <>
          {row.link === null ? row.name : <a href={localLink(row.link)}>{row.name}</a>}{" "}
          <span class="dim">{slurmName(row)}</span>
        </>
      ),
    },
    { name: "Owner", value: ({ job }) => job?.user ?? null },
    { name: "Incidents", value: ({ incidents }) => incidents ?? null },
    ...usageOrder
      .filter((name) => rows.some(({ hours }) => hours[name] > 0))
      .map(
        (name): Column<UsageRow> => ({
          name: usageLabel(name, notes),
          value: ({ hours }) => hours[name],
          show: ({ hours }) => amountText(hours[name]),
        }),
      ),
    { name: "Total", value: ({ gpuHours }) => gpuHours, show: ({ gpuHours }) => amountText(gpuHours) },
    { name: "Cost", value: ({ cost }) => cost, show: ({ cost }) => cost !== null && costText(cost) },
    {
      name: "Lost work",
      // An unknown amount sorts below the known ones, but keeps the column visible.
      value: ({ lostWork }) => (lostWork.failedJobs === 0 ? null : (lostWork.gpuHours ?? -1)),
      show: ({ lostWork }) => lostWorkText(lostWork),
    },
  ];
  const empty = `No GPU-hours are attributed to a ${group} in this period.`;
  if (rows.length === 0) return <p class="dim">{empty}</p>;
  return (
    <div class="usage-groups">
      <Table
        key={group}
        isPart={isPart}
        label={`${group}s`}
        columns={columns}
        rows={rows}
        keyOf={(row) => `${rows.indexOf(row)}`}
        empty={empty}
        pageSize={20}
      />
      {omittedRows > 0 && (
        <p class="dim">
          Only the first {count(rows.length)} of {count(rows.length + omittedRows)} rows can be shown,
          searched and sorted. The CSV export has all rows.
        </p>
      )}
    </div>
  );
}

/** Other kinds of jobs are already identified by name. */
function slurmName({ job }: UsageRow): string {
  return job?.kind === "slurm" ? job.name : "";
}
