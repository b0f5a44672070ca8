import { expect, it } from "vitest";
import { createLookup } from "./cached-lookup.ts";

it("queries once per key until the value expires", async () => {
  let [now, reads] = [0, 0];
  const lookup = createLookup({ read: async () => ++reads, maxAgeSeconds: () => 30, nowSeconds: () => now });
  expect(await Promise.all(["a", "a", "b"].map(lookup))).toEqual([1, 1, 2]);
  expect(await lookup("a")).toBe(1);
  now = 30;
  expect(await lookup("a")).toBe(3);
});

it("neither waits for a hung service nor piles up queries", async () => {
  const { promise, resolve } = Promise.withResolvers<string>();
  let reads = 0;
  const read = (): Promise<string> => {
    reads += 1;
    return promise;
  };
  const lookup = createLookup({ read, maxAgeSeconds: () => 30, nowSeconds: () => 0, waitMs: 1 });
  const values = await Promise.all(Array.from({ length: 100 }, (_, key) => lookup(String(key))));
  expect([new Set(values), reads]).toEqual([new Set([undefined]), 1]);
  resolve("late");
  await new Promise(setImmediate);
  expect([await lookup("0"), reads]).toEqual(["late", 64]);
});
