import { expect, it } from "vitest";
import { durationText, readSpan } from "./duration.ts";

it.each([
  [0.44, "0.4 s"],
  [7, "7 s"],
  [89, "89 s"],
  [90, "2 min"],
  [5399, "90 min"],
  [5400, "1.5 h"],
  [172_799, "48 h"],
  [172_800, "2 days"],
])("%s seconds are %s", (seconds, text) => {
  expect(durationText(seconds)).toBe(text);
});

it.each([
  ["90s", 90],
  ["30m", 1800],
  ["30 min", 1800],
  ["2h", 7200],
  ["1.5d", 129_600],
  ["2w", 1_209_600],
])("reads %s as %d seconds", (text, seconds) => {
  expect(readSpan(text)).toBe(seconds);
});

it.each(["", "2", "h", "0h", "-2h", "2 hours ago", "1e3s", "2h30m"])(
  "takes %j for no span of time",
  (text) => {
    expect(readSpan(text)).toBeNull();
  },
);
