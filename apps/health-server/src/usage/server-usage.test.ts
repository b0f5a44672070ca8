import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { HistoryError } from "@ringrift/history/internal";
import { UsageStore } from "@ringrift/usage/internal";
import { expect, it, onTestFinished, vi } from "vitest";
import { leadWith } from "../leader/leadership.test.kit.ts";
import { createTestRunner } from "../tasks/task-runner.test.kit.ts";
import { ServerUsage } from "./server-usage.ts";

const diskFull = new HistoryError("The disk is full.", { code: "HISTORY_UNAVAILABLE", nextStep: "" });

/** A leader whose samples fail with this error, while its other writes succeed. */
function failingLeader(error: Error) {
  const directory = mkdtempSync(join(tmpdir(), "ringrift-usage-"));
  const store = new UsageStore({ path: join(directory, "usage.db"), onReplaced: () => {} });
  const put = vi.spyOn(store, "put").mockRejectedValue(error);
  const mesh = { onEvent: vi.fn(), sendUsage: vi.fn() };
  const log = { error: vi.fn() };
  let now = 0;
  const clock = { nowSeconds: () => now, wallSeconds: () => 1_800_000_000 + now };
  const cluster = {
    orchestrator: { getNodes: () => [] },
    recovery: () => ({ drains: [] }),
    events: { query: async () => [] },
  };
  const context = { clock, log, startedAtSeconds: 0 };
  const usage = new ServerUsage({ store, mesh, cluster, context } as never);
  onTestFinished(async () => {
    await usage.stop();
    rmSync(directory, { recursive: true });
  });
  const tasks = createTestRunner(usage);
  const elect = leadWith(tasks, { sampling: usage.startSampling.bind(usage) });
  const tickUntil = (check: () => void): Promise<void> =>
    vi.waitFor(() => {
      now += 1;
      tasks.tick();
      check();
    });
  const failThreeTimes = (): Promise<void> =>
    tickUntil(() => expect(put.mock.calls.length).toBeGreaterThan(4));
  return { usage, store, tasks, put, elect, log, tickUntil, failThreeTimes };
}

it("reports a recording error once, until a sample is stored", async () => {
  const { usage, tasks, put, log, tickUntil, failThreeTimes } = failingLeader(diskFull);
  await failThreeTimes();
  expect(log.error).toHaveBeenCalledOnce();
  expect(usage.problem()).toContain("The disk is full.");
  expect(tasks.stats().find(({ name }) => name === "usage")?.failures).toBeGreaterThan(1);
  put.mockRestore();
  await tickUntil(() => expect(usage.problem()).toBeNull());
});

it("stores its buffered samples after it has stopped leading", async () => {
  const { usage, store, put, elect, tickUntil } = failingLeader(diskFull);
  await tickUntil(() => expect(usage.problem()).not.toBeNull());
  elect(false);
  put.mockRestore();
  await tickUntil(() => expect(usage.problem()).toBeNull());
  expect(await store.headers()).toHaveLength(1);
});

it("logs other errors without blaming the disk", async () => {
  const { usage, log, failThreeTimes } = failingLeader(new TypeError("invalid row"));
  await failThreeTimes();
  expect(log.error).toHaveBeenCalledExactlyOnceWith(expect.stringContaining("invalid row"));
  expect(usage.problem()).toBeNull();
});
