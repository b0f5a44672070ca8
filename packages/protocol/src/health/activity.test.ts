import { expect, it } from "vitest";
import { judgeActivity } from "./activity.ts";
import { HealthThresholds } from "./thresholds.ts";

const judge = (failed: number, total: number, quietSeconds: number | null = null) => {
  const { status, message, errorRate } = judgeActivity({ failed, total, quietSeconds }, HealthThresholds);
  return [status, message, errorRate];
};

it.each([
  [9, 9, ["healthy", "", null]],
  [3, 10, ["healthy", "", 0.3]],
  [31, 100, ["healthy", "error rate 31% is above 30%", 0.31]],
  [5, 10, ["healthy", "error rate 50% is above 30%", 0.5]],
  [2, 3, ["healthy", "", null]],
  [667, 1000, ["degraded", "error rate 66.7% is above 50%", 0.667]],
  [10, 10, ["unhealthy", "error rate 100%: the last 10 operations failed", 1]],
])("%i failures of %i give %j", (failed, total, verdict) => {
  expect(judge(failed, total)).toEqual(verdict);
});

it("A time without activity counts only above its limit", () => {
  expect(judge(0, 0, 1800)).toEqual(["healthy", "", null]);
  expect(judge(0, 0, 1801)).toEqual(["degraded", "no activity for more than 1800 s", null]);
});

it("An error rate above the critical limit is named before a time without activity, and that before a warning", () => {
  expect(judge(6, 10, 1801)[1]).toBe("error rate 60% is above 50%");
  expect(judge(4, 10, 1801)[1]).toBe("no activity for more than 1800 s");
});
