import { HealthCheckOrchestrator, type StoppedNodes, stepStoppedNodes } from "@ringrift/node-state/internal";
import { member, start } from "@ringrift/node-state/test-kit";
import type { Alert, EventOccurrence, NodeReport, OpenFault } from "@ringrift/protocol";
import { stopsWork } from "@ringrift/protocol/internal";
import { describe, expect, it } from "vitest";
import { fault } from "./alerts.test.kit.ts";
import { stepAlerts } from "./step-alerts.ts";

const racks: Readonly<Record<string, string>> = { a: "r1", b: "r1", c: "r1", d: "r2", e: "r2", f: "r2" };
const ids = Object.keys(racks);
const lost = fault("gpu_lost", { subject: "gpu:1", alertAfterSeconds: 10 });

/** Six agents and a server with the real node states, one second after another. */
class Cluster {
  readonly told: string[] = [];
  readonly faults = new Map<string, readonly OpenFault[]>();
  readonly down = new Set<string>();
  readonly #startedAt = new Map(ids.map((id) => [id, 1]));
  readonly #lastSeen = new Map<string, number>();
  #orchestrator = new HealthCheckOrchestrator({ emit: () => undefined });
  #alerts: readonly Alert[] = [];
  #stopped: StoppedNodes = new Map();
  #now = start;
  #settledAt = start + 60;

  run(seconds: number): void {
    for (let second = 0; second < seconds; second += 1) {
      this.#now += 1;
      for (const id of ids) if (!this.down.has(id)) this.#beat(id);
      const members = [...this.#lastSeen].map(([id, seenAt]) => {
        const lastSeenSeconds = this.#now - seenAt;
        return member(lastSeenSeconds > 8 ? "down" : lastSeenSeconds > 3 ? "suspect" : "alive", id, {
          lastSeenSeconds,
        });
      });
      const isSettled = this.#now >= this.#settledAt;
      this.#orchestrator.applyMembers(members, this.#now, isSettled);
      const nodes = this.#orchestrator.getNodes();
      const facts = { nodes, clusterFaults: [], isSettled, wallMs: this.#now * 1000 };
      const step = stepAlerts(this.#alerts, facts, 1);
      const stopped = stepStoppedNodes(this.#stopped, nodes, isSettled, 1);
      this.#alerts = step.alerts;
      this.#stopped = stopped.stopped;
      this.told.push(...[...step.events, ...stopped.events].map(describeEvent));
    }
  }

  /** All servers were off for a while; one starts with what it saved. */
  restartServers(offSeconds: number): void {
    const known = this.#orchestrator.knownNodes();
    this.#now += offSeconds;
    this.#settledAt = this.#now + 60;
    this.#lastSeen.clear();
    this.#orchestrator = new HealthCheckOrchestrator({ emit: () => undefined });
    this.#orchestrator.restoreNodes(JSON.parse(JSON.stringify(known)) as typeof known);
  }

  restartAgent(id: string): void {
    this.#startedAt.set(id, this.#now);
  }

  #beat(id: string): void {
    this.#lastSeen.set(id, this.#now);
    const startedAt = this.#startedAt.get(id) ?? 0;
    // The first checks after a start take 10 s.
    const isStarting = startedAt > 1 && this.#now - startedAt <= 10;
    const faults = isStarting ? [] : (this.faults.get(id) ?? []);
    const report: NodeReport = {
      full: true,
      seq: this.#now,
      sentAt: this.#now,
      version: "1",
      startedAt,
      checks: [],
      state: faults.some(stopsWork) ? "unhealthy" : faults.length > 0 ? "degraded" : "healthy",
      faults,
      pendingChecks: isStarting ? ["gpu"] : [],
      labels: { rack: racks[id] ?? "" },
    };
    this.#orchestrator.applyReport(id, report, this.#now);
  }
}

function describeEvent({ name, data }: EventOccurrence): string {
  const of = "nodeId" in data && data.nodeId !== undefined ? ` of ${data.nodeId}` : "";
  return `${name}${"kind" in data ? ` ${data.kind}` : ""}${of}`;
}

describe("an outage, from mesh and agent reports to alert events", () => {
  it("of a GPU persists across a reboot, and resolves after the repair", () => {
    const cluster = new Cluster();
    cluster.run(100);
    cluster.faults.set("a", [lost]);
    cluster.run(30);
    expect(cluster.told).toEqual(["ALERT_FIRING gpu_lost of a"]);
    cluster.down.add("a");
    cluster.run(120);
    cluster.restartAgent("a");
    cluster.down.delete("a");
    cluster.run(60);
    expect(cluster.told.slice(1)).toEqual(["ALERT_FIRING node_down of a", "ALERT_RESOLVED node_down of a"]);
    cluster.faults.delete("a");
    cluster.run(60);
    expect(cluster.told.slice(3)).toEqual(["ALERT_RESOLVED gpu_lost of a", "NODE_RECOVERED of a"]);
  });

  it("of a rack is one alert, which does not fire again after all servers restart", () => {
    const cluster = new Cluster();
    cluster.faults.set("d", [lost]);
    cluster.run(100);
    for (const id of ["a", "b", "c"]) cluster.down.add(id);
    cluster.run(60);
    const told = ["ALERT_FIRING gpu_lost of d", "ALERT_FIRING nodes_down_together"];
    expect(cluster.told).toEqual(told);
    cluster.restartServers(300);
    cluster.run(200);
    expect(cluster.told).toEqual(told);
    cluster.down.clear();
    cluster.run(10);
    expect(cluster.told.slice(2)).toEqual([
      "ALERT_RESOLVED nodes_down_together",
      "NODE_RECOVERED of a",
      "NODE_RECOVERED of b",
      "NODE_RECOVERED of c",
    ]);
  });

  it("that ends while no server is running is reported as resolved", () => {
    const cluster = new Cluster();
    cluster.faults.set("d", [lost]);
    cluster.run(100);
    cluster.faults.delete("d");
    cluster.restartServers(300);
    cluster.run(100);
    expect(cluster.told).toEqual([
      "ALERT_FIRING gpu_lost of d",
      "ALERT_RESOLVED gpu_lost of d",
      "NODE_RECOVERED of d",
    ]);
  });
});
