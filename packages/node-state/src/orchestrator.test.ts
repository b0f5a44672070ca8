import { isAvailable } from "@ringrift/cluster-monitor/internal";
import type { GpuStatus, SignalState } from "@ringrift/protocol";
import { describe, expect, it } from "vitest";
import { member, setUp, start } from "./orchestrator.test.kit.ts";

describe("the orchestrator", () => {
  it("knows nothing of a node that only the mesh has seen", () => {
    const { orchestrator, members } = setUp();
    members(0, member("alive"));
    expect(orchestrator.getNodeHealth("gpu-1")).toMatchObject({
      state: "unknown",
      status: "unknown",
      score: null,
      gpus: null,
      faults: [],
      reasons: ["no report yet"],
    });
    expect(orchestrator.getNodeHealth("gpu-2")).toBeNull();
    expect(orchestrator.getNodes().filter(isAvailable)).toEqual([]);
  });

  it("emits failed and passed health checks on transitions only", () => {
    const { report, members, names } = setUp();
    members(0, member("alive"));
    for (const state of ["healthy", "healthy", "degraded", "unhealthy", "evicted", "evicted"] as const)
      report(1, state);
    for (const state of ["degraded", "healthy", "healthy"] as const) report(2, state);
    expect(names()).toEqual([
      "NODE_UP",
      "HEALTH_CHECK_PASSED",
      "HEALTH_CHECK_FAILED",
      "HEALTH_CHECK_FAILED",
      "HEALTH_CHECK_PASSED",
      "HEALTH_CHECK_PASSED",
    ]);
  });

  it("reads a report that has grown old as unknown, not as its last value, and says so after 90 s", () => {
    const { orchestrator, report, members } = setUp();
    members(0, member("alive"));
    report(0, "unhealthy");
    orchestrator.tick(start + 60);
    expect(orchestrator.getNodeHealth("gpu-1")?.state).toBe("unhealthy");
    orchestrator.tick(start + 60.1);
    expect(orchestrator.getNodeHealth("gpu-1")).toMatchObject({ state: "unknown", score: null, faults: [] });
    orchestrator.tick(start + 90);
    expect(orchestrator.getNodeHealth("gpu-1")?.faults).toEqual([]);
    orchestrator.tick(start + 91);
    expect(orchestrator.getNodeHealth("gpu-1")?.faults).toMatchObject([
      { kind: "node_sends_no_reports", severity: "warning", ageSeconds: 91 },
    ]);
  });

  it("knows no node for healthy that has just started, until every check has ended its first run", () => {
    const { orchestrator, report, members, names } = setUp();
    members(0, member("alive"));
    report(1, "healthy", { full: true, pendingChecks: ["gpu-memory", "xid"] });
    const reason = "The agent has just started. Initial checks in progress: gpu-memory, xid.";
    expect(orchestrator.getNodeHealth("gpu-1")).toMatchObject({ state: "unknown", reasons: [reason] });
    report(2, "degraded");
    expect(orchestrator.getNodeHealth("gpu-1")).toMatchObject({
      state: "degraded",
      reasons: [reason, "/data is full"],
    });
    report(3, "healthy", { pendingChecks: [] });
    expect(orchestrator.getNodeHealth("gpu-1")).toMatchObject({ state: "healthy", reasons: [] });
    expect(names()).toEqual(["NODE_UP", "HEALTH_CHECK_PASSED"]);
  });

  it("calls a node at best degraded while it is suspect, and offline once the mesh has it down", () => {
    const { orchestrator, report, members, names } = setUp();
    members(0, member("alive"));
    report(0, "healthy");
    members(1, member("suspect"));
    expect(orchestrator.getNodeHealth("gpu-1")).toMatchObject({ state: "degraded", faults: [] });
    members(2, member("down"));
    expect(orchestrator.getNodeHealth("gpu-1")).toMatchObject({
      state: "offline",
      status: "unhealthy",
      score: null,
    });
    members(3, member("alive"));
    expect(names()).toEqual([
      "NODE_UP",
      "HEALTH_CHECK_PASSED",
      "NODE_SUSPECT",
      "NODE_DOWN",
      "NODE_UP",
      "HEALTH_CHECK_PASSED",
    ]);
  });

  it("says of a node that is down only that, since when, and what to do", () => {
    const { orchestrator, report, members } = setUp();
    members(0, member("alive"));
    report(0, "unhealthy");
    members(100, member("down", "gpu-1", { lastSeenSeconds: 40 }));
    const faults = orchestrator.getNodeHealth("gpu-1")?.faults;
    expect(faults).toMatchObject([{ kind: "node_down", severity: "critical", ageSeconds: 40 }]);
    expect(faults?.[0]?.action).toContain("ringrift forget gpu-1");
  });

  it("lets the last word of a stopped agent count for 5 minutes where its host answers, and calls only the agent stopped", () => {
    const { orchestrator, report, members } = setUp();
    const health = () => orchestrator.getNodeHealth("gpu-1");
    const kinds = () => health()?.faults.map(({ kind }) => kind);
    members(0, member("alive"));
    report(0, "unhealthy", { gpus: [] });
    const stopped = (lastSeenSeconds: number) =>
      member("down", "gpu-1", { hostAnswers: true, lastSeenSeconds });
    members(2, stopped(2));
    expect(health()).toMatchObject({ state: "unhealthy", gpus: [] });
    expect(kinds()).toEqual(["disk_full", "agent_stopped"]);
    members(3, member("alive"));
    report(3, "healthy");
    members(303, stopped(300));
    expect([health()?.state, kinds()]).toEqual(["degraded", ["agent_stopped"]]);
    members(304, stopped(301));
    expect(health()).toMatchObject({ state: "unknown", gpus: null, faults: [{ severity: "warning" }] });
  });

  it("counts agents that were stopped cleanly as they were, for 5 minutes", () => {
    const { orchestrator, report, members } = setUp();
    const ids = ["gpu-1", "gpu-2", "gpu-3"];
    members(0, ...ids.map((id) => member("alive", id)));
    report(0, "healthy", {}, "gpu-1");
    report(0, "unhealthy", {}, "gpu-2");
    const left = (second: number, lastSeenSeconds: number) =>
      members(second, ...ids.map((id) => member("left", id, { lastSeenSeconds })));
    left(10, 10);
    expect(orchestrator.justLeft()).toEqual({ online: 1, total: 2 });
    orchestrator.retire("gpu-2", "");
    expect(orchestrator.justLeft()).toEqual({ online: 1, total: 1 });
    left(311, 301);
    expect(orchestrator.justLeft()).toEqual({ online: 0, total: 0 });
  });

  it("needs nobody for a node that was stopped, until it has not come back for 15 minutes", () => {
    const { orchestrator, report, members } = setUp();
    members(0, member("alive"), member("alive", "gpu-2"));
    report(599, "healthy");
    report(600, "healthy", {}, "gpu-2");
    const faultsAfter = (second: number, id: string) => {
      members(second, member("left", id, { lastSeenSeconds: null }));
      return orchestrator.getNodeHealth(id)?.faults.map(({ kind, severity }) => [kind, severity]);
    };
    expect(faultsAfter(600 + 899, "gpu-2")).toEqual([["node_shut_down", "info"]]);
    expect(faultsAfter(600 + 900, "gpu-2")).toEqual([["node_not_back", "warning"]]);
  });

  it("takes a node that it knows from an earlier run for unknown at first, and for offline once all had time to connect", () => {
    const { orchestrator } = setUp();
    orchestrator.restoreNodes([
      { id: "gpu-1", knownSince: start - 9000, lastSeenAt: start - 300, left: false },
    ]);
    orchestrator.applyMembers([], start, false);
    expect(orchestrator.getNodeHealth("gpu-1")).toMatchObject({
      state: "unknown",
      link: "suspect",
      faults: [],
    });
    orchestrator.applyMembers([], start + 60, true);
    expect(orchestrator.getNodeHealth("gpu-1")).toMatchObject({
      state: "offline",
      faults: [{ kind: "node_down", ageSeconds: 360 }],
    });
    expect(orchestrator.knownNodes()).toHaveLength(1);
  });

  it("calls no node offline or silent that a server which has just started has not heard yet", () => {
    const { orchestrator, events, members, report } = setUp();
    orchestrator.restoreNodes([
      { id: "gpu-1", knownSince: start - 9000, lastSeenAt: start - 30, left: false },
    ]);
    orchestrator.setRetired(new Map(), start);
    members(0, member("alive"));
    expect(orchestrator.getNodeHealth("gpu-1")?.faults).toEqual([]);
    report(5, "healthy");
    expect(events).toEqual([]);
    members(600, member("alive"));
    expect(orchestrator.getNodeHealth("gpu-1")?.faults).toMatchObject([{ kind: "node_sends_no_reports" }]);
  });

  it("misses a full report after a minute, whatever else the node sends, until it comes", () => {
    const { orchestrator, members, report } = setUp();
    const faults = (): unknown => orchestrator.getNodeHealth("gpu-1")?.faults;
    members(0, member("alive"));
    report(5, "healthy", { full: false });
    report(65, "healthy", { full: false });
    expect(faults()).toEqual([]);
    report(66, "healthy", { full: false });
    expect(faults()).toMatchObject([
      { kind: "full_report_missing", action: expect.stringContaining("restart the agent") },
    ]);
    report(71, "healthy", { full: true });
    report(72, "healthy", { full: false });
    expect(faults()).toEqual([]);
  });

  it("does not take a slow first check for a missing report", () => {
    const { orchestrator, members, report } = setUp();
    members(0, member("alive"));
    for (const seconds of [200, 262]) report(seconds, "unknown", { full: true, pendingChecks: ["gpu"] });
    expect(orchestrator.getNodeHealth("gpu-1")?.faults).toEqual([]);
  });

  it("gives a node that answers again the time to report", () => {
    const { orchestrator, members, report } = setUp();
    members(0, member("alive"));
    report(5, "healthy");
    members(10, member("down"));
    members(600, member("alive"));
    expect(orchestrator.getNodeHealth("gpu-1")?.faults).toEqual([]);
  });

  it("scores a node by its checks: 50 points for an unhealthy one, 15 for one that is degraded or unknown", () => {
    const { orchestrator, report, members } = setUp();
    members(0, member("alive"));
    const scoreWith = (...states: readonly SignalState[]) => {
      const checks = states.map((state, index) => ({
        check: `check-${index}`,
        state,
        reason: "",
        details: {},
        readings: [],
        observedAt: start,
        durationSeconds: 0,
      }));
      report(1, "degraded", { full: true, checks });
      return orchestrator.getNodeHealth("gpu-1")?.score;
    };
    expect(scoreWith()).toBeNull();
    expect(scoreWith("healthy", "not_applicable")).toBe(100);
    expect(scoreWith("unhealthy", "degraded", "unknown")).toBe(20);
    expect(scoreWith("unhealthy", "unhealthy", "degraded")).toBe(0);
    members(2, member("suspect"));
    expect(scoreWith("healthy")).toBe(85);
  });

  it("names the first checks that an agent still runs, five at most", () => {
    const { orchestrator, report, members } = setUp();
    members(0, member("alive"));
    const reasonWith = (count: number) => {
      report(1, "healthy", { pendingChecks: Array.from({ length: count }, (_, index) => `c${index}`) });
      return orchestrator.getNodeHealth("gpu-1")?.reasons[0];
    };
    expect(reasonWith(1)).toMatch(/checks in progress: c0\.$/);
    expect(reasonWith(5)).toMatch(/: c0, c1, c2, c3, c4\.$/);
    expect(reasonWith(6)).toMatch(/: c0, c1, c2, c3, c4 and 1 more checks\.$/);
  });

  it("blames an agent for missing reports only while it answers", () => {
    const { orchestrator, report, members } = setUp();
    members(0, member("alive"));
    report(0, "healthy");
    members(95, member("suspect"));
    expect(orchestrator.getNodeHealth("gpu-1")).toMatchObject({ state: "unknown", faults: [] });
  });

  it("retires nodes one at a time where no servers agree on them", () => {
    const { orchestrator, names } = setUp();
    orchestrator.retire("gpu-1", "sent back");
    orchestrator.retire("gpu-2", "");
    orchestrator.unretire("gpu-1");
    expect(orchestrator.getNodes().map(({ id, state }) => [id, state])).toEqual([["gpu-2", "retired"]]);
    expect(names()).toEqual(["NODE_RETIRED", "NODE_RETIRED", "NODE_UNRETIRED"]);
  });

  it("keeps a busy node healthy, and counts a node with unknown resources separately", () => {
    const { orchestrator, report, members } = setUp();
    members(0, member("alive"), member("alive", "gpu-2"));
    const resources = { cpuCores: 8, cpuUtilizationRatio: 1, memoryUsedRatio: 0.5, gpuUtilizationRatio: 1 };
    report(0, "healthy", { resources });
    report(0, "healthy", { resources: null }, "gpu-2");
    expect(orchestrator.getNodeHealth("gpu-1")?.state).toBe("healthy");
    const cpuCores = { total: 8, available: 8, unknownNodes: 1 };
    expect(orchestrator.getClusterHealthSummary().cpuCores).toEqual(cpuCores);
  });

  it("counts the GPUs that a node has, or should have when that is more, and those that can be used", () => {
    const { orchestrator, report, members } = setUp();
    members(0, member("alive"), member("alive", "gpu-2"));
    const gpu = (state: GpuStatus["state"]) => ({ state }) as GpuStatus;
    report(0, "degraded", { gpus: [gpu("healthy"), gpu("unhealthy")] });
    report(0, "unhealthy", { gpus: [gpu("healthy")], expectedGpus: 8 }, "gpu-2");
    expect(orchestrator.getClusterHealthSummary().gpus).toEqual({ total: 10, available: 1, unknownNodes: 0 });
  });

  it("calls the nodes of a provider that the operator marked down provider_down, and knows them again after", () => {
    const { orchestrator, report, members, names } = setUp();
    members(0, member("alive"), member("alive", "gpu-2"));
    report(0, "healthy", { provider: "vast" });
    report(0, "healthy", { provider: "lambda" }, "gpu-2");
    orchestrator.markProviderDown("vast", "billing");
    expect(orchestrator.getNodeHealth("gpu-1")).toMatchObject({
      state: "provider_down",
      status: "unhealthy",
      reasons: ["provider vast is down: billing"],
      faults: [{ severity: "critical", evidence: "billing" }],
    });
    expect(
      orchestrator
        .getNodes()
        .filter(isAvailable)
        .map((node) => node.id),
    ).toEqual(["gpu-2"]);
    orchestrator.markProviderUp("vast");
    expect(orchestrator.getNodeHealth("gpu-1")?.state).toBe("healthy");
    expect(names().filter((name) => name === "HEALTH_CHECK_PASSED")).toHaveLength(3);
  });

  it("emits again that a node is up whose place in the table another took meanwhile", () => {
    const { orchestrator, members, names } = setUp({ maxNodes: 1 });
    for (const id of ["spot-1", "spot-2", "spot-1"]) members(0, member("alive", id));
    expect(names()).toEqual(["NODE_UP", "NODE_UP", "NODE_UP"]);
    expect(orchestrator.getNodes().map((node) => node.id)).toEqual(["spot-1"]);
  });

  it("counts what it left out", () => {
    const { orchestrator, report } = setUp();
    report(1, "healthy", { seq: 5 });
    report(2, "healthy", { seq: 5 });
    expect(orchestrator.dropped().staleReports).toBe(1);
  });

  it("counts nodes by provider, whatever a provider is called", () => {
    const { orchestrator, report, members } = setUp();
    members(0, member("alive"));
    report(0, "healthy", { provider: "constructor" });
    expect(orchestrator.getClusterHealthSummary().byProvider).toEqual({ constructor: 1 });
  });
});
