// core: pure

import type { MetricFamily } from "@ringrift/metrics";
import { counter, sample } from "@ringrift/metrics/internal";
import { usageClasses, verdicts } from "@ringrift/protocol/internal";

/** A value that has not been recorded has no sample. */
export function usageFamilies(counters: ReadonlyMap<string, number>): MetricFamily[] {
  const total = (key: string): number | null => counters.get(key) ?? null;
  return [
    counter(
      "ringrift_usage_gpu_seconds_total",
      "GPU-seconds of the whole cluster by usage class.",
      usageClasses.flatMap((name) => sample(total(name), { class: name === "inUse" ? "in_use" : name })),
    ),
    counter(
      "ringrift_usage_lost_work_gpu_seconds_total",
      "GPU-seconds since the last checkpoint of failed jobs, by verdict. Excludes jobs without checkpoint marks.",
      verdicts.flatMap((verdict) => sample(total(`lost:${verdict}`), { verdict })),
    ),
  ];
}
