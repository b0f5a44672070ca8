import { type Alert, HealthThresholds, type LeaderView, type NodeHealth } from "@ringrift/protocol";
import { noRecovery } from "@ringrift/protocol/internal";
import { node } from "@ringrift/protocol/test-kit";
import { describe, expect, it } from "vitest";
import { lostGpu, meshStatus } from "../mesh-status.test.kit.ts";
import type { ClusterFacts } from "../state/cluster-store.ts";
import { composeView, systemInputs } from "./compose-view.ts";

const facts = (nodes: readonly NodeHealth[], fields: Partial<ClusterFacts> = {}): ClusterFacts => ({
  nodes,
  mesh: meshStatus(),
  expectedNodes: 0,
  alerts: [],
  stopped: new Map(),
  returned: new Map(),
  recovery: noRecovery,
  justLeft: { online: 0, total: 0 },
  notifications: [],
  moreFaults: [],
  isSettled: true,
  isQuorumNeeded: true,
  thresholds: HealthThresholds,
  ...fields,
});
const component = { score: null, weight: 0.25, known: false, detail: "" };
const components = {
  nodeAvailability: component,
  circuitHealth: component,
  errorRate: component,
  recovery: component,
};
const view = (from: ClusterFacts): LeaderView =>
  composeView(
    from,
    { score: null, level: "UNKNOWN", partial: true, reasons: [], components },
    { state: "running", reasons: [], quietSeconds: null },
  );
const gpu = (state: "healthy" | "unhealthy") => ({ state }) as NonNullable<NodeHealth["gpus"]>[number];

describe("the score inputs", () => {
  it("counts usable nodes among the known ones, excluding those that left or are retired", () => {
    const nodes = [
      node({ id: "a" }),
      node({ id: "b", state: "degraded" }),
      node({ id: "c", state: "unhealthy" }),
      node({ id: "d", state: "unknown" }),
      node({ id: "e", state: "offline", link: "left" }),
      node({ id: "f", state: "retired" }),
      node({ id: "s", role: "server" }),
    ];
    expect(systemInputs(facts(nodes)).nodes).toMatchObject({ online: 2, expected: 3, unknown: 1 });
    // 6 agents are expected, and e is one that joined and left.
    expect(systemInputs(facts(nodes, { expectedNodes: 6 })).nodes).toMatchObject({
      online: 2,
      expected: 4,
      unknown: 1,
    });
  });

  it("counts critical alerts from the last 5 minutes, and the fraction of nodes that have one", () => {
    const alert = (id: string, fields: Partial<Alert>): Alert =>
      ({ ...lostGpu, id, state: "firing", explainedBy: null, goneSeconds: null, ...fields }) as Alert;
    const alerts = [
      alert("1", { node: "a", ageSeconds: 300 }),
      alert("2", { node: "b", ageSeconds: 301 }),
      alert("3", { node: "c", severity: "warning" }),
    ];
    const nodes = ["a", "b", "c", "d"].map((id) => node({ id }));
    expect(systemInputs(facts(nodes, { alerts }))).toMatchObject({ recentErrors: 1, recentErrorNodes: 0.25 });
  });

  it("counts nodes that recovered within a day, and those unavailable for 30 minutes", () => {
    const nodes = ["a", "b", "c", "d"].map((id) => node({ id, state: "unhealthy" }));
    const stopped = new Map([
      ["a", 1799],
      ["b", 1800],
      ["c", 86_400],
      ["retired", 3600],
    ]);
    const returned = new Map([["e", 100]]);
    expect(systemInputs(facts(nodes, { stopped, returned })).recoveries).toEqual({
      succeeded: 1,
      finished: 2,
    });
  });

  it("excludes the circuit breakers of a node that is down, which can never close again", () => {
    const circuits = [{ name: "training", state: "open", critical: true }] as const;
    const nodes = [node({ id: "a", circuits }), node({ id: "b", circuits, state: "offline", link: "down" })];
    expect(systemInputs(facts(nodes)).circuits).toHaveLength(1);
  });

  it("requires both a quorum and a leader if quorum is needed", () => {
    const heldWith = (fields: Parameters<typeof meshStatus>[0], isQuorumNeeded = true) =>
      systemInputs(facts([node({})], { mesh: meshStatus(fields), isQuorumNeeded })).quorumHeld;
    expect(heldWith({})).toBe(true);
    expect(heldWith({ leaderId: null })).toBe(false);
    expect(heldWith({ leaderId: null }, false)).toBeNull();
  });
});

describe("the leader's view", () => {
  it("counts all GPUs, and the healthy GPUs of usable nodes as usable", () => {
    const nodes = [
      node({ id: "a", gpus: [gpu("healthy"), gpu("unhealthy")] }),
      node({ id: "b", state: "unhealthy", gpus: [gpu("healthy")] }),
      node({ id: "c", state: "unknown" }),
    ];
    expect(view(facts(nodes)).counts).toEqual({ total: 3, takeWork: 1, unknown: 1, gpus: 3, usableGpus: 1 });
  });

  it("counts a node that has just stopped responding as unknown", () => {
    const unreachable = { state: "degraded", link: "suspect", gpus: [gpu("healthy")] } as const;
    const nodes = [
      node({ id: "a" }),
      node({ id: "b", ...unreachable }),
      node({ ...unreachable, id: "c", state: "unhealthy" }),
    ];
    expect(view(facts(nodes)).counts).toMatchObject({ total: 3, takeWork: 1, unknown: 1, usableGpus: 0 });
  });

  it("counts the GPUs of an unresponsive node as unusable", () => {
    const nodes = [
      node({ id: "a", gpus: [gpu("healthy")] }),
      node({ id: "b", state: "offline", link: "down", expectedGpus: 8 }),
    ];
    expect(view(facts(nodes)).counts).toMatchObject({ gpus: 9, usableGpus: 1 });
  });

  it("lists every node that is not healthy or has a fault, grouped by fault, worst first", () => {
    const warm = { ...lostGpu, severity: "warning", summary: "warm" } as const;
    const nodes = [
      node({ id: "well" }),
      node({ id: "warm", faults: [warm] }),
      node({ id: "new", state: "unknown" }),
      node({ id: "a", state: "unhealthy", faults: [{ ...lostGpu, ageSeconds: 5.4 }] }),
      node({ id: "b", state: "unhealthy", faults: [{ ...lostGpu, ageSeconds: 90 }] }),
      node({ id: "gone", state: "retired" }),
    ];
    const listed = view(facts(nodes)).nodes;
    expect(listed.map(({ id }) => id)).toEqual(["b", "a", "warm", "new"]);
    expect(listed[1]).toMatchObject({ role: "agent", state: "unhealthy", faults: [{ ageSeconds: 5 }] });
  });

  it("has a fault for servers that never responded, but not for those listed as down", () => {
    const voters = ["v1", "v2", "v3"].map((id, index) => ({ id, reachable: index === 0 }));
    const quorum = { configured: true, held: true, have: 1, need: 1, voters };
    const down = node({ id: "s2", role: "server", state: "offline", link: "down" });
    const faultsWith = (...nodes: NodeHealth[]) =>
      view(facts(nodes, { mesh: meshStatus({ quorum }) })).faults;
    expect(faultsWith(node({}))).toMatchObject([
      { kind: "server_down", summary: "2 of 3 servers are unreachable", evidence: "v2, v3" },
    ]);
    expect(faultsWith(down)).toHaveLength(1);
    expect(faultsWith(down, { ...down, id: "s3" })).toEqual([]);
  });
});

it("The leader lists the node with the worst fault first", () => {
  const warning = { ...lostGpu, severity: "warning" } as const;
  const nodes = [node({ id: "a", faults: [warning] }), node({ id: "b", faults: [lostGpu] })];
  expect(view(facts(nodes)).nodes.map(({ id }) => id)).toEqual(["b", "a"]);
  expect(view(facts(nodes.toReversed())).nodes.map(({ id }) => id)).toEqual(["b", "a"]);
});
