import { readPrice } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import { jobPeriodText, lostWorkText, shareText } from "./usage-report.ts";

it.each([
  [null, 0, 0, "-"],
  [null, 2, 2, "unknown"],
  [0, 2, 1, "unknown"],
  [12, 2, 1, "at least 12"],
  [12, 2, 0, "12"],
])(
  "shows %s GPU-hours lost by %i jobs, %i without checkpoints, as %s",
  (gpuHours, failedJobs, withoutCheckpoint, text) => {
    expect(lostWorkText({ gpuHours, failedJobs, withoutCheckpoint })).toBe(text);
  },
);

it("never rounds a share to 0% or 100%", () => {
  expect([0, 1, 5000, 9999, 10_000].map((part) => shareText(part, 10_000)).join(" ")).toBe(
    "0% <0.1% 50.0% >99.9% 100%",
  );
});

it("accepts only plain, non-negative prices", () => {
  expect(["0", "2.50"].map(readPrice)).toEqual([0, 2.5]);
  for (const text of ["", "$2", "2,50", "-1", "1e999", "NaN"]) expect(readPrice(text)).toBeNull();
});

it("narrows a job's period to its records, at their resolution", () => {
  const usage = { from: 0, to: 900_000, series: [{ at: 86_400 }] };
  expect(jobPeriodText({ ...usage, stepSeconds: 86_400 })).toBe("1970-01-02 UTC");
  expect(jobPeriodText({ ...usage, stepSeconds: 3600 })).toBe("1970-01-02 00:00 to 01:00 UTC");
});
