import { clusterUsage } from "@ringrift/protocol/test-kit";
import { expect, it } from "vitest";
import { averageGpus, gpuTicks, layerPath, stepsOf, timeTicks } from "./stack.ts";

const steps = stepsOf(clusterUsage);

it("leaves a gap for a missing hour, and keeps the height of an unfinished one", () => {
  expect(steps.map((step) => step.hours && averageGpus(step))).toEqual([100, null, 100, 100]);
  expect(gpuTicks(steps)).toEqual([0, 20, 40, 60, 80, 100]);
});

it("stacks a class on those below it", () => {
  expect(layerPath(steps.slice(0, 1), "idle", 100)).toBe("polygon(0% 24%,100% 24%,100% 40%,0% 40%)");
});

it.each([1, 7, 30, 90, 397])("labels %i days with 4 to 8 distinct times", (days) => {
  const { to } = clusterUsage;
  const stepSeconds = days > 8 ? 86_400 : 3600;
  const ticks = timeTicks(stepsOf({ from: to - days * 86_400, to, stepSeconds, series: [] }), stepSeconds);
  expect(new Set(ticks.map(([, label]) => label)).size).toBeGreaterThanOrEqual(4);
  expect(ticks.length).toBeLessThanOrEqual(8);
});
