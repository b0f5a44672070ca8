import { afterEach, expect, it, vi } from "vitest";
import { type Collector, runCollector } from "./collector.ts";

const unkillable: Collector = { file: "a", source: "b", collect: () => new Promise(() => undefined) };
afterEach(() => void vi.useRealTimers());

it.each(["timed_out", "interrupted"])("abandons a collector that never returns as %s", async (status) => {
  vi.useFakeTimers();
  const interrupt = new AbortController();
  const entry = runCollector(unkillable, 60_000, interrupt.signal);
  if (status === "interrupted") interrupt.abort();
  await vi.advanceTimersByTimeAsync(status === "interrupted" ? 3000 : 63_000);
  expect(await entry).toMatchObject({ file: "a", status });
  expect(vi.getTimerCount()).toBe(0);
});
