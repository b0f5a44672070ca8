import { expect, test } from "vitest";
import { compareIncarnations } from "./member.ts";

test("a restart is newer than any refutation before it, and of one start the higher counter is newer", () => {
  const first = { boot: 100, counter: 7 };
  expect(compareIncarnations(first, { boot: 101, counter: 0 })).toBeLessThan(0);
  expect(compareIncarnations(first, { boot: 100, counter: 8 })).toBeLessThan(0);
  expect(compareIncarnations(first, { boot: 100, counter: 6 })).toBeGreaterThan(0);
  expect(compareIncarnations(first, { ...first })).toBe(0);
});
