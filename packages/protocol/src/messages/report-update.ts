import { z } from "zod";
import type { Shape } from "../shape.ts";
import { type CheckReport, checkReportSchema, maxReadingsPerCheck, type Reading } from "./check-report.ts";
import { isSameLabels } from "./check-series.ts";
import { maxChecksPerReport, type NodeReport, nodeReportSchema } from "./node-report.ts";
import { valuesSchema } from "./packed-readings.ts";
import { encodeTimes } from "./reading-times.ts";

/** A prime that keeps the products exact. */
const chainModulus = 4_294_967_291;

const checkUpdateSchema = checkReportSchema
  .omit({ readings: true })
  .partial({ details: true })
  .extend({
    /** See `ReadingTimes`. */
    times: z.array(z.tuple([z.number(), z.number()])).max(maxReadingsPerCheck),
    values: valuesSchema,
  });

/**
 * A partial report without the names, labels and sources of its readings, and without unchanged details. The receiver
 * takes them from the previous run of each check on the same connection.
 */
export const reportUpdateSchema = nodeReportSchema.extend({
  full: z.literal(false),
  checks: z.array(checkUpdateSchema).max(maxChecksPerReport),
});
export interface ReportUpdate extends Shape<typeof reportUpdateSchema> {}

/** A hash of a connection's reports since the last full one. It differs between the two ends after a lost report. */
export function nextReportChain(chain: number, { full, seq }: Pick<NodeReport, "full" | "seq">): number {
  return ((full ? 0 : chain) * 1_000_003 + (seq % chainModulus)) % chainModulus;
}

/** Null for a full report, and if the series of any check differ from those of its previous run. */
export function toReportUpdate(
  report: NodeReport,
  previous: ReadonlyMap<string, CheckReport>,
): ReportUpdate | null {
  if (report.full) return null;
  const checks: ReportUpdate["checks"][number][] = [];
  for (const { readings, details, ...rest } of report.checks) {
    const before = previous.get(rest.check);
    if (before === undefined || !hasSameSeries(before.readings, readings)) return null;
    checks.push({
      ...rest,
      ...(JSON.stringify(details) === JSON.stringify(before.details) ? {} : { details }),
      times: encodeTimes(readings),
      values: readings.map(({ value, absence }) => value ?? absence ?? "unknown"),
    });
  }
  return { ...report, full: false, checks };
}

function hasSameSeries(before: readonly Reading[], after: readonly Reading[]): boolean {
  return (
    before.length === after.length &&
    after.every(({ name, source, labels }, index) => {
      const other = before[index];
      return other?.name === name && other.source === source && isSameLabels(other.labels, labels);
    })
  );
}
