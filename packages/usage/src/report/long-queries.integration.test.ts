import { text } from "node:stream/consumers";
import { afterEach, expect, it, vi } from "vitest";
import { type Block, emptyBlock } from "../ledger/block.ts";
import { at, openStore, queryAt, report, slurmJob } from "../ledger.test.kit.ts";
import { compact } from "../store/retention.ts";
import { slicesOf } from "../store/scan.ts";
import { usageSpace } from "../store/usage-space.ts";
import type { UsageStore } from "../store/usage-store.ts";
import { usageCsv } from "./usage-csv.ts";

afterEach(() => void vi.restoreAllMocks());
const now = 48;
const hours = Array.from({ length: 12 }, (_, index) => 22 + index);
const idsIn = (hour: number, count: number): number[] =>
  Array.from({ length: count }, (_, index) => (hour * count) / 2 + index);

function blockOf(hour: number, count: number, idleHours: (id: number) => number = () => 1): Block {
  const block = emptyBlock(at(hour), at(hour));
  for (const id of idsIn(hour, count))
    for (const row of [block.rows.cluster(), ...block.rows.ofOwner(slurmJob(id))])
      row.idle += 3600 * idleHours(id);
  return block;
}

/** Two hours of a completed day and ten of the next. Most jobs span two hours. */
async function ledger(count: number, idleHours?: (id: number) => number): Promise<UsageStore> {
  const store = openStore();
  for (const hour of hours) await store.put(blockOf(hour, count, idleHours));
  await compact(store, at(now - 1));
  return store;
}

/** Every statement seems to use up its turn. */
function slowDown(stepMs: number): void {
  let time = performance.now();
  vi.spyOn(performance, "now").mockImplementation(() => {
    time += stepMs;
    return time;
  });
}

it.each([
  ["similar", (id: number) => 1 + ((id * 7919) % 997)],
  ["skewed", (id: number) => (id % 1000 === 0 ? id : 1)],
])("ranks and exports jobs with %s losses across slices", async (_, idleHours) => {
  const store = await ledger(4000, idleHours);
  const totals = new Map<number, number>();
  for (const id of hours.flatMap((hour) => idsIn(hour, 4000)))
    totals.set(id, (totals.get(id) ?? 0) + idleHours(id));
  const expected = [...totals].sort((a, b) => b[1] - a[1]);
  expect(
    await store.query((reader) => slicesOf(reader, { section: "job", from: 0, to: at(now) })),
  ).toHaveLength(3);
  const { rows, omittedRows, losses } = await report(store, now, { by: "job" });
  expect(rows.map(({ job, gpuHours }) => [Number(job?.id), gpuHours])).toEqual(expected.slice(0, 100));
  expect(omittedRows).toBe(totals.size - 100);
  expect(losses.map(({ gpuHours }) => gpuHours)).toEqual(expected.slice(0, 10).map(([, total]) => total));
  const csv = await text((await usageCsv(store, queryAt(now, { by: "job", limit: totals.size }))).chunks);
  const cells = csv
    .trim()
    .split("\r\n")
    .slice(1)
    .map((line) => line.split(","));
  expect(cells.map((row) => [Number(row[0]), Number(row[11])])).toEqual(expected);
});

it("writes during a query, which still counts the day that the write discards", async () => {
  const store = await ledger(4);
  const before = await report(store, now, { by: "job" });
  slowDown(120);
  const query = report(store, now, { by: "job" });
  await store.headers();
  const write = store.put({ ...blockOf(22, 4), revision: 1 }).then(() => "written");
  expect(await Promise.race([write, query])).toBe("written");
  expect(await query).toEqual(before);
});

it("stops a canceled query, and rejects a slow one with advice", async () => {
  const store = await ledger(4);
  const client = new AbortController();
  const canceled = report(store, now, { signal: client.signal });
  client.abort();
  await expect(canceled).rejects.toThrow("canceled");
  slowDown(5000);
  await expect(report(store, now)).rejects.toMatchObject({
    code: "USAGE_QUERY_TOO_LARGE",
    nextStep: expect.stringContaining("shorter period"),
  });
  await store.put(blockOf(40, 4));
});

it("holds no lock for a paused export, and fails it if its rows disappear", async () => {
  const store = await ledger(4);
  const { chunks } = await usageCsv(store, queryAt(now, { by: "job" }));
  await chunks.next();
  await store.put({ ...blockOf(33, 0), revision: 1 });
  await expect(chunks.next()).rejects.toMatchObject({ code: "USAGE_UNAVAILABLE" });
});

it("does not blame the disk for an invalid statement", async () => {
  const query = openStore().query(async (reader) => (await reader()).run([{ sql: "select nothing" }]));
  await expect(query).rejects.toMatchObject({
    code: "HISTORY_REFUSED",
    message: expect.stringContaining("Failed to query"),
  });
});

it("fails an export if the disk budget combines some of a job's days meanwhile", async () => {
  const store = openStore();
  for (const hour of [0, 24]) await store.put({ ...blockOf(0, 4), id: at(hour) + 1, revision: 1 });
  const { chunks } = await usageCsv(store, queryAt(1000, { by: "job" }));
  expect(await usageSpace(store).foldJobs(at(24), at(1000))).toBe(true);
  await expect(text(chunks)).rejects.toThrow("compacted");
});
