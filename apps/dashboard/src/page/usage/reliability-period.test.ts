import { expect, it } from "vitest";
import { readPeriod } from "./reliability-period.ts";

const utc = (month: number, day: number): number => Date.UTC(2027, month, day) / 1000;
const now = utc(0, 6) + 600;

it("reads the last calendar month, inclusive UTC dates and durations", () => {
  expect(readPeriod({ since: "last-month" }, now).parameters).toBe(`from=${utc(-1, 1)}&to=${utc(0, 1)}`);
  expect(readPeriod({ from: "2027-01-02", until: "2027-01-02" }, now).parameters).toBe(
    `from=${utc(0, 2)}&to=${utc(0, 3)}`,
  );
  expect(readPeriod({ from: "2027-01-02", until: "2027-01-06" }, now).parameters).toBe(`from=${utc(0, 2)}`);
  expect(readPeriod({}, now)).toMatchObject({ since: "30d", pastSeconds: 30 * 86_400 });
});

it("refuses a start in the future", () => {
  expect(readPeriod({ from: "2027-02-01" }, now).problem).toContain("future");
});

it.each([{ since: "soon" }, { from: "2026-02-30" }, { until: "x" }])(
  "falls back to 30 days for %o, and says so",
  (query) => {
    expect(readPeriod(query as Record<string, string>, now)).toMatchObject({
      since: "30d",
      problem: expect.stringMatching(/^Invalid/),
    });
  },
);
