import * as fc from "fast-check";
import { expect, it } from "vitest";
import { allowedRestarts } from "./consent.ts";

it.each([
  ["ringrift:requeue", 3],
  ["team=nlp,ringrift:requeue=2 run 7", 2],
  ["ringrift:requeue=20", 20],
  ["ringrift:requeue=100", 50],
  ["ringrift:requeue=3;ringrift:requeue=0", 0],
  ["no-ringrift:requeue=3", 0],
  ["Requeue=1", 0],
  ["ringrift:requeue=-1", null],
  ["ringrift:requeue=", null],
  ["ringrift:requeue = 0", null],
])("reads %j as %s restarts under a limit of 50", (comment, restarts) => {
  expect(allowedRestarts(comment, 50)).toBe(restarts);
});

it("takes consent only from the request, whatever else the comment contains", async () => {
  const property = fc.property(fc.string(), fc.string(), fc.nat(3), (before, after, count) => {
    expect(allowedRestarts(before + after)).toBe(0);
    expect(allowedRestarts(`${before} ringrift:requeue=${count},${after}`)).toBe(count);
  });
  await fc.assert(property, { seed: 1 });
});
