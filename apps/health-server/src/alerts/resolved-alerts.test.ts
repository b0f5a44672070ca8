import { EventLog, MemoryStore } from "@ringrift/history";
import type { EventOccurrence } from "@ringrift/protocol";
import { expect, it } from "vitest";
import { readResolvedAlerts } from "./resolved-alerts.ts";

const start = 1_800_000_000;

it("filters resolved alerts before the limit, keeps the newest, and reports truncation", async () => {
  const log = new EventLog({
    emitter: "coord-1",
    start: 1,
    store: new MemoryStore(20_000),
    wallSeconds: () => start,
    inMemory: 10,
  });
  await log.open();
  const resolved = (index: number): EventOccurrence => ({
    name: "ALERT_RESOLVED",
    data: {
      alertId: `a${index}`,
      nodeId: "gpu-1",
      kind: index === 0 ? "disk_full" : "gpu_lost",
      subject: "gpu:1",
      severity: "critical",
      summary: "GPU 1 is lost",
      action: "",
      durationSeconds: 90,
      returns: 0,
    },
  });
  for (let index = 0; index < 10_500; index += 1) log.record(resolved(index), start + index, null);
  const recent = await readResolvedAlerts(log, start + 9100);
  expect(recent).toMatchObject({ rows: { length: 1400 }, truncated: false });
  expect(recent.rows[0]).toMatchObject({
    id: "a10499",
    node: "gpu-1",
    state: "resolved",
    since: start + 10_409,
    resolvedAt: start + 10_499,
  });
  const all = await readResolvedAlerts(log, start);
  expect([all.rows[0]?.id, all.rows.length, all.truncated]).toEqual(["a10499", 10_000, true]);
  expect(await readResolvedAlerts(log, start, { kind: "disk_full" })).toMatchObject({
    rows: [{ id: "a0" }],
    truncated: false,
  });
});
