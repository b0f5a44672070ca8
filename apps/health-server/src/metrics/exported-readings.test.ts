import { HealthCheckOrchestrator } from "@ringrift/node-state/internal";
import type { LinkState } from "@ringrift/protocol";
import type { NodeEndpoint } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import { exportedReadings } from "./exported-readings.ts";

const orchestrator = new HealthCheckOrchestrator({ emit: () => undefined });

function join(id: string, endpoint: NodeEndpoint | null, link: LinkState = "alive"): void {
  const reading = { name: "load", labels: {}, source: "test", observedAt: 0, value: 1 };
  const check = {
    check: "cpu",
    reason: "",
    details: {},
    readings: [reading],
    observedAt: 0,
    durationSeconds: 0,
  };
  const header = { full: true, seq: 1, sentAt: 0, version: "1", startedAt: 0 };
  const report = {
    ...header,
    endpoint,
    state: "healthy" as const,
    checks: [{ ...check, state: "healthy" as const }],
  };
  orchestrator.applyReport(id, report, 0);
  const sighting = { id, role: "agent" as const, link, lastSeenSeconds: 0, reason: "", version: "1" };
  orchestrator.applyMember(sighting, 0);
}

function shown(): readonly string[] {
  return [...exportedReadings(orchestrator.getNodes())].map(
    ({ node, readings }) => `${node}: ${readings.length}`,
  );
}

it("exports node readings unless they are stale or Prometheus scrapes the agent directly", () => {
  join("without-address", null);
  join("on-loopback", { host: "127.0.0.1", port: 8791 });
  join("on-the-network", { host: "10.0.0.7", port: 8791 });
  join("down", null, "down");
  join("retired", null);
  expect(shown()).toEqual(["without-address: 1", "on-loopback: 1", "retired: 1"]);
  orchestrator.retire("retired", "sent back");
  expect(shown()).toEqual(["without-address: 1", "on-loopback: 1"]);
  orchestrator.tick(3600);
  expect(shown()).toEqual([]);
});
