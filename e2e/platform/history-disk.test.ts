import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { createSqliteStore, type SqliteStore } from "@ringrift/history";
import { afterEach, beforeEach, expect, it } from "vitest";

let disk: string;
let problems: string[];
const open: SqliteStore[] = [];
beforeEach(() => {
  disk = mkdtempSync(join(tmpdir(), "ringrift-history-disk-"));
  problems = [];
  execFileSync("mount", ["-t", "tmpfs", "-o", "size=3m", "tmpfs", disk]);
});
afterEach(async () => {
  for (const store of open.splice(0)) await store.close();
  execFileSync("umount", [disk]);
  rmSync(disk, { recursive: true });
});

function createStore(): SqliteStore {
  const path = join(disk, "history.db");
  const store = createSqliteStore({ path, retryMs: 100, onProblem: (problem) => problems.push(problem) });
  open.push(store);
  return store;
}

function append(store: SqliteStore, from: number, to: number): void {
  const events = Array.from({ length: to - from + 1 }, (_, index) => {
    const number = from + index;
    const seq = 1_790_000_000_000 + number;
    const data = { nodeId: "gpu-1", reason: "no answer from its agent" };
    const identity = { emitter: "server-1", start: 1, number };
    return { seq, ...identity, time: seq / 1000, epoch: null, name: "NODE_DOWN", data };
  });
  store.append(events, [{ emitter: "server-1", start: 1, upTo: to }]);
}
async function countStored(store: SqliteStore): Promise<number> {
  return (await store.ofStart("server-1", 1, 0, 10_000)).length;
}

it("on a full disk events wait and can be read, and are stored once there is room", async () => {
  const store = createStore();
  append(store, 1, 100);
  expect(await countStored(store)).toBe(100);
  expect(() => writeFileSync(join(disk, "other"), Buffer.alloc(4_000_000))).toThrow("ENOSPC");
  append(store, 101, 3000);
  await expect.poll(() => store.problem()).toContain("disk is full");
  expect(await store.query({ limit: 10_000 })).toHaveLength(3000);
  expect(await countStored(store)).toBeLessThan(3000);
  rmSync(join(disk, "other"));
  await expect.poll(() => store.problem()).toBeNull();
  expect(await countStored(store)).toBe(3000);
  expect(problems).toEqual([expect.stringContaining("Free up disk space.")]);
});

it("from a read-only disk, a file that has no hours and no rates yet gives its minutes", async () => {
  const earlier = createStore();
  await earlier.open();
  await earlier.close();
  const database = new DatabaseSync(join(disk, "history.db"));
  database.exec(`insert into word values (1, 'gpu-1'); insert into clusterMinute (minute) values (0);
    insert into nodeMinute (minute, node, gpuPower) values (0, 1, 700)`);
  database.close();
  execFileSync("mount", ["-o", "remount,ro", disk]);
  const store = createStore();
  store.addMinute({
    time: 60,
    cluster: {},
    nodes: ["gpu-1"],
    nodeValues: { diskRate: Float32Array.of(5e6) },
  });
  await expect.poll(() => store.problem()).not.toBeNull();
  const values = async (): Promise<unknown> => {
    const { series } = await store.series({
      from: 0,
      to: 120,
      node: "gpu-1",
      names: ["gpuPower", "diskRate"],
    });
    return series.flatMap((each) => each.values);
  };
  expect(await values()).toEqual([700, null, null, null]);
  execFileSync("mount", ["-o", "remount,rw", disk]);
  await expect.poll(values).toEqual([700, null, null, 5e6]);
});

it("from a disk that has become read-only, a program that starts reads what is there", async () => {
  const earlier = createStore();
  append(earlier, 1, 100);
  await earlier.close();
  execFileSync("mount", ["-o", "remount,ro", disk]);
  const store = createStore();
  expect((await store.open()).starts).toEqual([{ emitter: "server-1", start: 1, upTo: 100 }]);
  append(store, 101, 110);
  await expect.poll(() => store.problem()).toContain("10 events are buffered in memory");
  expect(await store.query({ limit: 1000 })).toHaveLength(110);
  execFileSync("mount", ["-o", "remount,rw", disk]);
  await expect.poll(() => store.problem()).toBeNull();
  expect(await countStored(store)).toBe(110);
});
