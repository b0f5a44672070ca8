// core: pure
import type { MetricFamily, MetricSample } from "@ringrift/metrics";

/** An unlabeled sample, or none if the value is unknown. */
export function one(value: number | null): MetricSample[] {
  return value === null ? [] : [{ labels: {}, value }];
}

export function gauge(name: string, help: string, samples: readonly MetricSample[]): MetricFamily {
  return { name, type: "gauge", help, samples };
}

/** A counter with one series per label value. */
export function counter(
  name: string,
  help: string,
  label: string,
  counts: Readonly<Record<string, number>>,
): MetricFamily {
  return { name, type: "counter", help, samples: perLabelValue(label, counts) };
}

export function perLabelValue(label: string, counts: Readonly<Record<string, number>>): MetricSample[] {
  return Object.entries(counts).map(([labelValue, value]) => ({ labels: { [label]: labelValue }, value }));
}
