import { expect, it } from "vitest";
import { readMoment } from "./moment.ts";

it.each(["", "2", "h", "0h", "-2h", "2 hours ago", "1e3s", "2h30m", "tomorrow"])(
  "takes %j for no moment",
  (text) => {
    expect(readMoment(text, 1_800_000_000)).toBeNull();
  },
);

it("counts a span back from now, and reads a moment as the screens print it", () => {
  expect(readMoment("2h", 1_800_000_000)).toBe(1_799_992_800);
  for (const text of [
    "2027-01-15T08:00Z",
    "2027-01-15 08:00 UTC",
    "2027-01-15T08:00:00Z",
    "2027-01-15T09:00+01:00",
  ])
    expect(readMoment(text, 0)).toBe(1_800_000_000);
  expect(readMoment("2027-01-15", 0)).toBe(Date.UTC(2027, 0, 15) / 1000);
  expect(readMoment("2027-15-01T08:00Z", 0)).toBeNull();
});
