import { RingRiftError } from "@ringrift/protocol";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { ChangeRetries } from "./change-retries.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** Runs a change that fails this many times. @returns its outcome and the number of attempts */
async function run(retries: ChangeRetries, cause: string, failures: number): Promise<[unknown, number]> {
  let attempts = 0;
  const outcome = retries
    .run(async () => {
      attempts += 1;
      if (attempts <= failures) throw new RingRiftError("Rejected.", { code: "NOT_NOW", cause });
      return "applied";
    })
    .catch((error: Error) => error.cause);
  await vi.runAllTimersAsync();
  return [await outcome, attempts];
}

it.each(["NO_LEADER", "PROPOSALS_FULL", "AGREED_MOVED"])("retries after %s", async (code) => {
  expect(await run(new ChangeRetries(), code, 3)).toEqual(["applied", 4]);
});

it.each(["NOT_AGREED", "DECISIONS_UNREADABLE"])("does not retry after %s", async (code) => {
  expect(await run(new ChangeRetries(), code, 1)).toEqual([code, 1]);
});

it("waits 10 s once per outage", async () => {
  const retries = new ChangeRetries();
  const start = Date.now();
  expect(await run(retries, "NO_LEADER", 99)).toEqual(["NO_LEADER", 11]);
  expect(await run(retries, "NO_LEADER", 99)).toEqual(["NO_LEADER", 1]);
  expect(Date.now() - start).toBe(10_000);
  expect(await run(retries, "NO_LEADER", 0)).toEqual(["applied", 1]);
  expect(await run(retries, "NO_LEADER", 2)).toEqual(["applied", 3]);
});
