import { z } from "zod";
import type { Shape } from "../shape.ts";
import {
  type CheckReport,
  maxReadingLabel,
  maxReadingsPerCheck,
  type Reading,
  readingSchema,
} from "./check-report.ts";
import { indexIn } from "./check-series.ts";
import { maxChecksPerReport, type NodeReport, nodeReportSchema } from "./node-report.ts";

const { name, labels, source, observedAt, absence } = readingSchema.shape;
const list = <Item extends z.ZodType>(item: Item) => z.array(item).max(maxReadingsPerCheck);
/** Thousands of numbers, so one function looks at them and not a schema for each. */
const column = <Item>(isItem: (item: unknown) => boolean) =>
  z.custom<Item[]>(
    (items) => Array.isArray(items) && items.length <= maxReadingsPerCheck && items.every(isItem),
    "a column of readings",
  );
const places = column<number>(Number.isInteger);
const absences: ReadonlySet<unknown> = new Set(absence.unwrap().options);

/** Accepts ordinary labels without the copy that their schema makes. A GPU check has hundreds of label sets. */
function hasShortLabels(item: unknown): boolean {
  if (typeof item !== "object" || item === null || Array.isArray(item)) return false;
  for (const key in item) {
    const value = (item as Record<string, unknown>)[key];
    if (
      typeof value !== "string" ||
      value.length > maxReadingLabel.value ||
      key.length > maxReadingLabel.name
    )
      return false;
  }
  return true;
}

export const labelSetsSchema = column<Reading["labels"]>(
  (item) => hasShortLabels(item) || labels.safeParse(item).success,
);

/** The value of each reading, or why it has none. */
export const valuesSchema = column<number | NonNullable<Reading["absence"]>>(
  (value) => typeof value === "number" || absences.has(value),
);

const packedReadingsSchema = z.object({
  names: list(name),
  labels: labelSetsSchema,
  sources: list(source),
  times: list(observedAt),
  name: places,
  label: places,
  source: places,
  time: places,
  value: valuesSchema,
});
/** Each name, label and source once, and for each reading its places in these lists. */
interface PackedReadings extends Shape<typeof packedReadingsSchema> {}

/** A report whose checks have their readings beside them, in the same order. */
export const packedReportSchema = z.object({
  report: nodeReportSchema,
  readings: z.array(packedReadingsSchema).max(maxChecksPerReport),
});
interface PackedReport extends Shape<typeof packedReportSchema> {}

/** The report with its readings in columns. For a large host, that is a third of the size. */
export function packReport(
  nodeId: string,
  report: NodeReport,
): PackedReport & { readonly type: "packed_report"; readonly nodeId: string } {
  const checks = report.checks.map((check) => ({ ...check, readings: [] }));
  return {
    type: "packed_report",
    nodeId,
    report: { ...report, checks },
    readings: report.checks.map(packReadings),
  };
}

export function unpackReport({ report, readings }: PackedReport): NodeReport {
  const checks = report.checks.map((check, index) => {
    const packed = readings[index];
    return packed === undefined ? check : { ...check, readings: unpackReadings(packed) };
  });
  return { ...report, checks };
}

function packReadings({ readings }: CheckReport): PackedReadings {
  const names = new Map<string, number>();
  const sources = new Map<string, number>();
  const times = new Map<number, number>();
  const ofLabels = new Map<string, number>();
  const sets: Reading["labels"][] = [];
  // Many readings share one object.
  const known = new Map<Reading["labels"], number>();
  const placeOfLabels = ({ labels }: Reading): number => {
    const place = known.get(labels) ?? indexIn(ofLabels, JSON.stringify(labels));
    known.set(labels, place);
    sets[place] ??= labels;
    return place;
  };
  const places = {
    name: readings.map((reading) => indexIn(names, reading.name)),
    label: readings.map(placeOfLabels),
    source: readings.map((reading) => indexIn(sources, reading.source)),
    time: readings.map((reading) => indexIn(times, reading.observedAt)),
  };
  return {
    names: [...names.keys()],
    labels: sets,
    sources: [...sources.keys()],
    times: [...times.keys()],
    ...places,
    value: readings.map((reading) => reading.value ?? reading.absence ?? "unknown"),
  };
}

/** A reading whose places lead nowhere is left out: no program of ours sends one. */
function unpackReadings(packed: PackedReadings): Reading[] {
  const readings: Reading[] = [];
  packed.value.forEach((value, index) => {
    const name = packed.names[packed.name[index] ?? -1];
    const labels = packed.labels[packed.label[index] ?? -1];
    const source = packed.sources[packed.source[index] ?? -1];
    const observedAt = packed.times[packed.time[index] ?? -1];
    if (name === undefined || labels === undefined || source === undefined || observedAt === undefined)
      return;
    if (typeof value === "number") readings.push({ name, labels, source, observedAt, value });
    else readings.push({ name, labels, source, observedAt, value: null, absence: value });
  });
  return readings;
}
