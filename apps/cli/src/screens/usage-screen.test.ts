import { stripVTControlCharacters } from "node:util";
import type { Usage } from "@ringrift/protocol/internal";
import { clusterUsage } from "@ringrift/protocol/test-kit";
import { expect, it, vi } from "vitest";
import { usageScreen } from "./usage-screen.ts";

function screen(fields: Partial<Usage> = {}, columns: number = 200): string {
  vi.stubEnv("COLUMNS", `${columns}`);
  return stripVTControlCharacters(usageScreen({ ...clusterUsage, ...fields }, "https://a/rr"));
}

it("lists the period, losses, classes, lost work, offenders, rows and notes in that order", () => {
  const parts = [
    "2026-11-02 00:00 to 03:30 UTC",
    "Job 4711 held 16 idle GPUs",
    "https://a/rr/#/jobs/4711",
    "In use +150 +60.0% +300",
    "node +5 +at least 12 +at least 24.00\njob +1 +unknown +unknown",
    "gpu-17: 5 of 7 jobs",
    "ringrift validate gpu-17",
    "anna +40 +40 +80.00\n3 more rows omitted",
    "Note: No scheduler",
  ];
  expect(screen()).toMatch(new RegExp(parts.join(".*"), "s"));
});

it("calls GPUs free only with a scheduler", () => {
  expect(screen()).toMatch(/^Free or allocated +27.5/m);
  expect(screen({ notes: [] })).toMatch(/^Free +27.5/m);
});

it("shows no numbers without records", () => {
  expect(screen({ total: null, notes: [] })).toBe("No GPU usage was recorded in this period.");
});

it.each([32, 45, 80])("fits %i columns without losing a number", (columns) => {
  const narrow = screen({}, columns);
  expect(narrow.split("\n").filter((line) => line.length > columns)).toEqual([]);
  expect(narrow.match(/\d+/g)).toEqual(screen().match(/\d+/g));
});
