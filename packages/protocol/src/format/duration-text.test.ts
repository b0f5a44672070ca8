import { expect, it } from "vitest";
import { durationText } from "./duration-text.ts";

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
