// core: pure

import { cachedByIdentity } from "../cached-by-identity.ts";
import type { CheckReport, Reading } from "./check-report.ts";
import { type CheckSeries, labelsOf } from "./check-series.ts";
import { type ReadingTimes, timeDecoder } from "./reading-times.ts";

/** A reading's value, or why it has none. */
type ReadingValue = number | NonNullable<Reading["absence"]> | null;

/**
 * A check's readings without their objects. 2,048 eight-GPU nodes have 3 million readings, which are replaced every 30 s
 * and rarely read. As objects they dominate the heap and the time spent in garbage collection.
 */
export interface ReadingColumns {
  readonly series: CheckSeries;
  readonly times: ReadingTimes;
  /** Only numbers, which V8 stores without boxing. */
  readonly values: readonly number[];
  /** The index of each reading without a value, followed by the reason. */
  readonly absent: readonly ReadingValue[];
}

/** Checks with fewer readings are cheaper as objects. */
export const minColumnReadings = 32;

type NameFilter = Pick<ReadonlySet<string>, "has">;
type SeriesList = CheckSeries["layout"]["series"];

const columnsKey = Symbol("columns");

/** All checks share this getter, and so keep one hidden class. */
const readingsProperty = {
  enumerable: true,
  get(this: { readonly [columnsKey]: ReadingColumns }): Reading[] {
    return toReadings(this[columnsKey]);
  },
};

export function toColumns(
  series: CheckSeries,
  all: readonly ReadingValue[],
  times: ReadingTimes,
): ReadingColumns {
  const absent: ReadingValue[] = [];
  const values = all.map((value, index) => {
    if (typeof value === "number") return value;
    absent.push(index, value);
    return 0;
  });
  // The copy has no spare capacity.
  return { series, times, values, absent: absent.slice() };
}

/** @param indexes Only these readings, in ascending order. */
export function toReadings(
  { series, times, values, absent }: ReadingColumns,
  indexes?: readonly number[],
): Reading[] {
  const labelSets =
    series.labelSets?.slice() ?? new Array<Reading["labels"]>(series.layout.labelSlots.length);
  const timeAt = timeDecoder(times);
  let nextAbsent = 0;
  const readingAt = (index: number): Reading => {
    const { name, source, labelSet } = series.layout.series[index] as SeriesList[number];
    const observedAt = timeAt(index);
    while (nextAbsent < absent.length && (absent[nextAbsent] as number) < index) nextAbsent += 2;
    const value = (absent[nextAbsent] === index ? absent[nextAbsent + 1] : values[index]) ?? null;
    const labels = labelSets[labelSet] ?? labelsOf(series, labelSet);
    labelSets[labelSet] = labels;
    return typeof value === "string"
      ? { name, labels, source, observedAt, value: null, absence: value }
      : { name, labels, source, observedAt, value };
  };
  return indexes?.map(readingAt) ?? series.layout.series.map((_, index) => readingAt(index));
}

/** Adds `readings` to `check` as a getter that creates the objects on each access, and so in each spread copy. */
export function withColumns(check: Omit<CheckReport, "readings">, columns: ReadingColumns): CheckReport {
  Object.defineProperty(check, columnsKey, { value: columns });
  return Object.defineProperty(check, "readings", readingsProperty) as CheckReport;
}

/** Undefined unless the check was returned by {@link withColumns}. */
export function columnsOf(check: CheckReport | undefined): ReadingColumns | undefined {
  return (check as { readonly [columnsKey]?: ReadingColumns } | undefined)?.[columnsKey];
}

/** The number of readings that have a value, without creating their objects. */
export function valueCount(check: CheckReport): number {
  const columns = columnsOf(check);
  return columns === undefined
    ? check.readings.filter(({ value }) => value !== null).length
    : columns.values.length - columns.absent.length / 2;
}

/** Creates no objects for the other readings. `names` must never change, because its selection is cached. */
export function readingsNamed(check: CheckReport, names: NameFilter): readonly Reading[] {
  const columns = columnsOf(check);
  return columns === undefined
    ? check.readings.filter(({ name }) => names.has(name))
    : toReadings(columns, selectionOf(names)(columns.series.layout.series));
}

/** A GPU check has hundreds of readings, and a reader wants the same few from every node. */
const selectionOf = cachedByIdentity((names: NameFilter) =>
  cachedByIdentity((list: SeriesList) => list.flatMap(({ name }, index) => (names.has(name) ? index : []))),
);
