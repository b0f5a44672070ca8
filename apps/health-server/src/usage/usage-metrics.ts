// core: pure
import type { MetricFamily } from "@ringrift/metrics";
import { usageClasses, verdicts } from "@ringrift/protocol/internal";

/** A value that has not been recorded has no sample. */
export function usageFamilies(counters: ReadonlyMap<string, number>): MetricFamily[] {
  const sample = (key: string, labels: Record<string, string>): MetricFamily["samples"] => {
    const value = counters.get(key);
    return value === undefined ? [] : [{ labels, value }];
  };
  return [
    {
      name: "ringrift_usage_gpu_seconds_total",
      type: "counter",
      help: "GPU-seconds of the whole cluster by usage class.",
      samples: usageClasses.flatMap((name) => sample(name, { class: name === "inUse" ? "in_use" : name })),
    },
    {
      name: "ringrift_usage_lost_work_gpu_seconds_total",
      type: "counter",
      help: "GPU-seconds since the last checkpoint of failed jobs, by verdict. Excludes jobs without checkpoint marks.",
      samples: verdicts.flatMap((verdict) => sample(`lost:${verdict}`, { verdict })),
    },
  ];
}
