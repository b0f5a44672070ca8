import { expect, it } from "vitest";
import { replicate } from "../index.test.kit.ts";
import { emptyBlock } from "../ledger/block.ts";
import { dayId } from "../ledger/periods.ts";
import { overflowKey } from "../ledger/rows.ts";
import { at, memoryStore, report } from "../ledger.test.kit.ts";
import { usageSpace } from "./usage-space.ts";
import type { UsageStore } from "./usage-store.ts";

const today = 24 * 30;
const now = at(today);

/** Days with 1 GPU-hour each of job 1, job 2 and other jobs. */
async function storeWith(days: readonly number[], observed: number = 100): Promise<UsageStore> {
  const store = memoryStore();
  for (const day of days) {
    const block = { ...emptyBlock(dayId(at(24 * day)), at(24 * day)), observed, revision: 7, nonce: 3 };
    block.rows.cluster().inUse = 3 * 3600;
    block.rows.row("job", overflowKey).inUse = 3600;
    for (const id of ["1", "2"])
      for (const row of block.rows.ofOwner({ kind: "slurm", id, name: "train", user: "ada" }))
        row.inUse += 3600;
    await store.put(block);
  }
  return store;
}
async function folded(store: UsageStore): Promise<UsageStore> {
  while (await usageSpace(store).foldJobs(now, now));
  return store;
}
async function jobHours(store: UsageStore): Promise<number[]> {
  return (await report(store, today, { by: "job" })).rows.map(({ hours }) => hours.inUse);
}

it("folds old jobs into one row, keeps the totals, and says so only for that period", async () => {
  const store = await storeWith([0, 1, 25]);
  const { total, rows } = await report(store, today, { by: "user" });
  expect(await jobHours(await folded(store))).toEqual([7, 1, 1]);
  expect(await report(store, today, { by: "user" })).toMatchObject({ total, rows });
  expect(await usageSpace(store).foldedUntil()).toBe(at(48));
  const codes = async (from: number) => (await report(store, today, { from })).notes.map(({ code }) => code);
  expect(await codes(at(24))).toContain("detail_dropped");
  expect(await codes(at(48))).not.toContain("detail_dropped");
});

it("neither downloads dropped detail again nor erases it on a peer", async () => {
  const [small, large] = [await folded(await storeWith([0])), await storeWith([0])];
  await replicate([small, large], now, ({ kind }) => {
    expect(kind).toBe("blocks");
    return true;
  });
  expect([await jobHours(small), await jobHours(large)]).toEqual([[3], [1, 1, 1]]);
});

it("restores as many of the newest days as there is room for", async () => {
  const small = await folded(await storeWith([0, 1]));
  await replicate([small, await storeWith([0, 1])], now, undefined, 10_000_000);
  expect(await usageSpace(small).foldedUntil()).toBe(at(24));
});

it("downloads better totals without room", async () => {
  const small = await folded(await storeWith([0]));
  await replicate([small, await storeWith([0], 200)], now);
  expect(await small.headers()).toMatchObject([{ observed: 200 }]);
});

it("tells a new server that a day lacks its detail", async () => {
  const added = memoryStore();
  await replicate([await folded(await storeWith([0])), added], now);
  expect(await usageSpace(added).foldedUntil()).toBe(at(24));
});
