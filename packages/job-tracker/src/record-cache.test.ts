import { EventLog, MemoryStore } from "@ringrift/history";
import { jobOutcome } from "@ringrift/protocol/test-kit";
import { expect, it } from "vitest";
import { jobProjection } from "./history/job-records.ts";
import { RecordCache } from "./record-cache.ts";

const start = 1_800_000_000;

async function setUp() {
  let now = start;
  const store = new MemoryStore();
  const open = async (number: number): Promise<EventLog> => {
    const log = new EventLog({ emitter: "s", start: number, store, wallSeconds: () => now });
    await log.open();
    return log;
  };
  const eventLog = await open(1);
  const cacheOf = (log: EventLog): RecordCache =>
    new RecordCache({ eventLog: log, projection: jobProjection("1"), index: undefined }, () => now);
  return {
    cache: cacheOf(eventLog),
    restart: async () => cacheOf(await open(2)),
    fail(id: string, node: string, kind: "slurm" | "user" = "slurm"): void {
      const job = { kind, id, name: "", user: "ada" };
      eventLog.record(
        { name: "JOB_OUTCOME", data: jobOutcome(node, now, { job, failed: true, meeting: node }) },
        now,
        null,
      );
    },
    /** The number of cached records after this time. */
    async after(seconds: number, cache: RecordCache, since?: number): Promise<number> {
      now += seconds;
      if (since !== undefined) cache.requestFailures(since);
      await cache.update(now);
      return [...cache.jobs.values()].flatMap(({ records }) => records).length;
    },
  };
}

it("reads a job after its event, and drops it once it is unused", async () => {
  const { cache, fail, after } = await setUp();
  fail("1", "gpu-1");
  expect([await after(3, cache), await after(20, cache), await after(20, cache)]).toEqual([1, 1, 0]);
});

it("finds every failure of a user whose runs share one job ID", async () => {
  const { cache, fail, after } = await setUp();
  for (let node = 0; node < 30; node += 1) fail("ada", `gpu-${node}`, "user");
  expect([await after(3, cache), await after(3, cache, start), await after(10, cache, start)]).toEqual([
    8, 30, 30,
  ]);
});

it("finds the older failures for a new leader, and again every 10 minutes", async () => {
  const { cache, fail, after, restart } = await setUp();
  fail("1", "gpu-1");
  await after(3600, cache);
  const restarted = await restart();
  const counts = [await after(0, restarted), await after(3, restarted, start)];
  for (let scan = 0; scan < 30; scan += 1) counts.push(await after(20, restarted, start));
  expect(counts.join("")).toMatch(/^0110+1$/);
});
