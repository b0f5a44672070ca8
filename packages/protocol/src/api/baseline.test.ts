import { expect, it } from "vitest";
import { isBeforeBaseline } from "./baseline.ts";

it.each([
  ["0.1.0", true],
  ["0.3.12", true],
  ["0.4.0", false],
  ["0.4.1-rc.1", false],
  ["0.10.0", false],
  ["1.0.0", false],
  ["", null],
  ["dev", null],
  ["0.4", null],
  ["0.4.0\u001b[2J", null],
])("compares version %j with the baseline", (version, expected) => {
  expect(isBeforeBaseline(version)).toBe(expected);
});
