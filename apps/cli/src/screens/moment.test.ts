import * as fc from "fast-check";
import { expect, it, onTestFinished, vi } from "vitest";
import { readMoment } from "./moment.ts";

it.each([
  "",
  "2",
  "h",
  "0h",
  "in 2h",
  "1e3s",
  "1M",
  "2026-02-30",
  "2026-02-29T00:00Z",
  "2026-01-01 25:00",
  "01/02/2026",
])("takes %j for no moment", (text) => {
  expect(readMoment(text, 1_800_000_000)).toBeNull();
});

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

it("uses local time unless a zone is given, and rejects a time skipped by daylight saving", () => {
  vi.stubEnv("TZ", "America/Los_Angeles");
  onTestFinished(() => void vi.unstubAllEnvs());
  for (const text of ["2027-01-15", "2027-1-15 0:00", "today", "1h30m ago", "2027-01-15 13:30 +0530"])
    expect(readMoment(text, 1_800_005_400), text).toBe(1_800_000_000);
  expect(readMoment("in 2h", 0, 1)).toBe(7200);
  expect(readMoment("2027-03-14 02:30", 0)).toBeNull();
});

it("reads any ISO timestamp", async () => {
  await fc.assert(
    fc.property(fc.nat(), (seconds) => readMoment(new Date(seconds * 1000).toISOString(), 0) === seconds),
    { seed: 1 },
  );
});
