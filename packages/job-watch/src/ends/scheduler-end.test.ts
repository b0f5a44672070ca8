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
  const [read, { signal }] = [createSchedulerEnd(undefined), new AbortController()];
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
