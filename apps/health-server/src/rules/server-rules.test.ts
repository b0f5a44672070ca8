import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { EventLog, MemoryStore } from "@ringrift/history";
import { HealthCheckOrchestrator } from "@ringrift/node-state/internal";
import { afterAll, describe, expect, it } from "vitest";
import { ServerRules } from "./server-rules.ts";

const now = 1_800_000_000;
/** The host's clock is an hour ahead of the one that never jumps. */
const clock = { nowSeconds: () => now, wallSeconds: () => now + 3600 };
const folder = mkdtempSync(join(tmpdir(), "server-rules-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

async function started(text: string) {
  const events = new EventLog({ emitter: "s1", start: 1, store: new MemoryStore(), ...clock });
  await events.open();
  const fail = (secondsAgo: number): void =>
    events.record(
      { name: "DAEMON_FAILED", data: { nodeId: "gpu-1", daemon: "trainer", reason: "exit code 1" } },
      now + 3600 - secondsAgo,
      null,
    );
  fail(2000);
  fail(1000);
  fail(500);
  const orchestrator = new HealthCheckOrchestrator({ emit: () => undefined });
  const file = join(folder, "rules.yaml");
  writeFileSync(file, text);
  const warnings: string[] = [];
  const rules = new ServerRules({ file, orchestrator, events, clock, warn: (line) => warnings.push(line) });
  const node = { id: "gpu-1", labels: {}, provider: null, version: "1" };
  const counts = (later = 0) => orchestrator.rules.of(node, now + later).map(({ summary }) => summary);
  return { rules, file, fail, counts, orchestrator, warnings, events };
}

const times = (count: number): string => `rules: { f: DAEMON_FAILED ${count} times within 30m }`;

describe("the rules of a server", () => {
  it("count events of the past and those that come, each once, also after the file was read again", async () => {
    const { rules, fail, file, counts, orchestrator } = await started(times(3));
    expect(orchestrator.rules.isKnown("custom:f")).toBe(false);
    await expect.poll(() => orchestrator.rules.isKnown("custom:f")).toBe(true);
    expect(counts()).toEqual([]);
    fail(0);
    expect(counts()).toEqual(["DAEMON_FAILED 3 times within 30m"]);
    expect(counts(900)).toEqual([]);
    writeFileSync(file, times(4));
    rules.load();
    await expect.poll(() => orchestrator.rules.isKnown("custom:f")).toBe(true);
    expect(counts()).toEqual([]);
    fail(0);
    expect(counts()).toEqual(["DAEMON_FAILED 4 times within 30m"]);
  });

  it("count restored events once, and keep their alerts open until the history is complete", async () => {
    const { rules, counts, orchestrator, events } = await started(times(2));
    await expect.poll(() => orchestrator.rules.isKnown("custom:f")).toBe(true);
    const complete = events.coverage;
    events.coverage = { ...complete, incomplete: () => "copying" };
    events.backfillBefore = clock.wallSeconds;
    rules.load();
    await expect.poll(() => counts()).toHaveLength(1);
    const restore = (emitter: string): void =>
      events.restore(
        events.newest.slice(-1).map((event) => ({ ...event, emitter })),
        { emitter, start: 1, upTo: 3 },
      );
    restore("s1");
    expect(counts(900)).toEqual([]);
    restore("s2");
    expect(counts(900)).toHaveLength(1);
    rules.checkHistory();
    expect(orchestrator.rules.isKnown("custom:f")).toBe(false);
    events.coverage = complete;
    rules.checkHistory();
    expect(orchestrator.rules.isKnown("custom:f")).toBe(true);
  });

  it("stay as they were when their file has become bad", async () => {
    const { rules, file, fail, counts, orchestrator } = await started(times(3));
    await expect.poll(() => orchestrator.rules.isKnown("custom:f")).toBe(true);
    writeFileSync(file, "rules: { f: NOTHING }");
    expect(() => rules.load()).toThrow(`${file}:1:10: rules.f`);
    fail(0);
    expect(counts()).toEqual(["DAEMON_FAILED 3 times within 30m"]);
  });
});

it.each([
  "rules: { odd: { when: DAEMON_FAILED 2 times within 1h, label: 'rack=r1,rack=r2' } }",
  "rules: { odd: { when: DAEMON_FAILED 2 times within 1h, nodes: 'gpu-[a-d]*' } }",
  "receivers: { webhook: { target: 'http://127.0.0.1/', besideAlertmanager: maybe } }",
])("a file that 0.1.0 accepted loads with a warning: %s", async (text) => {
  const { rules, file, warnings, counts } = await started(`faults: { swap_low: info }\n${text}`);
  expect(warnings).toEqual([expect.stringContaining(`${file}:2:`)]);
  expect(rules.current.faults.has("swap_low")).toBe(true);
  expect(counts()).toEqual([]);
});
