// core: pure
import type { CheckReport, Reading } from "@ringrift/protocol";
import {
  type CheckSeries,
  encodeTimes,
  type ReadingTimes,
  type ReadingValue,
  toReadings,
} from "@ringrift/protocol/internal";

interface Columns {
  readonly series: CheckSeries;
  readonly times: ReadingTimes;
  /** Only numbers, which V8 stores without boxing. */
  readonly values: readonly number[];
  /** The index of each reading without a value, followed by the reason. */
  readonly absent: readonly ReadingValue[];
}

const columnsKey = Symbol("columns");

/** All checks share this getter, and so keep one hidden class. */
const readingsProperty = {
  enumerable: true,
  get(this: { readonly [columnsKey]: Columns }): Reading[] {
    const { series, times, values, absent } = this[columnsKey];
    const all: ReadingValue[] = [...values];
    for (let at = 0; at < absent.length; at += 2) all[absent[at] as number] = absent[at + 1] ?? null;
    return toReadings(series, all, times, 0);
  },
};

/**
 * Adds `readings` to `check` as a getter that creates the objects on each access. 2,048 eight-GPU nodes have
 * 3 million readings, which are replaced every 30 s and rarely read. As objects they dominate the heap and
 * the time spent in garbage collection.
 */
export function withColumns(
  check: Omit<CheckReport, "readings">,
  series: CheckSeries,
  readings: readonly Reading[],
): CheckReport {
  const absent: ReadingValue[] = [];
  const values = readings.map(({ value, absence }, index) => {
    if (value !== null) return value;
    absent.push(index, absence ?? null);
    return 0;
  });
  const columns: Columns = { series, times: encodeTimes(readings), values, absent: absent.slice() };
  Object.defineProperty(check, columnsKey, { value: columns });
  return Object.defineProperty(check, "readings", readingsProperty) as CheckReport;
}

/** Undefined unless the check was returned by {@link withColumns}. */
export function seriesOf(check: CheckReport): CheckSeries | undefined {
  return (check as { readonly [columnsKey]?: Columns })[columnsKey]?.series;
}
