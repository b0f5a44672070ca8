import * as fc from "fast-check";
import { expect, it } from "vitest";
import { at, memoryStore, node, record, report } from "../ledger.test.kit.ts";
import { compact } from "../store/retention.ts";
import { roundBoundary } from "./periods.ts";

it("adds up adjacent periods, wherever they meet", async () => {
  const store = memoryStore();
  const now = 300.4;
  await record(store, [0, 150, now], [node("a")], 151);
  await compact(store, at(now));
  const hours = async (from: number, to: number): Promise<number> =>
    (await report(store, now, { from: at(from), to: at(to) })).total?.gpuHours ?? 0;
  const random = (await fc.sample(fc.nat(1201), { seed: 106, numRuns: 8 })).map((quarters) => quarters / 4);
  for (const split of [23, 32, 95.5, 96, 96.5, 300, 300.2, now - 0.001, ...random])
    expect((await hours(0, split)) + (await hours(split, now)), `at ${split}`).toBeCloseTo(8 * now);
  const codes = async (from: number, to: number): Promise<string[]> =>
    (await report(store, now, { from: at(from), to: at(to) })).notes.map(({ code }) => code);
  expect([await codes(23, 287), await codes(24, 288), await codes(200.1, 200.9)]).toEqual([
    ["rounded_period"],
    [],
    ["no_data"],
  ]);
});

it.each([-9, -5.5, -1, 0, 8, 11])(
  "keeps the date of an old midnight that is %d hours after UTC's",
  (offset) => {
    expect(roundBoundary(at(48 + offset), at(1000))).toBe(at(48));
  },
);

it("includes the current hour up to a client's present, but not up to a midnight that has just passed", () => {
  expect(roundBoundary(at(18.6) - 2, at(18.6))).toBe(at(19));
  expect(roundBoundary(at(18.5), at(18.5) + 2)).toBe(at(18));
});
