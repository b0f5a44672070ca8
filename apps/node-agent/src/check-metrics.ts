import { familiesFromRegistry, type MetricFamily } from "@ringrift/metrics";
import { withSamplesAsText } from "@ringrift/metrics/internal";
import type { CheckReport } from "@ringrift/protocol";
import { Counter, Histogram, Registry } from "prom-client";

/** Counts of the agent's own checks. */
export interface CheckMetrics {
  observe(report: CheckReport): void;
  /** Removes the counts of a check that no longer runs. */
  forget(check: string): void;
  /** Brings `families` up to date. */
  refresh(): Promise<void>;
  families(): readonly MetricFamily[];
}

/** Each check has its own registry, so that a scrape renders only the checks that have run since the last one. */
interface Counts {
  readonly registry: Registry;
  readonly durations: Histogram<"check">;
  readonly failures: Counter<"check">;
  /** Null after a change. */
  rendering: Promise<void> | null;
  families: readonly MetricFamily[];
}

export function createCheckMetrics(): CheckMetrics {
  const byCheck = new Map<string, Counts>();
  return {
    observe: ({ check, state, durationSeconds }) => {
      const counts = byCheck.get(check) ?? createCounts();
      byCheck.set(check, counts);
      counts.durations.observe({ check }, durationSeconds);
      // It exists from a check's first run on, so that a rate can be taken from its first failure.
      counts.failures.inc({ check }, state === "unhealthy" || state === "unknown" ? 1 : 0);
      counts.rendering = null;
    },
    forget: (check) => void byCheck.delete(check),
    refresh: async () => {
      for (const counts of byCheck.values()) {
        counts.rendering ??= render(counts);
        await counts.rendering;
      }
    },
    families: () => [...byCheck.values()].flatMap(({ families }) => families),
  };
}

async function render(counts: Counts): Promise<void> {
  counts.families = (await familiesFromRegistry(counts.registry)).map(withSamplesAsText);
}

function createCounts(): Counts {
  const registry = new Registry();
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
  return { registry, durations, failures, rendering: null, families: [] };
}
