import { type Reliability, usageClasses } from "@ringrift/protocol/internal";
import { plannedNames } from "../ledger/outages.ts";
import { dayOf, daySeconds, hourOf, hourSeconds } from "../ledger/periods.ts";
import { type Column, gpuSeconds, type Row, type Section } from "../ledger/rows.ts";
import { incidentsOf } from "../report/amounts.ts";
import type { Selection } from "../report/selection.ts";
import { sumScope } from "../store/scan.ts";
import type { Reader } from "../store/usage-store.ts";

const maxHourlySeconds = 2 * daySeconds;
const maxDailySeconds = 100 * daySeconds;
const isPlannedSql = `label in (${Object.values(plannedNames).map((name) => `'${name}'`)})`;

/** The availability and the fault count of each hour, day or week. */
export async function trendOf(
  reader: Reader,
  { from, to, recorded, series }: Selection,
): Promise<Pick<Reliability, "stepSeconds" | "series">> {
  const length = recorded.to - recorded.from;
  const isHourly = series.isHourly === true && length <= maxHourlySeconds;
  const stepSeconds = isHourly ? hourSeconds : daySeconds * (length > maxDailySeconds ? 7 : 1);
  const start = (isHourly ? hourOf : dayOf)(recorded.from);
  const group = `(block - ${start}) / ${stepSeconds}`;
  async function byStep(
    section: Section,
    columns: readonly Column[],
    where?: string,
  ): Promise<Map<number, Row>> {
    const rows = await sumScope(reader, { from, to, isHourly, section, columns, where, group });
    return new Map(rows.map((row) => [Math.floor(Number(row.key)), row]));
  }
  const cluster = await byStep("cluster", usageClasses);
  const planned = await byStep("fault", ["unavailable"], isPlannedSql);
  const faults = await byStep("fault", ["incidents"], `not ${isPlannedSql}`);
  return {
    stepSeconds,
    series: Array.from({ length: Math.ceil((recorded.to - start) / stepSeconds) }, (_, index) => {
      const [row, begun] = [cluster.get(index), faults.get(index)];
      const monitored = row === undefined ? 0 : gpuSeconds(row) - row.unknown;
      const expected = monitored - (planned.get(index)?.unavailable ?? 0);
      return {
        at: start + index * stepSeconds,
        availability: expected < 1 ? null : Math.min(1, (monitored - (row?.unavailable ?? 0)) / expected),
        faults: begun ? incidentsOf(begun) : monitored < 1 ? null : 0,
      };
    }),
  };
}
