import { shareJobQueries } from "@ringrift/scheduler/internal/job-ends";
import { expect, it, onTestFinished, vi } from "vitest";
import { seenRank } from "../ranks/known-rank.ts";
import { now, readingOf } from "../ranks/rank.test.kit.ts";
import { createSchedulerEnd } from "./scheduler-end.ts";

it("keeps a slow query running, and uses its result once", async () => {
  const slow = Promise.withResolvers<string[]>();
  const server = vi.fn(async () => ["RUNNING"]).mockReturnValueOnce(slow.promise);
  shareJobQueries(server);
  vi.useFakeTimers();
  onTestFinished(() => {
    vi.useRealTimers();
    shareJobQueries(undefined);
  });
  const [read, { signal }] = [createSchedulerEnd(undefined, () => now), new AbortController()];
  const group = [seenRank(undefined, readingOf(0), undefined, now)];
  const first = read(group, signal);
  await vi.runAllTimersAsync();
  slow.resolve(["PENDING"]);
  expect([await first, await read(group, signal), await read(group, signal)]).toEqual([
    "ending",
    "requeued",
    "running",
  ]);
});

it.each([
  [700, "running"],
  [100, "requeued"],
])("for ranks that started 600 s ago, a job that started %i s ago is %s", async (age, end) => {
  shareJobQueries(async () => ["RUNNING", String(Math.round(Date.now() / 1000) - age)]);
  onTestFinished(() => shareJobQueries(undefined));
  const rank = { ...seenRank(undefined, readingOf(0), undefined, now), startedAt: 400 };
  expect(await createSchedulerEnd(undefined, () => 1000)([rank], new AbortController().signal)).toBe(end);
});
