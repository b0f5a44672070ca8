import { expect, it } from "vitest";
import { replicate } from "../index.test.kit.ts";
import { emptyBlock } from "../ledger/block.ts";
import { dayId, hourOf, isDay } from "../ledger/periods.ts";
import { at, memoryStore, totals } from "../ledger.test.kit.ts";
import { readCounters } from "./counters.ts";
import { compact } from "./retention.ts";
import { type UsageStore, writeSteps } from "./usage-store.ts";

/** One GPU-hour in each block. */
async function storeWith(ids: readonly number[]): Promise<UsageStore> {
  const store = memoryStore();
  const blocks = ids.map((id) => ({
    ...emptyBlock(id, hourOf(id)),
    observed: 3600,
    until: hourOf(id) + 3600,
  }));
  for (const { rows } of blocks) rows.cluster().free = 3600;
  await store.exclusive(({ run }) => run(blocks.flatMap(writeSteps)));
  return store;
}
const days = (count: number): number[] => Array.from({ length: count }, (_, day) => at(24 * day));

it.each([
  [11, 2],
  [12, 3],
  [300, 3],
])(
  "on day %i, keeps the hours of days %i to 12, and gives a new server the same totals",
  async (today, first) => {
    const [a, b] = [await storeWith(days(13).flatMap((day) => [day, day + 3600])), memoryStore()];
    await compact(a, at(24 * today));
    expect((await a.headers()).find(({ id }) => !isDay(id))?.id).toBe(at(24 * first));
    await replicate([a, b], at(24 * today));
    expect(await b.get(dayId(at(0)))).toMatchObject({ observed: 7200, since: at(0), until: at(2) });
    for (const store of [a, b]) {
      expect((await readCounters(store)).get("free")).toBe(26 * 3600);
      expect(await totals(store, 24 * today, { from: at(24), to: at(24 * 6) })).toEqual({ free: 10 });
    }
  },
);

it("counts each hour of a partly covered day once", async () => {
  const store = await storeWith([0, 1, 2, 24, 47, 48, 71].map(at));
  await compact(store, at(72));
  expect(await totals(store, 72, { from: at(1), to: at(71) })).toEqual({ free: 5 });
});

it.each([
  [402, 401],
  [9000, 400],
])("on day %i, keeps %i of 403 days, and all of them in the counters", async (today, kept) => {
  const store = await storeWith(days(403).map(dayId));
  await compact(store, at(24 * today));
  expect(await store.headers()).toHaveLength(kept);
  expect(await totals(store, 24 * 403)).toEqual({ free: 400 });
  expect((await readCounters(store)).get("free")).toBe(403 * 3600);
});
