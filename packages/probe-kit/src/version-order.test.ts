import { expect, it } from "vitest";
import { byVersion } from "./version-order.ts";

it.each([
  ["550.90.07", "550.127.05"],
  ["570.86", "570.86.10"],
  ["5.15.0-105-generic", "6.8.0-45-generic"],
  ["5.14.0-427.13.1.el9_4.x86_64", "5.14.0-427.13.1.el9_10.x86_64"],
  ["4.18.0-553.el8_10", "4.18.0-553.5.1.el8_10"],
  ["96.00.99.00.01", "96.00.CF.00.01"],
  ["96.00.0F.00.01", "96.00.10.00.01"],
  ["2023-12-31", "2024-01-02"],
])("%s is older than %s", (older, newer) => {
  expect([Math.sign(byVersion(older, newer)), Math.sign(byVersion(newer, older))]).toEqual([-1, 1]);
  expect(byVersion(older, older.toLowerCase())).toBe(0);
});
