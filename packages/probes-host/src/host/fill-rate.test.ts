import { describe, expect, it } from "vitest";
import { remember, type SpaceHistory, secondsUntilFull } from "./fill-rate.ts";

describe("the forecast of a filesystem", () => {
  const fill = (bytesPerMinute: number, minutes: number): SpaceHistory => {
    let history: SpaceHistory = [];
    for (let minute = 0; minute <= minutes; minute += 1)
      history = remember(history, {
        atSeconds: 1_800_000_000 + minute * 60,
        availableBytes: 1e12 - minute * bytesPerMinute,
      });
    return history;
  };

  it("says nothing before a quarter of an hour, nor of space that does not shrink", () => {
    expect(secondsUntilFull(fill(1e9, 14))).toBeNull();
    expect(secondsUntilFull(fill(0, 60))).toBeNull();
    expect(secondsUntilFull(fill(-1e9, 60))).toBeNull();
  });

  it("is exact for a steady rate and forgets what is older than an hour", () => {
    expect(secondsUntilFull(fill(1e10, 50))).toBeCloseTo((5e11 / 1e10) * 60);
    expect(fill(1, 500).length).toBeLessThanOrEqual(64);
  });
});
