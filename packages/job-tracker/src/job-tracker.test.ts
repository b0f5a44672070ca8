import { EventLog, MemoryStore } from "@ringrift/history";
import { HealthCheckOrchestrator } from "@ringrift/node-state/internal";
import { expect, it, vi } from "vitest";
import { jobProjection } from "./history/job-records.ts";
import { JobTracker } from "./job-tracker.ts";

it("reports a failed update until the next one succeeds, without failing its callers", async () => {
  let now = 1_800_000_000;
  const clock = { nowSeconds: () => now, wallSeconds: () => now };
  const eventLog = new EventLog({ emitter: "s", start: 1, store: new MemoryStore(), ...clock });
  await eventLog.open();
  const tracker = new JobTracker({
    ...{ ...clock, eventLog, projection: jobProjection("1"), index: undefined },
    ...{ isServer: true, orchestrator: new HealthCheckOrchestrator(), speedWindowSeconds: 60 },
    ...{
      nodes: { all: () => [], reports: () => [], get: () => null, ofJobs: () => [] },
      requeueMode: () => "off",
      requeueIntents: () => [],
      emit: () => {},
    },
  });
  vi.spyOn(eventLog, "query").mockRejectedValueOnce(new Error("unreadable"));

  await tracker.update();
  await tracker.update();
  await expect(tracker.lastUpdate).rejects.toThrow("unreadable");

  now += 3;
  await tracker.update();
  await expect(tracker.lastUpdate).resolves.toBeUndefined();
});
