import { copyFileSync, mkdtempSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import type { HistoryMessage, ListedEvent } from "@ringrift/protocol";
import { historyMessageSchema } from "@ringrift/protocol/test-kit";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { EventExchange } from "../event-exchange.ts";
import { EventLog } from "../event-log.ts";
import { createSqliteStore, type SqliteStore } from "../store/sqlite-store.ts";
import { HistoryRepair } from "./history-repair.ts";

vi.setConfig({ testTimeout: 60_000 });

interface Member {
  readonly id: string;
  readonly store: SqliteStore;
  readonly log: EventLog;
  readonly exchange: EventExchange;
  readonly repair: HistoryRepair | undefined;
}

const members = new Map<string, Member>();
const wallSeconds = (): number => Date.now() / 1000;
const pathOf = (id: string): string => join(root, `${id}.db`);
let root = "";
let serverCount = 3;
let sentEvents = 0;
let drops: (message: HistoryMessage) => boolean;

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "ringrift-repair-"));
  [serverCount, sentEvents, drops] = [3, 0, () => false];
});
afterEach(async () => {
  await Promise.all([...members.keys()].map(stop));
  rmSync(root, { recursive: true });
});

function deliver(from: string, to: Member, sent: HistoryMessage): void {
  if (!members.has(from) || drops(sent)) return;
  const message = historyMessageSchema.parse(JSON.parse(JSON.stringify(sent)));
  const role = from === "agent" ? "agent" : "server";
  if (message.type === "events") sentEvents += message.events.length;
  const rest = to.repair ? to.repair.receive(from, role, message) : message;
  if (rest !== null) void to.exchange.receive(from, role, rest);
}

/** `agent` runs only the event exchange. */
async function start(id: string, isExpected: boolean = false): Promise<Member> {
  const store = createSqliteStore({
    path: pathOf(id),
    onProblem: () => undefined,
    retryMs: 50,
    ...(id !== "agent" && { replica: { isExpected } }),
  });
  const log = new EventLog({ emitter: id, start: Date.now(), store, wallSeconds });
  const send = (message: HistoryMessage, to: string | null): void => {
    for (const peer of members.values())
      if (peer.id !== id && (to === null ? peer.id !== "agent" : peer.id === to))
        setImmediate(deliver, id, peer, message);
  };
  const link = { log, send, wallSeconds };
  const repair =
    store.replica &&
    new HistoryRepair({
      ...link,
      replica: store.replica,
      serverCount: () => serverCount,
      connectedAgents: () => (members.has("agent") ? ["agent"] : []),
      timeoutMs: 1500,
      msPerFrame: 0,
    });
  const member = { id, store, log, repair, exchange: new EventExchange({ ...link, pauseMs: 0 }) };
  await log.open();
  const peers = [...members.values()];
  members.set(id, member);
  for (const [from, to] of peers.flatMap((peer) => [[member, peer] as const, [peer, member] as const])) {
    if (to.id === "agent") continue;
    void from.exchange.greet(to.id);
    from.repair?.onServerConnected(to.id);
  }
  return member;
}

async function stop(id: string): Promise<void> {
  const member = members.get(id);
  members.delete(id);
  await member?.log.close();
}

/** Stores events from yesterday, one second apart. */
async function seed(
  id: string,
  starts: number,
  eventsPerStart: number,
  emitter: string = "gpu-1",
): Promise<void> {
  const store = createSqliteStore({ path: pathOf(id), onProblem: () => undefined });
  let time = Math.floor(wallSeconds()) - 86_400;
  for (let start = 1; start <= starts; start += 1) {
    const events = Array.from({ length: eventsPerStart }, (_, index): ListedEvent => {
      time += 1;
      return {
        emitter,
        start,
        number: index + 1,
        seq: time * 1000,
        time,
        epoch: null,
        name: "PAST",
        data: {},
      };
    });
    store.append(events, [{ emitter, start, upTo: eventsPerStart }]);
  }
  await store.ofStart(emitter, 1, 0, 1);
  await store.close();
}

function record({ log }: Member, count: number): void {
  for (let index = 0; index < count; index += 1)
    log.record({ name: "NODE_DOWN", data: { nodeId: "gpu-1", reason: "silent" } }, wallSeconds(), null);
}

function execute(id: string, sql: string): DatabaseSync {
  const database = new DatabaseSync(pathOf(id));
  database.exec(sql);
  return database;
}
const lock = (id: string): DatabaseSync => execute(id, "pragma locking_mode = exclusive; begin exclusive");
const stored = ({ store }: Member): Promise<readonly ListedEvent[]> => store.query({ limit: 20_000 });

async function until(check: () => unknown): Promise<void> {
  await vi.waitFor(async () => {
    for (const { exchange, repair } of members.values()) {
      exchange.tick();
      await repair?.tick();
    }
    await check();
  }, 50_000);
}

/** The events must be there at the moment that the server claims to be complete. */
async function expectRepaired(member: Member, count: number): Promise<void> {
  await until(() => expect(member.log.coverage.incomplete()).toBeUndefined());
  expect((await stored(member)).length).toBe(count);
}

it("does not report a new cluster as incomplete, even if one server has yet to start", async () => {
  for (const member of [await start("a"), await start("b")]) await expectRepaired(member, 0);
});

it("fills a new disk in time order, including old starts, without announcing the events as new", async () => {
  await seed("a", 520, 2);
  const b = await start("b");
  record(b, 1);
  const onEvents = vi.fn();
  b.log.subscribe(onEvents);
  await start("a");
  await expectRepaired(b, 1041);
  const times = (await stored(b)).map(({ time }) => time);
  expect(times).toEqual(times.toSorted((x, y) => x - y));
  expect(onEvents).not.toHaveBeenCalled();
  expect(b.log.coverage.recordedSince()).toBe(0);
});

it.each(["deleted", "replaced"])("restores its own events after its open database was %s", async (damage) => {
  for (const id of ["a", "b"]) await seed(id, 3, 250, "b");
  await seed("backup", 1, 100, "b");
  await start("a");
  const b = await start("b");
  record(b, 5);
  await expectRepaired(b, 755);
  if (damage === "deleted") rmSync(pathOf("b"));
  else renameSync(pathOf("backup"), pathOf("b"));
  await stored(b);
  await expectRepaired(b, 755);
  expect(b.log.newest).toHaveLength(5);
});

it("catches up after it was started with an older copy", async () => {
  await seed("a", 120, 3);
  await seed("b", 2, 3);
  await start("a");
  await expectRepaired(await start("b"), 360);
});

it("stays incomplete without its peers, and resumes a repair after a restart", async () => {
  await seed("a", 1, 1000);
  writeFileSync(pathOf("b"), "not a database".repeat(100));
  drops = (message) => message.type === "events" && message.after >= 400;
  await start("a");
  const first = await start("b");
  await until(async () => expect((await stored(first)).length).toBe(400));
  await Promise.all(["a", "b"].map(stop));
  // Starting over would never finish.
  drops = (message) => message.type === "events" && message.after < 400;
  const b = await start("b");
  await b.repair?.tick();
  expect(b.store.replica?.state).toMatchObject({ isLoss: true, isPending: true });
  expect(b.log.coverage.incomplete(wallSeconds())).toContain("incomplete");
  await start("a");
  await expectRepaired(b, 1000);
});

it("does not mistake a dropped page for the end of the history", async () => {
  await seed("a", 2, 300);
  let pages = 0;
  drops = ({ type }) => type === "events" && ++pages < 8;
  await start("a");
  await expectRepaired(await start("b", true), 600);
});

it.each(["a", "b"])("copies the history when the database of %s opens late", async (late) => {
  await seed("a", 1, 300);
  const locked = lock(late);
  const [, b] = [await start("a"), await start("b")];
  expect(b.log.coverage.incomplete()).toContain("incomplete");
  locked.close();
  await expectRepaired(b, 300);
});

it("fetches the events that overflowed the buffer while the database was unavailable", async () => {
  for (const id of ["a", "b"]) await seed(id, 1, 1);
  const locked = lock("b");
  const [a, b] = [await start("a"), await start("b")];
  for (let batch = 1; batch <= 3; batch += 1) {
    record(a, 4000);
    await a.store.replica?.flush();
  }
  await until(() => expect(b.store.replica?.state?.isLoss).toBe(true));
  locked.close();
  await expectRepaired(b, 12_001);
});

it("combines partial copies, and completes them when the intact server returns", async () => {
  await seed("c", 1, 300);
  copyFileSync(pathOf("c"), pathOf("partial"));
  execute("partial", "delete from event where number <= 100").close();
  const a = await start("a", true);
  renameSync(pathOf("partial"), pathOf("a"));
  await stored(a);
  const b = await start("b", true);
  await until(() => expect(b.log.coverage.incomplete()).toContain("incomplete before"));
  expect((await stored(b)).length).toBe(200);
  await start("c");
  for (const member of [a, b]) await expectRepaired(member, 300);
});

it("does not fetch trimmed events again", async () => {
  await seed("a", 120, 3);
  copyFileSync(pathOf("a"), pathOf("b"));
  execute(
    "b",
    "delete from event where seq in (select seq from event order by seq limit 200); delete from start where upTo is null",
  ).close();
  await start("a");
  await expectRepaired(await start("b"), 160);
  expect(sentEvents).toBe(0);
});

it("remembers since when a single server has records, and recovers what its agents have", async () => {
  serverCount = 1;
  await seed("a", 2, 5, "agent");
  await seed("agent", 1, 5, "agent");
  const [a] = [await start("a"), await start("agent")];
  const lostAt = wallSeconds();
  rmSync(pathOf("a"));
  await until(async () => expect((await stored(a)).length).toBe(5));
  await stop("a");
  const { coverage } = (await start("a")).log;
  expect(coverage.recordedSince()).toBeGreaterThanOrEqual(lostAt);
  expect(coverage.incomplete(lostAt - 1)).toContain("incomplete before");
  expect(coverage.incomplete(wallSeconds())).toBeUndefined();
});

it("adds backfilled events to job records that were indexed before", async () => {
  await seed("a", 1, 600);
  const b = await start("b");
  const index = b.store.jobIndex({
    version: "1",
    eventNames: ["PAST", "NODE_DOWN"],
    spansOf: () => [["job", 0, 1]],
    compose: (events) => [
      {
        key: "job",
        startedAt: 0,
        endedAt: 1,
        failed: false,
        names: [],
        nodes: [],
        events: events.map(({ seq }) => seq),
        body: events.length,
      },
    ],
  });
  record(b, 1);
  await index.update();
  await start("a");
  await expectRepaired(b, 601);
  await index.update();
  const records: number[] = [];
  for await (const page of index.scan({ since: 0 }, "asc")) records.push(...page);
  expect(records).toEqual([601]);
});

it("waits for an absent server if its only peer never had the lost events", async () => {
  await seed("a", 1, 100);
  for (const id of ["b", "c"]) await seed(id, 1, 300);
  const b = await start("b");
  rmSync(pathOf("b"));
  await stored(b);
  await start("a");
  await until(async () => expect(await stored(b)).toHaveLength(100));
  await until(() => expect(b.log.coverage.incomplete() ?? "").not.toContain("being copied"));
  for (let tick = 0; tick < 20; tick += 1) await until(() => stored(b));
  expect(b.log.coverage.incomplete()).toContain("incomplete");
  await start("c");
  await expectRepaired(b, 300);
});
