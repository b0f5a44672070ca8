import * as fc from "fast-check";
import { expect, it } from "vitest";
import { readSeconds, readSpan } from "./duration.ts";

it.each([
  ["90s", 90],
  ["30 min", 1800],
  ["1h30m", 5400],
  ["1H30M", 5400],
  ["1 hour 30 minutes", 5400],
  ["1.1h", 3960],
  [".5d", 43_200],
  ["3 days", 259_200],
  ["2w", 1_209_600],
  ["250ms", 0.25],
])("reads %s as %d seconds", (text, seconds) => {
  expect(readSpan(text)).toBe(seconds);
});

it.each(["", "2", "h", "0h", "-2h", "2 hours ago", "1e3s", "1h30", "1h30h", "1M", "1 month", "1,5h", "1:30"])(
  "rejects %j",
  (text) => {
    expect(readSpan(text)).toBeNull();
  },
);

it("accepts zero and plain numbers where the unit is implied", () => {
  expect(["0s", "2.5", "2m", "", "0x10"].map(readSeconds)).toEqual([0, 2.5, 120, null, null]);
});

it("adds up compound durations", async () => {
  await fc.assert(
    fc.property(fc.nat(999), fc.nat(999), fc.nat(999), fc.constantFrom("", " "), (d, m, s, gap) => {
      expect(readSeconds([d, "d", m, "m", s, "s"].join(gap))).toBe(d * 86_400 + m * 60 + s);
    }),
    { seed: 1 },
  );
});
