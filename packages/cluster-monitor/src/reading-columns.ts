// core: pure
import type { CheckReport, Reading } from "@ringrift/protocol";
import { encodeTimes, type ReadingTimes, timeDecoder } from "@ringrift/protocol/internal";

/** The parts of a check's readings that rarely change between runs, with one entry per reading. */
export interface SeriesColumns {
  readonly names: readonly string[];
  readonly labels: readonly Reading["labels"][];
  readonly sources: readonly string[];
}

interface Columns {
  readonly series: SeriesColumns;
  readonly times: ReadingTimes;
  /** Only numbers, which V8 stores without boxing. */
  readonly values: readonly number[];
  /** Readings without a value, by index. */
  readonly absent: ReadonlyMap<number, Pick<Reading, "value" | "absence">> | undefined;
}

const columnsKey = Symbol("columns");

/** All checks share this getter, and so keep one hidden class. */
const readingsProperty = {
  enumerable: true,
  get(this: { readonly [columnsKey]: Columns }): Reading[] {
    const { series, times, values, absent } = this[columnsKey];
    const timeAt = timeDecoder(times, 0);
    const readings = values.map((value, index) => ({
      name: series.names[index],
      labels: series.labels[index],
      source: series.sources[index],
      observedAt: timeAt(index),
      value,
    })) as Reading[];
    for (const [index, fields] of absent ?? []) Object.assign(readings[index] as Reading, fields);
    return readings;
  },
};

/**
 * Adds `readings` to `check` as a getter that creates the objects on each access. 2,048 eight-GPU nodes have
 * 3 million readings, which are replaced every 30 s and rarely read. As objects they dominate the heap and
 * the time spent in garbage collection.
 */
export function withColumns(
  check: Omit<CheckReport, "readings">,
  series: SeriesColumns,
  readings: readonly Reading[],
): CheckReport {
  let absent: Map<number, Pick<Reading, "value" | "absence">> | undefined;
  const values = readings.map(({ value, absence }, index) => {
    if (value !== null && absence === undefined) return value;
    absent ??= new Map();
    absent.set(index, absence === undefined ? { value } : { value, absence });
    return 0;
  });
  const times = encodeTimes(readings);
  Object.defineProperty(check, columnsKey, { value: { series, times, values, absent } satisfies Columns });
  return Object.defineProperty(check, "readings", readingsProperty) as CheckReport;
}

/** Undefined unless the check was returned by {@link withColumns}. */
export function seriesOf(check: CheckReport): SeriesColumns | undefined {
  return (check as { readonly [columnsKey]?: Columns })[columnsKey]?.series;
}
