import { afterEach, describe, expect, it, vi } from "vitest";
import { dateTimeText, figures, timeText, zoneText } from "./words.ts";

it.each([
  ["watts", 631, "631 W"],
  ["watts", 4310, "4.3 kW"],
  ["watts", 5.2e6, "5.2 MW"],
  ["diskRate", 0, "0 kB/s"],
  ["diskRate", 4e8, "400 MB/s"],
  ["networkRate", 2.275e9, "18.2 Gb/s"],
  ["networkRate", 4e11, "3,200 Gb/s"],
  ["gibibytes", 2 ** 20, "0 GiB"],
  ["gibibytes", 1.5 * 2 ** 30, "1.5 GiB"],
  ["ratio", 0, "0 %"],
] as const)("shows %s of %d as %s", (name, value, text) => {
  expect(figures[name](value).join(" ")).toBe(text);
});

it("shows no unknown value as a number", () => {
  for (const figure of Object.values(figures)) expect(figure(null)).toEqual(["unknown", ""]);
});

describe("times", () => {
  const at = (iso: string): number => Date.parse(iso) / 1000;
  const browseIn = (zone: string, now: string): void => {
    vi.stubEnv("TZ", zone);
    vi.setSystemTime(now);
  };
  afterEach(() => {
    vi.unstubAllEnvs();
    vi.useRealTimers();
  });

  it.each([
    ["America/Los_Angeles", "PST", "12:25", "2026-12-17 12:25 PST"],
    ["Asia/Kolkata", "UTC+5:30", "01:55", "2026-12-18 01:55 UTC+5:30"],
    ["UTC", "UTC", "20:25", "2026-12-17 20:25 UTC"],
  ])("are all in the browser's zone, %s", (zone, ...texts) => {
    browseIn(zone, "2026-12-17T21:00Z");
    const fault = at("2026-12-17T20:25Z");
    expect([zoneText(), timeText(fault), dateTimeText(fault)]).toEqual(texts);
  });

  it("are unambiguous in the hour that the end of daylight saving repeats", () => {
    browseIn("America/Los_Angeles", "2026-11-01T12:00Z");
    const [first, second] = [at("2026-11-01T08:30Z"), at("2026-11-01T09:30Z")];
    expect([zoneText(), timeText(first), timeText(second)]).toEqual(["PST", "01:30 PDT", "01:30"]);
    expect(dateTimeText(first, "second")).toBe("2026-11-01 01:30:00 PDT");
  });
});
