import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import type { ListedEvent } from "@ringrift/protocol";
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { findEvents } from "../core/event-filter.ts";
import { startsPerEmitter } from "../core/known-starts.ts";
import { schema } from "./schema.ts";
import { createSqliteStore, type SqliteStore, type SqliteStoreOptions } from "./sqlite-store.ts";

let folder: string;
let path: string;
let problems: string[];
const open: SqliteStore[] = [];
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "history-"));
  path = join(folder, "data", "history.db");
  problems = [];
});
afterEach(async () => {
  for (const store of open.splice(0)) await store.close();
  rmSync(folder, { recursive: true, force: true });
});

function createStore(options: Partial<SqliteStoreOptions> = {}): SqliteStore {
  const store = createSqliteStore({
    path,
    retryMs: 50,
    onProblem: (problem, during) => problems.push(`${during}: ${problem}`),
    ...options,
  });
  open.push(store);
  return store;
}

const noon = 1_790_000_000;
function event(number: number, more: Partial<ListedEvent> = {}): ListedEvent {
  return {
    seq: (noon + number) * 1000,
    emitter: "server-1",
    start: 1,
    number,
    time: noon + number + 0.25,
    epoch: "1.7",
    name: "NODE_DOWN",
    data: { nodeId: `gpu-${number % 3}`, reason: "no response" },
    ...more,
  };
}
function events(from: number, to: number, more: Partial<ListedEvent> = {}): readonly ListedEvent[] {
  return Array.from({ length: to - from + 1 }, (_, index) => event(from + index, more));
}
function numbers(list: readonly ListedEvent[]): readonly number[] {
  return list.map(({ number }) => number);
}

describe("events", () => {
  it("keep the bound of the start that came last, also where a clock that was set back gave it the lowest number", async () => {
    const clock = vi.spyOn(Date, "now").mockReturnValue(noon * 1000);
    onTestFinished(() => clock.mockRestore());
    const first = createStore();
    await first.open();
    const startAt = (start: number) => ({ emitter: "server-1", start, upTo: 1 });
    first.append(
      [event(1, { start: 1000 })],
      Array.from({ length: startsPerEmitter }, (_, index) => startAt(1000 + index)),
    );
    await first.ofStart("server-1", 1000, 0, 1);
    clock.mockReturnValue((noon + 60) * 1000);
    first.append([event(2, { start: 5 })], [startAt(5)]);
    await first.close();
    const { starts } = await createStore().open();
    expect(starts).toHaveLength(startsPerEmitter);
    expect(starts).toContainEqual(startAt(5));
    expect(starts).not.toContainEqual(startAt(1000));
  });

  it("are the same after a restart, those of unknown names too", async () => {
    const first = createStore();
    expect(await first.open()).toEqual({ lastSeq: 0, starts: [] });
    const stored = [
      event(1),
      event(2, { name: "SOMETHING_OF_TOMORROW", data: { list: [1, { a: null }], text: "ü\u0000\ud83d" } }),
      event(3, { epoch: null, data: {} }),
    ];
    first.append(stored, [{ emitter: "server-1", start: 1, upTo: 3 }]);
    await first.close();
    const second = createStore();
    expect(await second.open()).toEqual({
      lastSeq: event(3).seq,
      starts: [{ emitter: "server-1", start: 1, upTo: 3 }],
    });
    expect(await second.query({ limit: 10 })).toEqual(stored);
  });

  it("can be read as soon as they are given", async () => {
    const store = createStore();
    store.append([event(1)], []);
    expect(await store.query({ limit: 10 })).toEqual([event(1)]);
  });

  it("are stored once, whoever sends them again", async () => {
    const store = createStore();
    store.append([event(1), event(2)], []);
    await store.query({ limit: 1 });
    store.append([event(2, { seq: 1e15 }), event(3)], []);
    await store.close();
    expect(numbers(await createStore().query({ limit: 10 }))).toEqual([1, 2, 3]);
  });

  it("are all kept when a clock that was set back gives a seq a second time", async () => {
    const store = createStore();
    store.append(events(1, 5), []);
    await store.close();
    const later = createStore();
    later.append(events(1, 5, { start: 2 }), []);
    await later.close();
    const all = await createStore().query({ limit: 20 });
    expect(all.map(({ start, number }) => `${start}.${number}`)).toEqual(
      [1, 2].flatMap((start) => [1, 2, 3, 4, 5].map((number) => `${start}.${number}`)),
    );
    expect(new Set(all.map(({ seq }) => seq)).size).toBe(10);
  });

  it("are found by node, name, time and place, over many pages", async () => {
    const store = createStore();
    store.append([...events(1, 900), ...events(901, 1000, { name: "NODE_RECOVERED" })], []);
    await store.close();
    const stored = createStore();
    expect(numbers(await stored.query({ limit: 3 }))).toEqual([998, 999, 1000]);
    expect(numbers(await stored.query({ limit: 3, after: event(10).seq }))).toEqual([11, 12, 13]);
    expect(numbers(await stored.query({ limit: 700 }))).toEqual(numbers(events(301, 1000)));
    expect(numbers(await stored.query({ limit: 700, after: 0 }))).toEqual(numbers(events(1, 700)));
    expect(numbers(await stored.query({ limit: 2, node: "gpu-1" }))).toEqual([997, 1000]);
    expect(numbers(await stored.query({ limit: 2, node: "gpu-1", names: ["NODE_DOWN"] }))).toEqual([
      895, 898,
    ]);
    expect(numbers(await stored.query({ limit: 9, since: noon + 10, until: noon + 12 }))).toEqual([10, 11]);
    expect(await stored.query({ limit: 9, node: "gpu-9" })).toEqual([]);
  });

  it("that came long after their time are found by their time", async () => {
    const store = createStore();
    const day = 86_400;
    store.append([...events(1, 300), ...events(1, 2, { start: 2, seq: (noon + 30 * day) * 1000 })], []);
    store.append(events(301, 310, { seq: (noon + 31 * day) * 1000, time: noon + 31 * day }), []);
    await store.close();
    const stored = createStore();
    const found = await stored.query({ limit: 4, until: noon + 300.5 });
    expect(found.map(({ start, number }) => `${start}.${number}`)).toEqual(["1.299", "1.300", "2.1", "2.2"]);
    const names = ["NODE_DOWN", "NODE_RECOVERED"];
    expect(await stored.query({ limit: 900, until: noon + 300.5, names })).toHaveLength(302);
    expect(numbers(await stored.query({ limit: 2, since: noon + 30 * day }))).toEqual([309, 310]);
  });

  it("of one start are told up to where all of them are known", async () => {
    const store = createStore();
    store.append(events(1, 500), [{ emitter: "server-1", start: 1, upTo: 450 }]);
    expect(numbers(await store.ofStart("server-1", 1, 100, 300))).toEqual(numbers(events(101, 400)));
    expect(numbers(await store.ofStart("server-1", 1, 440, 300))).toEqual(numbers(events(441, 450)));
    expect(await store.ofStart("server-1", 2, 0, 300)).toEqual([]);
  });

  it("leave the last hundred starts of each emitter known", async () => {
    const store = createStore();
    for (let start = 1; start <= 105; start += 1) store.append([], [{ emitter: "a", start, upTo: start }]);
    store.append([], [{ emitter: "b", start: 1, upTo: 9 }]);
    await store.close();
    const { starts } = await createStore().open();
    expect(starts).toHaveLength(101);
    expect(starts[0]).toEqual({ emitter: "a", start: 6, upTo: 6 });
    expect(starts.at(-1)).toEqual({ emitter: "b", start: 1, upTo: 9 });
  });

  it("that cannot be stored do not keep others from it", async () => {
    const store = createStore();
    store.append([event(1, { number: Number.NaN })], []);
    await store.query({ limit: 1 });
    store.append([event(2)], []);
    await store.close();
    expect(problems).toEqual([expect.stringContaining("NOT NULL")]);
    expect(numbers(await createStore().query({ limit: 10 }))).toEqual([2]);
  });
});

describe("a file of version 0.1.0", () => {
  const hour = Math.floor(noon / 3600) * 3600;
  const query = { node: "gpu-1", names: ["gpuPower", "networkRate"] };

  function inFile(sql: string): unknown {
    const database = new DatabaseSync(path);
    try {
      return Object.values(database.prepare(sql).get() ?? {})[0];
    } finally {
      database.close();
    }
  }
  /** Two hours before `hour`, in which the power goes from 0 to 238 W. */
  beforeEach(() => {
    mkdirSync(join(folder, "data"));
    const database = new DatabaseSync(path);
    database.exec(`begin; ${schema}; pragma user_version = 1; insert into word values (1, 'gpu-1')`);
    for (let index = 0; index < 120; index += 1) {
      const minute = hour / 60 - 120 + index;
      database.exec(`insert into clusterMinute (minute, score) values (${minute}, 90);
        insert into nodeMinute (minute, node, gpuPower) values (${minute}, 1, ${index * 2})`);
    }
    database.exec("commit");
    database.close();
  });
  async function lastValues(store: SqliteStore, from: number, count: number): Promise<unknown> {
    const { stepSeconds, series } = await store.series({ ...query, from, to: hour + 60 });
    return [stepSeconds, ...series.map(({ values }) => values.slice(-count))];
  }
  function addMinute(store: SqliteStore): void {
    const nodeValues = { gpuPower: Float32Array.of(700), networkRate: Float32Array.of(2 ** 39) };
    store.addMinute({ time: hour, cluster: { gpuUse: 0.5 }, nodes: ["gpu-1"], nodeValues });
  }
  const rate = 549_755_814_000;

  it("is read as it is while its disk is full", async () => {
    const store = createStore({ spareBytes: Number.MAX_SAFE_INTEGER });
    addMinute(store);
    await vi.waitFor(() => expect(store.problem()).toContain("Free up disk space"));
    expect(await lastValues(store, hour - 60, 2)).toEqual([60, [238, null], [null, null]]);
    const { series } = await store.series({ from: hour - 60, to: hour, names: ["score", "gpuUse"] });
    expect(series.map(({ values }) => values)).toEqual([[90], [null]]);
    const runs = await store.runs({ name: "diskRate", comparison: ">", limit: 0, from: hour - 60, to: hour });
    expect(runs.runs).toEqual([]);
  });

  it("gets the new series and keeps its version", async () => {
    const store = createStore();
    addMinute(store);
    await store.close();
    expect(inFile("pragma user_version")).toBe(1);
    const stored = createStore();
    expect(await lastValues(stored, hour - 86_400, 2)).toEqual([60, [238, 700], [null, rate]]);
    const { series } = await stored.series({ from: hour, to: hour + 60, names: ["gpuUse"] });
    expect(series[0]?.values).toEqual([0.5]);
    expect(problems).toEqual([]);
  });

  it("gets hours of its minutes, which answer where the minutes do not reach", async () => {
    const hours = [3600, [59, 179, 700], [null, null, rate]];
    await vi.waitFor(async () => {
      const store = createStore();
      addMinute(store);
      // A month is the same before and after the averages are made.
      await vi.waitFor(async () => expect(await lastValues(store, hour - 30 * 86_400, 3)).toEqual(hours));
      await new Promise((resolve) => setTimeout(resolve, 100));
      await store.close();
      expect(inFile("select count(*) from averagedHour")).toBe(2);
    }, 30_000);
    inFile(`delete from nodeMinute where minute < ${hour / 60 - 1}`);
    const store = createStore();
    expect(await lastValues(store, hour - 7200, 3)).toEqual(hours);
    expect(await lastValues(store, hour - 30 * 86_400, 3)).toEqual(hours);
    expect(await lastValues(store, hour - 60, 2)).toEqual([60, [238, 700], [null, rate]]);
  });
});

describe("one-minute averages", () => {
  it("are null where nothing is known, and averages over longer times", async () => {
    const store = createStore();
    const from = Math.floor(noon / 60) * 60;
    for (const minute of [0, 1, 3])
      store.addMinute({
        time: from + minute * 60 + 5,
        cluster: { score: 80 + minute, nodes: null },
        nodes: ["gpu-1", "gpu-2"],
        nodeValues: {
          gpuUse: new Float32Array([0.5, Number.NaN]),
          gpuPower: new Float32Array([300 + minute, 0]),
        },
      });
    await store.close();
    const stored = createStore();
    const range = { from, to: from + 240 };
    expect(await stored.series({ ...range, names: ["score", "nodes"] })).toEqual({
      ...range,
      stepSeconds: 60,
      series: [
        { name: "score", node: null, unit: "points", values: [80, 81, null, 83] },
        { name: "nodes", node: null, unit: "nodes", values: [null, null, null, null] },
      ],
    });
    const { series } = await stored.series({ ...range, names: ["gpuPower", "gpuUse"], node: "gpu-1" });
    expect(series.map(({ values }) => values)).toEqual([
      [300, 301, null, 303],
      [0.5, 0.5, null, 0.5],
    ]);
    const other = await stored.series({ ...range, names: ["gpuUse"], node: "gpu-2" });
    expect(other.series[0]?.values).toEqual([null, null, null, null]);
    const month = await stored.series({ from: from - 30 * 86_400, to: from + 1200, names: ["score"] });
    expect(month.stepSeconds).toBe(29 * 60);
    const known = month.series[0]?.values.filter((value) => value !== null) ?? [];
    expect(known.length).toBeGreaterThan(0);
    expect(month.series[0]?.values.length).toBeLessThanOrEqual(1501);
  });

  it("tell when a value of a node was past a limit, also over the hour", async () => {
    const store = createStore();
    const hour = Math.floor(noon / 3600) * 3600;
    // Minute by minute: the first node is hot from 58 to 63, and unknown at 60; the second one always but at 62.
    for (let minute = 55; minute < 65; minute += 1)
      store.addMinute({
        time: hour + minute * 60,
        cluster: {},
        nodes: ["gpu-1", "gpu-2"],
        nodeValues: {
          gpuTemperature: new Float32Array([
            minute === 60 ? Number.NaN : minute >= 58 && minute < 64 ? 90 : 60,
            minute === 62 ? 85 : 86,
          ]),
        },
      });
    await store.close();
    const stored = createStore();
    const query = { name: "gpuTemperature", comparison: ">", limit: 85, to: hour + 7200 } as const;
    const from = hour - 7 * 86_400;
    const run = (node: string, first: number, end: number) => ({
      node,
      from: hour + first * 60,
      to: hour + end * 60,
    });
    expect(await stored.runs({ ...query, from })).toEqual({
      from,
      runs: [run("gpu-1", 58, 60), run("gpu-1", 61, 64), run("gpu-2", 55, 62), run("gpu-2", 63, 65)],
    });
    const late = await stored.runs({ ...query, comparison: "<=", from: hour + 64 * 60 });
    expect(late.runs).toEqual([run("gpu-1", 64, 65)]);
  });

  it("have only the curves of the catalogue", async () => {
    const store = createStore();
    await expect(store.series({ from: 0, to: 60, names: ["score; drop"] })).rejects.toMatchObject({
      code: "HISTORY_UNKNOWN_SERIES",
    });
    await expect(store.series({ from: 0, to: 60, names: ["score"], node: "a" })).rejects.toThrow(
      "for a node",
    );
  });
});

describe("a file that cannot be used", () => {
  async function fill(): Promise<void> {
    const store = createStore();
    store.append(events(1, 2000), [{ emitter: "server-1", start: 1, upTo: 2000 }]);
    await store.close();
  }

  it("of a newer version is kept beside a new one, and said", async () => {
    await fill();
    const database = new DatabaseSync(path);
    database.exec("pragma user_version = 99");
    database.close();
    mkdirSync(`${path}.bad`);
    const store = createStore();
    expect(await store.open()).toEqual({ lastSeq: 0, starts: [] });
    expect(problems).toEqual([
      `load: History database ${path} is unusable: it was written by a newer version. It was moved to ${path}.bad, and a new one will be created.`,
    ]);
    expect(statSync(`${path}.bad`).size).toBeGreaterThan(100_000);
    store.append([event(1)], []);
    await store.close();
    expect(numbers(await createStore().query({ limit: 5 }))).toEqual([1]);
  });

  it("for it is another program's, or no SQLite file at all, is kept too", async () => {
    mkdirSync(join(folder, "data"));
    writeFileSync(path, "not a database".repeat(1000));
    await createStore().open();
    expect(problems).toEqual([expect.stringContaining("file is not a database")]);
    expect(readFileSync(`${path}.bad`, "utf8")).toContain("not a database");
    await open.pop()?.close();
    rmSync(path);
    const database = new DatabaseSync(path);
    database.exec("create table theirs (a)");
    database.close();
    await createStore().open();
    expect(problems[1]).toContain("it is not a history database");
  });

  it("since a page in its middle is damaged is replaced when that page is read", async () => {
    await fill();
    const bytes = readFileSync(path);
    bytes.fill(0xa5, Math.floor(bytes.length / 8192) * 4096, Math.floor(bytes.length / 8192) * 4096 + 32_768);
    writeFileSync(path, bytes);
    const store = createStore();
    await store.open();
    expect(problems).toEqual([]);
    await store.query({ limit: 2000 });
    expect(problems).toEqual([expect.stringContaining("malformed")]);
    expect(existsSync(`${path}.bad`)).toBe(true);
    // Its first events are in no file here, so this start counts as unknown and others send them again.
    store.append(events(2001, 2002), [{ emitter: "server-1", start: 1, upTo: 2002 }]);
    store.append(events(1, 2, { start: 2 }), [{ emitter: "server-1", start: 2, upTo: 2 }]);
    await store.close();
    const next = createStore();
    expect((await next.open()).starts).toEqual([{ emitter: "server-1", start: 2, upTo: 2 }]);
    expect(await next.query({ limit: 10 })).toHaveLength(4);
  });

  it("while another program uses it is used once that one ends", async () => {
    const other = createStore();
    other.append(events(1, 5), []);
    await other.ofStart("server-1", 1, 0, 1);
    const store = createStore();
    await expect(store.open()).rejects.toMatchObject({
      nextStep: "Stop the process that is locking the database.",
    });
    expect(store.problem()).toContain("locked");
    await other.close();
    await expect.poll(() => store.problem()).toBeNull();
    store.append([event(6)], []);
    expect(await store.query({ limit: 10 })).toHaveLength(6);
    expect(existsSync(`${path}.bad`)).toBe(false);
  });

  it("because somebody deleted it is started anew", async () => {
    await fill();
    const store = createStore();
    await store.open();
    store.append([event(2001)], []);
    await store.ofStart("server-1", 1, 0, 1);
    rmSync(path);
    store.append([event(2002)], []);
    await expect.poll(() => existsSync(path)).toBe(true);
    await store.close();
    expect(problems).toEqual([expect.stringContaining("deleted or replaced while it was in use")]);
    // Of what the lost file held, this start still has its own events in memory.
    expect(numbers(await createStore().query({ limit: 10 }))).toEqual([2001, 2002]);
  });

  it("for a time, as on a disk that was away, gets what came meanwhile when it is back", async () => {
    await fill();
    const store = createStore();
    await store.open();
    renameSync(path, `${path}.away`);
    const other = { emitter: "server-1", start: 2, upTo: 1 };
    store.append(
      [...events(2001, 2100), event(1, { start: 2 })],
      [{ ...other, start: 1, upTo: 2100 }, other],
    );
    await expect.poll(async () => (await store.ofStart("server-1", 2, 0, 1).catch(() => [])).length).toBe(1);
    renameSync(`${path}.away`, path);
    store.append(events(2101, 2200), [{ emitter: "server-1", start: 1, upTo: 2200 }]);
    await expect.poll(async () => (await store.query({ limit: 9000 })).length).toBe(2201);
    await store.close();
    expect((await createStore().open()).starts).toEqual([{ emitter: "server-1", start: 1, upTo: 2200 }]);
  });
});

describe("a disk that does not answer", () => {
  const blocked = `import { parentPort } from "node:worker_threads";
    parentPort.on("message", () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0));`;

  it("holds up nothing: recent events are still there, and the rest says why it is not", async () => {
    const store = createStore({ workerSource: blocked, timeLimitMs: 100 });
    await expect(store.open()).rejects.toMatchObject({ code: "HISTORY_TIMEOUT" });
    store.append(events(1, 3), []);
    expect(numbers(await store.query({ limit: 2 }))).toEqual([2, 3]);
    await expect(store.series({ from: 0, to: 60, names: ["score"] })).rejects.toThrow("timed out");
    expect(store.problem()).toContain("3 events are buffered in memory.");
    expect(problems).toEqual([expect.stringContaining("timed out")]);
    await store.close();
  });

  it("leaves the last room of the disk to others, and can be read meanwhile", async () => {
    const first = createStore();
    await first.open();
    first.append(events(1, 3), []);
    await first.close();
    const store = createStore({ spareBytes: Number.MAX_SAFE_INTEGER });
    await store.open();
    store.append(events(4, 4), []);
    await expect.poll(() => store.problem()).toContain("less than the reserved");
    expect(numbers(await store.query({ after: 0, limit: 10 }))).toEqual([1, 2, 3, 4]);
    await store.close();
    const after = createStore();
    await after.open();
    expect(numbers(await after.query({ after: 0, limit: 10 }))).toEqual([1, 2, 3]);
  });
});

it("omits only the job exits that are known to be clean, on disk as in memory", async () => {
  const events = [
    ...[true, null, false].map((failed, index) => event(index + 1, { name: "JOB_ENDED", data: { failed } })),
    event(4, { data: { failed: false } }),
  ];
  const writer = createStore();
  await writer.open();
  writer.append(events, []);
  await writer.close();
  const reader = createStore();
  await reader.open();
  const query = { exceptCleanExits: true, limit: 10 };
  for (const found of [await reader.query(query), findEvents(events, query)])
    expect(found.map(({ number }) => number)).toEqual([1, 2, 4]);
});
