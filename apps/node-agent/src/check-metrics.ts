import { type MetricFamily, RegistryReader } from "@ringrift/metrics";
import type { CheckReport } from "@ringrift/protocol";
import { Counter, Histogram, Registry } from "prom-client";

/** Counts of the agent's own checks. */
export interface CheckMetrics {
  observe(report: CheckReport): void;
  /** Takes out the counts of a check that is not run any more. */
  forget(check: string): void;
  /** Brings `families` up to date. */
  refresh(): Promise<void>;
  families(): readonly MetricFamily[];
}

export function createCheckMetrics(): CheckMetrics {
  const registry = new Registry();
  const reader = new RegistryReader(registry);
  const labels = { labelNames: ["check"] as const, registers: [registry] };
  const durations = new Histogram({
    name: "ringrift_check_duration_seconds",
    help: "Duration of check runs, by check.",
    buckets: [0.001, 0.01, 0.1, 0.5, 1, 5, 10],
    ...labels,
  });
  const failures = new Counter({
    name: "ringrift_check_failures_total",
    help: "Check runs that found a fault or returned no result.",
    ...labels,
  });

  /** Null after a change. To read the registry costs more than all counting, so it waits for a scrape. */
  let reading: Promise<void> | null = null;

  return {
    observe: ({ check, state, durationSeconds }) => {
      durations.observe({ check }, durationSeconds);
      // It exists from a check's first run on, so that a rate can be taken from its first failure.
      failures.inc({ check }, state === "unhealthy" || state === "unknown" ? 1 : 0);
      reading = null;
    },
    forget: (check) => {
      durations.remove({ check });
      failures.remove({ check });
      reading = null;
    },
    refresh: () => {
      reading ??= reader.refresh();
      return reading;
    },
    families: () => reader.families(),
  };
}
