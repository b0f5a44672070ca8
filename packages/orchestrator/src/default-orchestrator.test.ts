import { type EventOccurrence, HealthCheckResult } from "@ringrift/protocol";
import { checkEventData } from "@ringrift/protocol/internal";
import { getSystemHealthScore } from "@ringrift/scorer";
import { beforeEach, expect, it, vi } from "vitest";
import type { CheckResults } from "./check-results.ts";
import { DefaultOrchestrator, getHealthOrchestrator } from "./default-orchestrator.ts";

const healthy = { status: "healthy" } as const;
const unhealthy = { status: "unhealthy", message: "disk is full" } as const;
const unknown = { status: "degraded", details: HealthCheckResult.unknown("idle").details } as const;
let orchestrator: DefaultOrchestrator;
const score = (): number | null => getSystemHealthScore(orchestrator.getSystemInputs());
const wait = (seconds: number): void => void vi.advanceTimersByTime(seconds * 1000);

beforeEach(() => {
  vi.useFakeTimers({ now: 1_800_000_000_000 });
  orchestrator = new DefaultOrchestrator();
});

it("shares one instance and starts no timer", () => {
  expect(getHealthOrchestrator()).toBe(getHealthOrchestrator());
  orchestrator.reportNode("a", { sync: healthy });
  expect(vi.getTimerCount()).toBe(0);
});

it("has no score or availability without nodes", () => {
  expect(score()).toBeNull();
  expect(orchestrator.getClusterHealthSummary()).toMatchObject({ total: 0, availabilityPercent: Number.NaN });
});

it.each<[CheckResults, string, number | null]>([
  [{}, "unknown", null],
  [{ x: unknown }, "unknown", null],
  [{ x: { ...healthy, timestamp: 1 } }, "unknown", null],
  [{ x: healthy }, "healthy", 100],
  [{ x: healthy, y: unknown }, "degraded", 100],
  [{ x: healthy, y: { status: "degraded" } }, "degraded", 100],
  [{ x: unhealthy, y: unknown }, "unhealthy", 39],
])("rates %j as %s", (results, state, expected) => {
  orchestrator.reportNode("a", results);
  expect([orchestrator.getNodeHealth("a")?.state, score()]).toEqual([state, expected]);
});

it("expires reports, and counts a silent node as unavailable until it is retired", () => {
  for (const id of ["a", "b"]) orchestrator.reportNode(id, { sync: healthy });
  wait(60);
  expect(score()).toBe(100);
  wait(1);
  expect(score()).toBeNull();
  expect(orchestrator.getClusterHealthSummary().availabilityPercent).toBeNaN();
  orchestrator.reportNode("a", { sync: healthy });
  expect([score(), orchestrator.getClusterHealthSummary().availabilityPercent]).toEqual([59, 50]);
  orchestrator.retire("b", "returned to the provider");
  expect(score()).toBe(100);
  wait(61);
  expect(orchestrator.getNodeHealth("a")?.state).toBe("unknown");
});

it("emits one event per transition, and the duration of an outage", () => {
  const events: EventOccurrence[] = [];
  orchestrator.subscribe((event) => events.push(event));
  for (const sync of [healthy, unhealthy, unhealthy, healthy, healthy]) {
    orchestrator.reportNode("a", { sync });
    wait(10);
  }
  expect(events).toMatchObject([
    { name: "NODE_UP" },
    { name: "HEALTH_CHECK_PASSED" },
    { name: "HEALTH_CHECK_FAILED", data: { nodeId: "a", reason: "sync: disk is full" } },
    { name: "HEALTH_CHECK_PASSED" },
    { name: "NODE_RECOVERED", data: { durationSeconds: 20 } },
  ]);
  for (const event of events) checkEventData(event);
});

it("counts an error for 5 minutes, a failed recovery after 30 minutes, and neither after a day", () => {
  for (const [seconds, sync, recentErrors, succeeded, finished] of [
    [0, unhealthy, 1, 0, 0],
    [301, unhealthy, 0, 0, 0],
    [1499, unhealthy, 0, 0, 1],
    [1, healthy, 0, 1, 1],
    [86_400, healthy, 0, 0, 0],
  ] as const) {
    wait(seconds);
    orchestrator.reportNode("a", { sync });
    expect(orchestrator.getSystemInputs()).toMatchObject({
      recentErrors,
      recoveries: { succeeded, finished },
    });
  }
});

it.each([
  ["", {}, "Invalid node ID"],
  ["a", undefined, "Invalid results of a"],
  ["a", new HealthCheckResult(healthy), "Invalid results of a"],
  ["a", { sync: { status: "ok" } }, "Invalid results.sync.status of a"],
  ["a", { ...Array(201).fill(healthy) }, "at most 200 checks"],
])("rejects invalid report %# without adding the node", (id, results, message) => {
  expect(() => orchestrator.reportNode(id, results as unknown as CheckResults)).toThrow(message);
  expect(orchestrator.getNodes()).toEqual([]);
});
