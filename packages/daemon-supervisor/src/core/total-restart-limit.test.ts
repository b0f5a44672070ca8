import { expect, it } from "vitest";
import {
  checkTotalRestartLimits,
  defaultTotalRestartLimits,
  TotalRestartLimiter,
} from "./total-restart-limit.ts";

it("spaces restarts out, and pauses those of non-critical daemons when there were too many", () => {
  const gate = new TotalRestartLimiter(0, {
    ...defaultTotalRestartLimits,
    restarts: 3,
    restartsAtStart: 3,
    windowMs: 10_000,
  });
  const now = 20_000;
  expect([gate.pausedMs(now, false), gate.placeMs(now), gate.placeMs(now), gate.placeMs(now)]).toEqual([
    0, 0, 0, 0,
  ]);
  expect(gate.pausedMs(now, false)).toBe(10_000);
  expect(gate.pausedMs(now, true)).toBe(0);
});

it("is refused with a limit that its own rate never reaches, with the arithmetic", () => {
  expect(() => checkTotalRestartLimits(defaultTotalRestartLimits)).not.toThrow();
  expect(() => checkTotalRestartLimits({ ...defaultTotalRestartLimits, restartsPerSecond: 0.05 })).toThrow(
    "The limit of 25 restarts in 300 s can never be reached: a burst of 5 plus 0.05 per second allows at most 20.",
  );
});
