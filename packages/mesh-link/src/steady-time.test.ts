import { syncBuiltinESMExports } from "node:module";
import os from "node:os";
import { expect, onTestFinished, test, vi } from "vitest";
import { steadyTime } from "./steady-time.ts";

test("it never goes back and stays with the monotonic clock while the machine is awake", () => {
  const now = steadyTime();
  const ahead = now() - performance.now();
  let before = now();
  for (let reading = 0; reading < 2_000; reading += 1) {
    const at = now();
    expect(at).toBeGreaterThanOrEqual(before);
    before = at;
  }
  expect(now() - performance.now() - ahead).toBeLessThan(1_000);
});

test.each([
  ["at once", 60_000, 0],
  ["within 5 ms if the wall clock hides it", 0, 5],
])("it counts a sleep of the machine %s", (_, wallMs, awakeMs) => {
  const uptime = vi.spyOn(os, "uptime").mockReturnValue(100);
  const wall = vi.spyOn(Date, "now").mockReturnValue(0);
  const monotonic = vi.spyOn(performance, "now").mockReturnValue(0);
  syncBuiltinESMExports();
  onTestFinished(() => {
    vi.restoreAllMocks();
    syncBuiltinESMExports();
  });
  const now = steadyTime();
  expect(now()).toBe(0);
  uptime.mockReturnValue(160);
  wall.mockReturnValue(wallMs);
  monotonic.mockReturnValue(awakeMs);
  expect([now(), now()]).toEqual([60_000, 60_000]);
});
