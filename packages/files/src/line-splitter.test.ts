import * as fc from "fast-check";
import { expect, it } from "vitest";
import { LineSplitter } from "./line-splitter.ts";

it("finds the same lines wherever the chunks end", async () => {
  const text = fc.string({ unit: fc.constantFrom("a", "é", "€", "\n", "\r"), maxLength: 60, size: "max" });
  await fc.assert(
    fc.property(
      text,
      fc.integer({ min: 1, max: 9 }),
      fc.integer({ min: 1, max: 9 }),
      (whole, size, limit) => {
        const bytes = Buffer.from(whole);
        const splitter = new LineSplitter(limit);
        const starts = Array.from({ length: Math.ceil(bytes.length / size) }, (_, index) => index * size);
        const lines = starts.flatMap((start) => splitter.push(bytes.subarray(start, start + size)));
        const expected = whole
          .split("\n")
          .filter((line, index, all) => line !== "" || index < all.length - 1);
        expect([...lines, ...splitter.end()]).toEqual(
          expected.map((line) => ({ text: line.slice(0, limit), isTruncated: line.length > limit })),
        );
      },
    ),
    { seed: 1 },
  );
});

it("reports an endless line at the limit, and once", () => {
  const splitter = new LineSplitter(4);
  expect(splitter.push("abcd")).toEqual([]);
  expect(splitter.push("e")).toEqual([{ text: "abcd", isTruncated: true }]);
  expect(splitter.push("fghijk")).toEqual([]);
  expect(splitter.push("l\nm\n")).toEqual([{ text: "m", isTruncated: false }]);
});
