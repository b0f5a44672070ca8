import type { DatabaseSize } from "@ringrift/history/internal";
import { expect, it } from "vitest";
import { type DiskFacts, mebibyte, planBudget, roomOf } from "./budget-plan.ts";

const file = (data: number, size = data): DatabaseSize => ({
  dataBytes: data * mebibyte,
  fileBytes: size * mebibyte,
  canShrink: true,
});
const oldFile = (data: number, size = data): DatabaseSize => ({ ...file(data, size), canShrink: false });
/** On a 1 GiB volume, with 896.8 MiB for the databases. */
const facts = (history: DatabaseSize, usage: DatabaseSize, more: Partial<DiskFacts> = {}): DiskFacts => ({
  ...{ history, usage, settingBytes: 5 * 2 ** 30, volumeBytes: 2 ** 30, auditBytes: 0, badBytes: 0 },
  freeBytes: (more.volumeBytes ?? 2 ** 30) - history.fileBytes - usage.fileBytes,
  ...more,
});
const large = { volumeBytes: 1e11 };
const lowered = { ...large, settingBytes: 1e9 };

it.each([
  ["an upgrade on a large disk", undefined, facts(oldFile(1908), oldFile(800), large)],
  ["an upgrade on a 1 GiB volume", undefined, facts(oldFile(500), oldFile(390))],
  [
    "a disk that another program filled",
    undefined,
    facts(file(500), oldFile(9), { freeBytes: 0, badBytes: 9 }),
  ],
  ["a small file of 0.2.0", "rebuild usage", facts(file(500), oldFile(9))],
  ["too much history", "drop nodeMinute 1", facts(file(500), file(400))],
  ["too much usage", "drop jobUsage 62", facts(file(400), file(500))],
  ["a growing audit log", "drop nodeMinute 1", facts(file(500), file(390), { auditBytes: 1e7 })],
  ["an unusable copy", "deleteBadCopy", facts(file(500), file(390), { badBytes: 1e7 })],
  ["free pages", "shrink history", facts(file(500, 507), file(390), { badBytes: 9 })],
  ["free pages that usage cannot get", "drop jobUsage 62", facts(oldFile(500, 800), file(100))],
  ["free pages in both files", undefined, facts(oldFile(500, 800), oldFile(95, 100))],
  [
    "a lowered budget that only the old file exceeds",
    undefined,
    facts(oldFile(500, 1900), file(100), lowered),
  ],
  ["an old file that is now mostly empty", "rebuild history", facts(oldFile(200, 1900), file(100), lowered)],
])("the first step for %s is %s", (_, step, given) => {
  expect(planBudget(given).map((each) => Object.values(each).join(" "))[0]).toBe(step);
});

it("drops cluster metrics last", () => {
  const steps = planBudget(facts(file(900), file(100)));
  expect(steps.findIndex((step) => "detail" in step && step.detail === "clusterMinute")).toBe(
    steps.length - 1,
  );
});

it("has room for dropped detail only well below the budget, and on a disk with free space", () => {
  expect(roomOf(facts(file(400), file(410)))).toBe(0);
  expect(roomOf(facts(file(400), file(100), { freeBytes: 1e8 }))).toBe(0);
  expect(roomOf(facts(file(400), file(100)))).toBeGreaterThan(3e8);
});
