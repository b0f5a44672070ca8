import * as fc from "fast-check";
import { expect, it } from "vitest";
import { expandNodeList } from "./node-list.ts";

it.each([
  ["gpu-[08-10,12],login", "gpu-08 gpu-09 gpu-10 gpu-12 login"],
  ["r[1-2]n[1, 3]x", "r1n1x r1n3x r2n1x r2n3x"],
  [" a, b\nc,a,", "a b c"],
  ["r[9-10]-*", "r9-* r10-*"],
  ["[::1]:8790", "[::1]:8790"],
])("expands %j", (list, names) => {
  expect(expandNodeList(list).join(" ")).toBe(names);
});

it.each([
  "",
  ",",
  "a[",
  "a]",
  "a[]",
  "a[1,]",
  "a[4-1]",
  "a[a-c]",
  "a[1-2-3]",
  "a[[1]]",
  "a[1..3]",
  "a".repeat(254),
])("rejects %j", (list) => {
  expect(() => expandNodeList(list)).toThrow("Invalid node list");
});

it("bounds the expansion across ranges, brackets and terms", () => {
  expect(expandNodeList("a[1-100000]")).toHaveLength(100_000);
  for (const list of ["a[0-100000]", "a[1-999999999999]", "a[1-999]b[1-999]", "a[1-60000],b[1-60000]"])
    expect(() => expandNodeList(list)).toThrow("more than 100,000");
});

it("expands a range to exactly its members, keeping the padding", async () => {
  await fc.assert(
    fc.property(fc.nat(1100), fc.nat(30), fc.nat(5), (first, more, width) => {
      const numbers = Array.from({ length: more + 1 }, (_, step) =>
        String(first + step).padStart(width, "0"),
      );
      expect(expandNodeList(`n[${numbers[0]}-${numbers.at(-1)}]`)).toEqual(
        numbers.map((number) => `n${number}`),
      );
    }),
    { seed: 1 },
  );
});
