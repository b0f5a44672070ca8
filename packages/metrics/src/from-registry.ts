import type { Registry } from "prom-client";
import type { MetricFamily, MetricSample, MetricType } from "./metric-family.ts";

const knownTypes: readonly MetricType[] = ["counter", "gauge", "histogram", "summary"];

/** The families of a prom-client registry, for our writer: its own cannot serve both formats. */
export async function familiesFromRegistry(
  registry: Pick<Registry, "getMetricsAsJSON">,
): Promise<MetricFamily[]> {
  const metrics = await registry.getMetricsAsJSON();
  return metrics.map((metric) => ({
    name: metric.name,
    type: knownTypes.find((type) => type === String(metric.type)) ?? "unknown",
    help: metric.help,
    samples: metric.values.map((value) => sampleOf(metric.name, value)),
  }));
}

interface RegistryValue {
  readonly value: number;
  readonly labels: Partial<Record<string, string | number>>;
  readonly metricName?: string;
}

function sampleOf(family: string, { value, labels, metricName }: RegistryValue): MetricSample {
  const texts: Record<string, string> = {};
  for (const label in labels) texts[label] = labelValue(labels[label]);
  const suffix = metricName?.startsWith(family) ? metricName.slice(family.length) : "";
  return suffix === "" ? { labels: texts, value } : { labels: texts, value, suffix };
}

function labelValue(value: string | number | undefined): string {
  if (value === Infinity) return "+Inf";
  return value === undefined ? "" : String(value);
}
