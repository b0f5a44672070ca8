import { expect, it } from "vitest";
import { nextClockOffset } from "./clock-offset.ts";

it.each([
  ["rounding jitter", { monotonicBefore: 50, now: 1050.001, monotonicAfter: 50 }],
  ["a long preemption before the reading", { monotonicBefore: 20, now: 1050, monotonicAfter: 50 }],
  ["a long preemption after the reading", { monotonicBefore: 50, now: 1050, monotonicAfter: 80 }],
])("keeps the offset despite %s", (_, sample) => {
  expect(nextClockOffset(1000, sample)).toBe(1000);
});

it.each([-600, 600])("follows a clock step of %d s", (step) => {
  const sample = { monotonicBefore: 50, now: 1050 + step, monotonicAfter: 50 };
  expect(nextClockOffset(1000, sample)).toBe(1000 + step);
});

it("corrects a preempted first sample without advancing timestamps", () => {
  for (const now of [1020, 1035, 1050]) {
    const first = nextClockOffset(null, { monotonicBefore: 20, now, monotonicAfter: 50 });
    const second = nextClockOffset(first, { monotonicBefore: 55, now: 1055, monotonicAfter: 55 });
    expect(second).toBe(1000);
    expect(second).toBeLessThanOrEqual(first);
  }
});
