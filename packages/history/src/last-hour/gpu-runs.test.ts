import { expect, it } from "vitest";
import { GpuRuns } from "./gpu-runs.ts";

it("fills the minutes between slow polls, but not an outage", () => {
  const runs = new GpuRuns();
  for (const minute of [0, 2, 4, 8]) runs.add(6000 + minute * 60, new Map([["gpu", [minute, 50, 1, 1]]]));
  expect(runs.byMinute(6590)[0]?.use.slice(-10)).toEqual([0, 0, 2, 2, 4, null, null, null, 8, 8]);
});
