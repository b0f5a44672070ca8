import type { DaemonLogLine } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import { newLines } from "./new-lines.ts";

const lines = (texts: string): DaemonLogLine[] =>
  [...texts].map((text, at) => ({ stream: "stdout", text, timeMs: at % 2 }));
const all = lines("abcabcde");

it.each([
  ["the first time", [], all, "abcabcde"],
  ["when nothing was written", all.slice(2), all.slice(2), ""],
  ["when the answers overlap, also with equal lines", all.slice(0, 6), all.slice(1), "de"],
  ["when the log was short before", all.slice(0, 2), all, "cabcde"],
])("gives each line once %s", (_, before, now, expected) => {
  const found = newLines(before, now);
  expect(found.lines.map(({ text }) => text).join("")).toBe(expected);
  expect(found.isWhole).toBe(true);
});

it("says so when lines are missing between two answers", () => {
  expect(newLines(all.slice(0, 2), all.slice(4))).toEqual({ lines: all.slice(4), isWhole: false });
});
