// core: pure

export type MetricType = "counter" | "gauge" | "histogram" | "summary" | "info" | "unknown";

export interface MetricSample {
  readonly labels: Readonly<Record<string, string>>;
  readonly value: number;
  /** What follows the family's name on this line: `_bucket`, `_sum`, `_count`. */
  readonly suffix?: string;
}

/**
 * All series of one metric. `name` is the one that people query: counters end in `_total`, info metrics in `_info`, and
 * values with a unit in that unit (`_seconds`).
 */
export interface MetricFamily {
  readonly name: string;
  readonly type: MetricType;
  readonly help: string;
  /** Somebody else chose the name, and it gets no suffix. Where OpenMetrics does not allow it for a counter, that has no type there. */
  readonly keepsName?: boolean;
  /** Base unit; default: the one that the name ends in, if any. */
  readonly unit?: string;
  readonly samples: readonly MetricSample[];
  /** More samples, as lines that were written before. No series is twice in them. */
  readonly texts?: readonly string[];
}

const units: readonly string[] = [
  "seconds",
  "bytes",
  "ratio",
  "celsius",
  "watts",
  "joules",
  "hertz",
  "volts",
  "amperes",
  "meters",
];

/** The base unit that a metric's name ends in, `_total` aside. */
export function unitOf(name: string): string | undefined {
  const bare = name.replace(/_total$/, "");
  return units.find((unit) => bare.endsWith(`_${unit}`));
}

/** A family of one series without labels. */
export function singleValue(
  name: string,
  type: "counter" | "gauge",
  help: string,
  value: number,
): MetricFamily {
  return { name, type, help, samples: [{ labels: {}, value }] };
}

/** The series of a family, or the value of its only series. An unknown value (null) has no series. */
type Series = readonly MetricSample[] | number | null;

export function gauge(name: string, help: string, series: Series): MetricFamily {
  return { name, type: "gauge", help, samples: typeof series === "object" ? (series ?? []) : sample(series) };
}

export function counter(name: string, help: string, series: Series): MetricFamily {
  return { ...gauge(name, help, series), type: "counter" };
}

/** One sample, or none if the value is unknown. */
export function sample(value: number | null, labels: MetricSample["labels"] = {}): MetricSample[] {
  return value === null ? [] : [{ labels, value }];
}

export function perLabelValue(label: string, values: Readonly<Record<string, number>>): MetricSample[] {
  return Object.entries(values).map(([labelValue, value]) => ({ labels: { [label]: labelValue }, value }));
}
