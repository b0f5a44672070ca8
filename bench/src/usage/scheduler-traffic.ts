import { releasedVersion } from "@ringrift/e2e/released";
import { measureTraffic } from "@ringrift/e2e/scheduler-traffic";
import { type Figure, mean } from "../figure.ts";

export async function runWith(scheduler: "slurm" | "kubernetes"): Promise<Figure[]> {
  const [current = [], released = []] = (await measureTraffic(scheduler)).map((windows) =>
    windows.map((bytes) => bytes / 1e6),
  );
  const peak = (values: readonly number[]): number => Math.max(...values);
  return Object.entries({ mean, peak }).map(([name, summarize]) => ({
    name: `${scheduler}_traffic_per_10_seconds_${name}`,
    unit: "MB",
    value: summarize(current),
    peer: { name: "RingRift Health", version: releasedVersion, value: summarize(released) },
  }));
}
