import { writeExposition } from "@ringrift/metrics";
import type { CheckReport } from "@ringrift/protocol";
import { expect, it } from "vitest";
import { type CheckMetrics, createCheckMetrics } from "./check-metrics.ts";

function run(check: string, state: CheckReport["state"], durationSeconds: number): CheckReport {
  return { check, state, durationSeconds, reason: "", details: {}, readings: [], observedAt: 1_800_000_000 };
}

async function pageHas(metrics: CheckMetrics, lines: readonly string[]): Promise<void> {
  await metrics.refresh();
  const page = writeExposition(metrics.families(), "text").split("\n");
  expect(page.filter((line) => line.startsWith("ringrift_"))).toEqual(lines);
}

it("Runs are counted by duration, and failures from the first run on", async () => {
  const metrics = createCheckMetrics();
  metrics.observe(run("cpu", "healthy", 0.0005));
  metrics.observe(run("cpu", "degraded", 0.5));
  const counts = (failures: number, upTo10: number, all: number, sum: number): string[] => [
    'ringrift_check_duration_seconds_bucket{check="cpu",le="0.001"} 1',
    'ringrift_check_duration_seconds_bucket{check="cpu",le="0.01"} 1',
    'ringrift_check_duration_seconds_bucket{check="cpu",le="0.1"} 1',
    'ringrift_check_duration_seconds_bucket{check="cpu",le="0.5"} 2',
    'ringrift_check_duration_seconds_bucket{check="cpu",le="1"} 2',
    'ringrift_check_duration_seconds_bucket{check="cpu",le="5"} 2',
    `ringrift_check_duration_seconds_bucket{check="cpu",le="10"} ${upTo10}`,
    `ringrift_check_duration_seconds_bucket{check="cpu",le="+Inf"} ${all}`,
    `ringrift_check_duration_seconds_sum{check="cpu"} ${sum}`,
    `ringrift_check_duration_seconds_count{check="cpu"} ${all}`,
    `ringrift_check_failures_total{check="cpu"} ${failures}`,
  ];
  await pageHas(metrics, counts(0, 2, 2, 0.5005));
  metrics.observe(run("cpu", "unknown", 20));
  metrics.observe(run("cpu", "unhealthy", 8));
  await pageHas(metrics, counts(2, 3, 4, 28.5005));
});

it("A check that is no longer run has no counts", async () => {
  const metrics = createCheckMetrics();
  metrics.observe(run("raid", "healthy", 1));
  await metrics.refresh();
  expect(metrics.families()).not.toEqual([]);
  metrics.forget("raid");
  await pageHas(metrics, []);
});
