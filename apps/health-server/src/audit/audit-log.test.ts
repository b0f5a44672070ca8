import fs, { appendFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { makeUnreadable } from "@ringrift/files/test-kit";
import {
  type AuditCategory,
  type AuditRecord,
  decodeFrame,
  encodeFrame,
  maxFrameBytes,
} from "@ringrift/protocol/internal";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { AuditLog } from "./audit-log.ts";

let root = "";
let now = 0;
const logs = new Map<string, AuditLog>();
const inFlight: (() => void)[] = [];
const knownFiles = new Map<string, { lostAt: Record<string, number> }>();
let sentEntries = 0;
beforeEach(() => {
  knownFiles.clear();
  root = mkdtempSync(join(tmpdir(), "ringrift-audit-"));
});
afterEach(async () => {
  for (const log of logs.values()) await log.flush();
  logs.clear();
  inFlight.length = 0;
  rmSync(root, { recursive: true });
});

function open(nodeId: string, limit: number = 1000): AuditLog {
  const log = new AuditLog({
    nodeId,
    directory: join(root, nodeId),
    log: { info: () => undefined, error: () => undefined },
    wallSeconds: () => ++now,
    limits: { change: limit, node: limit, session: limit, refusal: limit },
    knownFiles: {
      flushed: async () => undefined,
      load: () => knownFiles.get(nodeId) ?? null,
      save: (value) => knownFiles.set(nodeId, value),
    },
    mesh: {
      sendAudit: (message, to) => {
        if (message.kind === "entries") sentEntries += message.entries.length;
        const text = encodeFrame({ type: "audit", message });
        expect(Buffer.byteLength(text)).toBeLessThan(maxFrameBytes);
        expect(decodeFrame(text)).toHaveProperty("type", "audit");
        const peers = [...logs.keys()].filter((peer) => peer !== nodeId && peer === (to ?? peer));
        inFlight.push(
          ...peers.map(
            (peer) => () => logs.get(peer)?.onMeshEvent({ type: "audit", nodeId, role: "server", message }),
          ),
        );
        return peers;
      },
    },
  });
  logs.set(nodeId, log);
  return log;
}

function settle(): void {
  for (const log of logs.values()) log.tick();
  while (inFlight.length > 0) inFlight.shift()?.();
}

function record(category: AuditCategory, summary: string, more: Partial<AuditRecord> = {}): AuditRecord {
  return { category, summary, actor: null, address: "192.0.2.1", route: "", outcome: "succeeded", ...more };
}
const summaries = (log: AuditLog, category: AuditCategory = "change"): string[] =>
  log
    .table(category)
    .all()
    .sort((a, b) => a.at - b.at)
    .map(({ summary }) => summary);

it("counts a flood of refusals instead of storing it", () => {
  const log = open("a");
  for (let index = 0; index < 5000; index += 1)
    log.record(record("refusal", "1", { address: `${index % 100}` }));
  log.endRateWindow();
  const counts = summaries(log, "refusal").map((summary) => Number(/\d+$/.exec(summary)));
  expect([counts.length, counts.reduce((a, b) => a + b)]).toEqual([21 * 11, 5000]);
});

it("lets neither refusals, sign-ins nor an agent displace a change", () => {
  const log = open("a", 10);
  log.record(record("change", "kept"));
  for (let index = 0; index < 50; index += 1) {
    for (const category of ["refusal", "session"] as const) log.record(record(category, ""));
    log.onMeshEvent({
      type: "audit",
      nodeId: "gpu-1",
      role: "agent",
      message: { kind: "record", record: record("change", "x") },
    });
    const entries = [{ ...record("change", "forged"), at: now, host: "a", source: "s", seq: index + 1 }];
    log.onMeshEvent({
      type: "audit",
      nodeId: "gpu-1",
      role: "agent",
      message: { kind: "entries", category: "change", entries, hasMore: false },
    });
    log.endRateWindow();
  }
  expect(summaries(log)).toEqual(["kept"]);
  expect(summaries(log, "node")).toEqual(Array(10).fill("Reported by gpu-1: x"));
});

it("limits the records of each agent, and says so", () => {
  const log = open("a");
  for (const nodeId of [...Array(100).fill("noisy"), "quiet"])
    log.onMeshEvent({
      type: "audit",
      nodeId,
      role: "agent",
      message: { kind: "record", record: record("change", "x") },
    });
  expect(summaries(log, "node").slice(29)).toEqual([
    expect.stringContaining("only in its own log"),
    "Reported by quiet: x",
  ]);
});

it("does not revive a session when its sign-out is deleted", () => {
  const log = open("a", 10);
  const session = { id: "old", issuedAt: ++now };
  expect(log.isSignedOut(session)).toBe(false);
  for (let index = 0; index < 30; index += 1) {
    log.record(record("session", "", index === 0 ? { endedSession: "old" } : {}));
    expect(log.isSignedOut(session)).toBe(true);
  }
  expect(log.isSignedOut({ id: "new", issuedAt: now })).toBe(false);
});

it.each([1, 2, 3])("converges despite lost and reordered messages (seed %i)", (seed) => {
  let state = seed;
  const random = (below: number): number => {
    state = (state * 48_271) % 2_147_483_647;
    return state % below;
  };
  const servers = [open("a"), open("b"), open("c")];
  const written = Array.from({ length: 150 }, (_, index) => `${index}`.padEnd(1000, "語"));
  for (const summary of written) {
    servers[random(3)]?.record(record("change", summary));
    for (const deliver of inFlight.splice(random(inFlight.length + 1), 2)) if (random(3) > 0) deliver();
  }
  settle();
  logs.delete("a");
  const replacement = open("d");
  settle();
  for (const log of [...servers, replacement]) expect(summaries(log)).toEqual(written);
  return servers[0]?.flush();
});

it("bounds the file, and survives a torn last line", async () => {
  const log = open("a", 10);
  for (let index = 1; index <= 40; index += 1) {
    log.record(record("change", `${index}`));
    if (index % 4 === 0) await log.flush();
  }
  const file = join(root, "a/change.v1.jsonl");
  expect(readFileSync(file, "utf8").split("\n").length).toBeLessThan(20);
  appendFileSync(file, '{"category":"cha');
  const restarted = open("a", 100);
  restarted.record(record("change", "41"));
  await restarted.flush();
  expect(summaries(open("a", 100)).slice(-11)).toEqual(
    Array.from({ length: 11 }, (_, index) => `${31 + index}`),
  );
});

it("reports a failing disk, and writes the entries once it recovers", async () => {
  writeFileSync(join(root, "a"), "");
  const log = open("a");
  log.record(record("change", "delayed"));
  await log.flush();
  expect(log.problem()).toContain("Failed to write");
  rmSync(join(root, "a"));
  await log.flush();
  expect([log.problem(), summaries(open("a"))]).toEqual([null, ["delayed"]]);
});

it("rejects earlier sessions while sign-outs are unreadable, and loses no entry", async () => {
  const first = open("a");
  first.record(record("session", "old", { endedSession: "ended" }));
  await first.flush();
  const issuedAt = now;
  const restore = makeUnreadable(join(root, "a/session.v1.jsonl"));
  const log = open("a");
  const signedOut = () => ["ended", "open"].map((id) => log.isSignedOut({ id, issuedAt } as never));
  log.record(record("session", "new"));
  await log.flush();
  expect(signedOut()).toEqual([true, true]);
  expect(log.isSignedOut({ id: "later", issuedAt: now } as never)).toBe(false);
  restore();
  await vi.waitFor(() => expect(signedOut()).toEqual([true, false]));
  await log.flush();
  expect(log.problem()).toBeNull();
  for (const each of [log, open("a")]) expect(summaries(each, "session")).toEqual(["old", "new"]);
});

it("does not compact a file that is writable but unreadable", async () => {
  const first = open("a", 2);
  first.record(record("change", "old"));
  await first.flush();
  vi.spyOn(fs.promises, "readFile").mockRejectedValue(new Error("EIO"));
  vi.spyOn(fs, "readFileSync").mockImplementation(() => {
    throw new Error("EIO");
  });
  const log = open("a", 2);
  for (const summary of "abcd") {
    log.record(record("change", summary));
    await log.flush();
  }
  vi.restoreAllMocks();
  expect(readFileSync(join(root, "a/change.v1.jsonl"), "utf8")).toContain('"old"');
});

const five = ["1", "2", "3", "4", "5"];
const fileOf = (nodeId: string): string => join(root, nodeId, "change.v1.jsonl");

async function replicateFive(): Promise<void> {
  const [a, b] = [open("a"), open("b")];
  for (const summary of five) a.record(record("change", summary));
  settle();
  await Promise.all([a.flush(), b.flush()]);
}

function editLines(nodeId: string, indexes: readonly number[], text: string): void {
  const lines = readFileSync(fileOf(nodeId), "utf8").split("\n");
  writeFileSync(
    fileOf(nodeId),
    lines.map((line, index) => (indexes.includes(index) ? text : line)).join("\n"),
  );
}

function settleForSeconds(): void {
  for (let tick = 0; tick < 5; tick += 1) settle();
}

const damages: readonly [string, () => void][] = [
  ["a damaged first line", () => editLines("a", [0], "\0")],
  ["a damaged last line", () => editLines("a", [4], "\0")],
  ["deleted lines", () => editLines("a", [1, 3], "")],
  ["a deleted directory", () => rmSync(join(root, "a"), { recursive: true })],
];

it.each(damages)("reports %s until a peer has restored the entries", async (_, damage) => {
  await replicateFive();
  damage();
  const log = open("a");
  expect(log.incomplete("change", 0)).toContain("incomplete");
  expect(log.incomplete("session", 0)).toBeNull();
  settleForSeconds();
  expect(log.incomplete("change", 0)).toBeNull();
  await log.flush();
  expect(summaries(open("a"))).toEqual(five);
});

it.each(damages)("repairs %s from memory while it is running", async (_, damage) => {
  await replicateFive();
  damage();
  await logs.get("a")?.flush();
  expect(summaries(open("a"))).toEqual(five);
});

it("keeps reporting an entry that no server has, without requesting it in a loop", async () => {
  await replicateFive();
  editLines("a", [1, 3], "");
  editLines("b", [1], "");
  const [log] = [open("a"), open("b")];
  settleForSeconds();
  sentEntries = 0;
  settleForSeconds();
  expect([summaries(log), sentEntries]).toEqual([["1", "3", "4", "5"], 0]);
  expect(log.incomplete("change", 0)).toContain("restored: 1.");
});

it("neither reports nor restores trimmed entries", () => {
  const [a, b] = [open("a", 10), open("b")];
  for (let index = 1; index <= 40; index += 1) b.record(record("change", `${index}`));
  settleForSeconds();
  sentEntries = 0;
  a.endRateWindow();
  settleForSeconds();
  expect([summaries(a)[0], sentEntries, a.incomplete("change", 0)]).toEqual(["31", 0, null]);
});
