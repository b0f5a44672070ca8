import { createHost, type Host, type HostPlan } from "@ringrift/api/test-kit";
import { lostGpu, member, start } from "@ringrift/cluster-state/test-kit";
import { applyProposal, proposalText } from "@ringrift/decisions/internal";
import { writeExposition } from "@ringrift/metrics";
import type { DaemonHealth, LeaderView, StageReport } from "@ringrift/protocol";
import { leaderViewSchema, statusDocumentSchema } from "@ringrift/protocol/internal";
import { describe, expect, it } from "vitest";

const title = ({ overview }: Host): string => {
  const { severity, title: text } = overview.status().headline;
  return `${severity}: ${text}`;
};
/** A leader of two healthy agents. */
function createLeader(plan: HostPlan = {}): Host {
  const host = createHost(plan);
  for (const id of ["a", "b"]) host.report(id);
  host.at(1);
  return host;
}

describe("a leader", () => {
  it("scores 100 while every node takes work, in a document that fits its schema", () => {
    const { overview } = createLeader();
    const status = overview.status();
    expect(status).toMatchObject({
      score: 100,
      headline: { severity: "ok", title: "All 2 nodes are usable" },
    });
    expect(statusDocumentSchema.safeParse(status).error).toBeUndefined();
  });

  it("has no score before any node has reported", () => {
    const host = createHost();
    host.at(0);
    expect(host.overview.status()).toMatchObject({ score: null, level: "UNKNOWN" });
    expect(title(host)).toBe("unknown: No data from 2 nodes");
  });

  it("says that a GPU is lost as soon as that is an alert, though the score is still high", () => {
    const host = createLeader({ members: ["a", "b", "c", "d", "e"].map((id) => member(id)) });
    for (const id of ["c", "d", "e"]) host.report(id);
    host.report("a", { state: "unhealthy", faults: [lostGpu] });
    host.at(2);
    expect(title(host)).toBe("ok: 4 of 5 nodes are usable, 1 new fault");
    host.at(12);
    expect(title(host)).toBe("critical: 1 of 5 nodes needs attention");
    expect(host.overview.status().headline.text).toContain("a: GPU 5 fell off the bus");
    expect(host.overview.status().score).toBeGreaterThan(80);
  });

  it("marks a connected node that no longer reports as unknown, and keeps its critical fault", () => {
    const host = createLeader();
    host.report("a", { state: "unhealthy", faults: [lostGpu] });
    host.at(2);
    for (let second = 3; second <= 100; second += 1) {
      host.report("b");
      host.at(second);
    }
    expect(host.overview.node("a")).toMatchObject({
      state: "unknown",
      faults: [{ kind: "gpu_lost" }, { kind: "node_sends_no_reports" }],
    });
  });

  it("pauses the pipeline when half of the nodes are unhealthy or offline, and resumes two minutes after they do", () => {
    const host = createLeader();
    host.mesh.members = [member("a"), member("b", { link: "down" })];
    host.at(2);
    expect(host.overview.gate().state).toBe("running");
    host.at(32);
    expect(host.overview.gate()).toMatchObject({
      state: "paused",
      reasons: ["nodes_offline:50%"],
      known: true,
    });
    expect(host.overview.status().score).toBe(59);
    host.mesh.members = [member("a"), member("b")];
    for (const second of [33, 93, 152]) {
      for (const id of ["a", "b"]) host.report(id);
      host.at(second);
    }
    expect(host.overview.gate().state).toBe("paused");
    host.at(153);
    expect(host.overview.gate().state).toBe("running");
    expect(host.names().filter((name) => name.startsWith("PIPELINE"))).toEqual([
      "PIPELINE_PAUSED",
      "PIPELINE_RESUMED",
    ]);
  });

  it("counts a dead node once, whatever was wrong with its parts", () => {
    const members = Array.from({ length: 40 }, (_, index) => member(`gpu-${index}`));
    const host = createHost({ members });
    const faults = Array.from({ length: 12 }, (_, index) => ({ ...lostGpu, subject: `gpu:${index}` }));
    for (const { id } of members) host.report(id);
    host.report("gpu-0", { state: "unhealthy", faults });
    host.mesh.members = [member("gpu-0", { link: "down", lastSeenSeconds: 5 }), ...members.slice(1)];
    host.at(1);
    host.at(12);
    expect(host.overview.status().components.errorRate.score).toBe(90);
    expect(host.overview.gate().state).toBe("running");
  });

  it("does not pause for crashing daemons that are not critical, on however many nodes", () => {
    const host = createLeader();
    const crash = { ...lostGpu, kind: "daemon_crash_loop", severity: "warning", ageSeconds: 70 } as const;
    const faults = Array.from({ length: 20 }, (_, index) => ({ ...crash, subject: `daemon:${index}` }));
    for (const id of ["a", "b"]) host.report(id, { state: "degraded", faults });
    host.at(2);
    expect(host.overview.gate().state).toBe("running");
    expect(title(host)).toBe("warning: All 2 nodes are usable, 2 warnings");
  });

  it("misses expected nodes only once they had a minute to come, and says that they never did", () => {
    const host = createHost({ expectedNodes: 8, startedAtSeconds: start, members: [member("a")] });
    host.report("a");
    host.at(59);
    expect(host.overview.status()).toMatchObject({ score: 100, faults: [] });
    host.report("a");
    host.mesh.refused = { too_many: 1 };
    host.at(60);
    host.at(119);
    expect([host.overview.status().faults, host.overview.isSettled()]).toEqual([[], false]);
    host.report("a");
    host.at(120);
    expect(host.overview.status().faults).toMatchObject([
      { summary: "7 expected nodes are missing or retired", severity: "warning" },
    ]);
    expect(host.overview.status().components.nodeAvailability.score).toBe(12.5);
  });

  it("reports a mass failure once as an event, and as a fault while it lasts", () => {
    const host = createLeader();
    const failure = { ageSeconds: 2.4, suspects: 4, agents: 12 };
    host.mesh.massFailure = failure;
    host.overview.onMeshEvent({ type: "mass_failure", failure, previous: null });
    host.at(2);
    expect(host.overview.status().faults).toMatchObject([
      { summary: "4 of 12 agents stopped responding simultaneously", ageSeconds: 2 },
    ]);
    host.mesh.massFailure = null;
    host.overview.onMeshEvent({
      type: "mass_failure",
      failure: null,
      previous: { ...failure, ageSeconds: 30 },
    });
    host.at(3);
    expect(host.overview.status().faults).toEqual([]);
    const events = host.overview.events.newest.filter(({ name }) => name.startsWith("MASS"));
    expect(events.map(({ name, data }) => [name, data])).toEqual([
      ["MASS_FAILURE_HELD", { suspects: 4, agents: 12 }],
      ["MASS_FAILURE_OVER", { heldSeconds: 30 }],
    ]);
  });

  it("says which servers are missing from a quorum that is held, and what another loss would do", () => {
    const { overview, mesh } = createLeader();
    const voters = (...reachable: boolean[]) =>
      reachable.map((each, index) => ({ id: `v${index + 1}`, reachable: each }));
    mesh.quorum = { ...mesh.quorum, have: 2, need: 2, voters: voters(true, true, false) };
    expect(overview.status().reasons[0]).toBe(
      "1 of 3 servers is not responding: v3. One more server failure would cause a loss of quorum.",
    );
    mesh.quorum = { ...mesh.quorum, have: 4, need: 3, voters: voters(true, true, true, true, false) };
    expect(overview.status().reasons[0]).toBe(
      "1 of 5 servers is not responding: v5. The cluster can lose 1 more and keep quorum.",
    );
  });

  it("emits events of leaders and quorum under the epoch of the time", () => {
    const { overview } = createHost();
    overview.onMeshEvent({ type: "leader", leaderId: "server-1", previous: null, term: 3 });
    for (const have of [1, 2, 3, 1]) overview.onMeshEvent({ type: "quorum", held: have >= 2, have, need: 2 });
    overview.onMeshEvent({ type: "leader", leaderId: null, previous: "server-1", term: 3 });
    const events = overview.events.newest;
    expect(events.map((event) => [event.name, event.epoch])).toEqual([
      ["LEADER_ELECTED", "0.3"],
      ["QUORUM_RESTORED", "0.3"],
      ["QUORUM_LOST", "0.3"],
      ["LEADER_LOST", "0.3"],
    ]);
  });

  it("writes no sample for what it does not know", () => {
    const { overview, mesh, at } = createHost({ members: [] });
    mesh.leaderId = null;
    at(1);
    const text = writeExposition([...overview.families()], "text");
    expect(text).not.toMatch(/^ringrift_leader\{/m);
    expect(text).not.toMatch(/ringrift_health_component_score\{component="nodeAvailability"\}/);
    expect(text).toMatch(/^ringrift_quorum_held 1$/m);
  });
});

describe("a server that does not lead", () => {
  /** A follower that hears all that the leader decides. */
  function createPair(plan: HostPlan = {}): { readonly leader: Host; readonly follower: Host } {
    const follower = createHost({ id: "server-2", ...plan });
    follower.mesh.isLeader = false;
    const leader = createHost({
      publishView: (view) => follower.overview.onMeshEvent({ type: "view", view }),
    });
    return { leader, follower };
  }

  it("knows since when a node has an old driver, though it began to compare later", () => {
    const ids = ["a", "b", "c", "d"];
    const members = ids.map((id) => member(id));
    const follower = createHost({ id: "server-2", members });
    follower.mesh.isLeader = false;
    let isHeard = false;
    const leader = createHost({
      members,
      publishView: (view) => isHeard && follower.overview.onMeshEvent({ type: "view", view }),
    });
    const tell = (host: Host, second: number): void => {
      host.at(second);
      for (const id of ids) {
        const profile = {
          model: "m",
          hardware: {},
          versions: { driver: id === "a" ? "1" : "2" },
          accepted: {},
        };
        const machine = { check: "machine", state: "healthy", reason: "", details: { profile } } as const;
        host.report(id, { checks: [{ ...machine, readings: [], observedAt: 0, durationSeconds: 0 }] });
      }
      host.at(second + 10);
    };
    tell(leader, 0);
    tell(follower, 90_000);
    isHeard = true;
    tell(leader, 90_000);
    expect(follower.overview.orchestrator.getNodeHealth("a")?.faults).toMatchObject([
      { kind: "node_outdated", severity: "warning", ageSeconds: 90_000 },
    ]);
  });

  it("says the same as the leader, though it has just started and heard nobody", () => {
    const { leader, follower } = createPair({ startedAtSeconds: start, members: [member("a"), member("b")] });
    follower.at(1);
    leader.report("a", { state: "unhealthy", faults: [lostGpu] });
    leader.report("b");
    leader.at(1);
    follower.at(31);
    leader.at(31);
    const [own, other] = [follower.overview.status(), leader.overview.status()];
    expect(title(follower)).toBe("critical: 1 of 2 nodes needs attention, training is paused");
    expect([own.headline, own.score, own.counts, own.pipeline.state]).toEqual([
      other.headline,
      other.score,
      other.counts,
      other.pipeline.state,
    ]);
    const states = ({ nodes }: typeof own) => nodes.map(({ id, state, faults }) => [id, state, faults]);
    expect(states(own)).toEqual(states(other));
  });

  it("lists a node that is down and that it has never heard of", () => {
    const { leader, follower } = createPair({ members: [] });
    follower.at(1);
    leader.report("a");
    leader.mesh.members = [member("a"), member("b", { link: "down", lastSeenSeconds: 500 })];
    leader.at(1);
    follower.at(2);
    expect(follower.overview.nodes()).toMatchObject([
      { id: "b", state: "offline", faults: [{ ageSeconds: 501 }] },
    ]);
  });

  it("answers alone, and says so, when the leader has been silent for 5 s", () => {
    const { leader, follower } = createPair();
    for (const id of ["a", "b"]) for (const host of [leader, follower]) host.report(id);
    leader.at(0);
    follower.at(5);
    expect(title(follower)).toBe("ok: All 2 nodes are usable");
    follower.at(6);
    expect(title(follower)).toBe(
      "ok: Leader server-1 is not responding; showing the local view of server-2. All 2 nodes are usable",
    );
    follower.mesh.leaderId = null;
    follower.at(7);
    expect(title(follower)).toBe("critical: The cluster has no leader. All 2 nodes are usable");
  });

  it("says at once that it has lost the quorum, and does not repeat the last score", () => {
    const { leader, follower } = createPair();
    for (const id of ["a", "b"]) for (const host of [leader, follower]) host.report(id);
    leader.at(0);
    follower.at(1);
    expect(follower.overview.status().score).toBe(100);
    follower.mesh.leaderId = null;
    follower.mesh.quorum = { configured: true, held: false, have: 1, need: 2, voters: [] };
    expect(title(follower)).toBe("unknown: server-2 cannot reach a quorum");
    expect(follower.overview.status()).toMatchObject({ score: null, level: "UNKNOWN" });
    follower.at(6);
    expect(title(follower)).toBe("critical: The cluster has no leader. All 2 nodes are usable");
    expect(follower.overview.status().score).toBe(39);
  });

  it("goes on with the pause that the leader before had decided, when it leads itself", () => {
    const { leader, follower } = createPair();
    for (const host of [leader, follower]) for (const id of ["a", "b"]) host.report(id);
    leader.mesh.members = [member("a"), member("b", { link: "down" })];
    leader.at(1);
    leader.at(31);
    expect(follower.overview.gate()).toMatchObject({ state: "paused", known: true });
    follower.mesh.isLeader = true;
    follower.at(32);
    expect(follower.overview.gate().state).toBe("paused");
    follower.at(151);
    for (const id of ["a", "b"]) follower.report(id);
    expect(follower.overview.gate().state).toBe("paused");
    follower.at(152);
    expect(follower.overview.gate().state).toBe("running");
  });

  it("lets the last decision stand for a minute when nobody leads, and then lets training run", () => {
    const { leader, follower } = createPair();
    leader.report("a");
    leader.mesh.members = [member("a"), member("b", { link: "down" })];
    leader.at(0);
    follower.at(30);
    leader.at(30);
    follower.mesh.leaderId = null;
    follower.at(90);
    expect(follower.overview.gate()).toMatchObject({ state: "paused", known: true, ageSeconds: 60 });
    follower.at(91);
    expect(follower.overview.gate()).toMatchObject({ state: "running", known: false, reasons: [] });
    expect(follower.names().filter((name) => name.startsWith("PIPELINE"))).toEqual([
      "PIPELINE_PAUSED",
      "PIPELINE_RESUMED",
    ]);
  });
});

describe("a restart of all servers", () => {
  it("forgets no dead node and no pause, and calls nobody dead that had no time to connect", () => {
    const before = createLeader();
    before.mesh.members = [member("a"), member("b", { link: "down", lastSeenSeconds: 100 })];
    before.at(70);
    before.at(100);
    const saved = JSON.parse(JSON.stringify(before.overview.toSave()));
    const after = createHost({ saved, startedAtSeconds: start + 110, members: [] });
    after.mesh.isLeader = false;
    after.mesh.leaderId = null;
    after.at(110);
    expect(title(after)).toMatch(/^unknown: server-1 is starting/);
    expect(after.overview.gate().state).toBe("paused");
    after.mesh.isLeader = true;
    after.mesh.leaderId = "server-1";
    after.at(111);
    expect(after.overview.nodes().map(({ id, state }) => [id, state])).toEqual([
      ["a", "unknown"],
      ["b", "offline"],
    ]);
    expect(title(after)).toBe("critical: 1 of 2 nodes needs attention, 1 new fault");
    expect(after.overview.gate().state).toBe("paused");
    after.at(171);
    after.at(181);
    expect(title(after)).toBe("critical: 2 of 2 nodes need attention");
  });

  it("does not pause for the one node that is known to be down, while nothing is known of the others", () => {
    const ids = Array.from({ length: 10 }, (_, index) => `gpu-${index}`);
    const before = createHost({ members: ids.map((id) => member(id)) });
    for (const id of ids) before.report(id);
    before.mesh.members = ids.map((id) => member(id, id === "gpu-0" ? { link: "down" } : {}));
    before.at(1);
    const after = createHost({ saved: before.overview.toSave(), startedAtSeconds: start + 30, members: [] });
    after.at(31);
    expect(after.overview.status()).toMatchObject({
      score: 96,
      pipeline: { state: "running" },
      counts: { total: 10, unknown: 9 },
    });
  });
});

describe("a retired node", () => {
  const value = applyProposal("", proposalText({ type: "retire", node: "b", reason: "sent back", at: 5 }));
  const retired = { reason: "sent back", at: 5 };
  const daemon: DaemonHealth = {
    name: "train",
    state: "failed",
    critical: true,
    ready: false,
    pid: null,
    restarts: 9,
    errorRate: null,
    uptimeSeconds: null,
    cpuCores: null,
    memoryBytes: null,
    lastExit: "code 1",
    lastExitAgeSeconds: 1,
    reason: "crashed",
  };
  const stage: StageReport = {
    stage: "training",
    state: "unhealthy",
    reason: "late",
    progressAgeSeconds: null,
    successAgeSeconds: null,
    dataAgeSeconds: null,
    limitSeconds: 1,
  };

  it("that is down and not retired shows its daemons as they were last, and has no figures of them", () => {
    const { overview, mesh, at, report } = createHost();
    mesh.members = [member("a"), member("b", { link: "down", reason: "silent" })];
    for (const id of ["a", "b"]) report(id, { daemons: [daemon] });
    at(1);
    expect(overview.daemons().map(({ node, stale }) => [node, stale])).toEqual([
      ["a", undefined],
      ["b", true],
    ]);
    const text = writeExposition([...overview.families()], "text");
    expect(text).toContain('ringrift_daemon_ready{daemon="train",node="a"}');
    expect(text).not.toContain('ringrift_daemon_ready{daemon="train",node="b"}');
  });

  it("is no fault, whatever is wrong with it: not in counts, score, daemons, stages and figures", () => {
    const { overview, mesh, at, report } = createHost();
    overview.onMeshEvent({ type: "agreed", agreed: { value, stamp: "3.1", confirmed: true } });
    mesh.members = [
      member("a"),
      member("b", { link: "down", reason: "silent", unreachableFrom: ["server-1"] }),
    ];
    report("a");
    report("b", {
      state: "evicted",
      faults: [lostGpu],
      daemons: [daemon],
      stages: [stage],
      circuits: [{ name: "training", state: "open", critical: true }],
    });
    at(1);
    const status = overview.status();
    expect(statusDocumentSchema.safeParse(status).error).toBeUndefined();
    expect(status).toMatchObject({ score: 100, headline: { title: "The node is usable" }, daemons: [] });
    expect(status.cluster).toMatchObject({ counts: { alive: 1, down: 0 }, mesh: { accusations: [] } });
    expect(status.pipeline).toMatchObject({ state: "running", stages: [] });
    expect(status.nodes[1]).toMatchObject({ id: "b", state: "retired", retired });
    const text = writeExposition([...overview.families()], "text");
    expect(text).toMatch(/^ringrift_node_state\{node="b",state="retired"\} 1$/m);
    expect(text).toMatch(/^ringrift_peers\{link="down"\} 0$/m);
    expect(text).not.toMatch(/^ringrift_(?:node_up|node_report_age_seconds|mesh_accusations)\{.*b/m);
  });

  it("is marked among the members", () => {
    const { overview } = createHost();
    overview.onMeshEvent({ type: "agreed", agreed: { value, stamp: "3.1", confirmed: true } });
    expect(overview.members().map((one) => one.retired)).toEqual([null, retired]);
  });

  it("is an event when it is decided, but not of a server that starts later", () => {
    const { overview, names } = createHost({ startedAtSeconds: 10 });
    overview.onMeshEvent({ type: "agreed", agreed: { value, stamp: "3.1", confirmed: false } });
    overview.onMeshEvent({ type: "agreed", agreed: { value, stamp: "4.1", confirmed: true } });
    expect(names()).toEqual([]);
    const later = applyProposal("", proposalText({ type: "retire", node: "a", reason: "", at: 5 }));
    overview.onMeshEvent({ type: "agreed", agreed: { value: later, stamp: "4.2", confirmed: true } });
    expect(names()).toEqual(["NODE_RETIRED", "NODE_UNRETIRED"]);
  });

  it("makes no mass failure of what was switched off on purpose", () => {
    const { overview, mesh, names } = createHost({ startedAtSeconds: 0 });
    overview.onMeshEvent({ type: "agreed", agreed: { value, stamp: "3.1", confirmed: true } });
    const failure = { ageSeconds: 1, suspects: 1, agents: 2 };
    mesh.members = [member("a"), member("b", { link: "suspect" })];
    mesh.massFailure = failure;
    overview.onMeshEvent({ type: "mass_failure", failure, previous: null });
    mesh.massFailure = null;
    overview.onMeshEvent({ type: "mass_failure", failure: null, previous: failure });
    expect(names()).toEqual(["NODE_RETIRED"]);
  });

  it("leads to a warning when the operators' decisions cannot be read", () => {
    const host = createLeader();
    host.overview.onMeshEvent({ type: "agreed", agreed: { value: "{", stamp: "3.1", confirmed: true } });
    expect(host.overview.status().headline).toMatchObject({
      severity: "warning",
      title: "This server cannot read the replicated state. All 2 nodes are usable, 1 warning",
    });
  });
});

it("members are listed servers first, and by name as people count", () => {
  const { overview, mesh } = createHost();
  mesh.members = [member("gpu-10"), member("gpu-9"), member("server-1", { role: "server" })];
  expect(overview.members().map(({ id }) => id)).toEqual(["server-1", "gpu-9", "gpu-10"]);
});

describe("an agent", () => {
  const createAgent = (): Host => {
    const host = createHost({ id: "a", role: "agent" });
    host.report("a");
    host.at(1);
    return host;
  };

  it("answers for its own host only", () => {
    const { overview } = createAgent();
    expect(overview.status()).toMatchObject({ score: 100, nodes: [{ id: "a" }] });
    expect(overview.node("b")).toBeNull();
  });

  it("passes on the leader's decision with its age, for a minute after the last one", () => {
    const { overview, mesh, at, names } = createAgent();
    expect(overview.gate()).toMatchObject({ state: "running", known: false });
    const gate = {
      state: "paused",
      reasons: ["nodes_offline:50%"],
      quietSeconds: null,
      ageMs: 60_000,
    } as const;
    mesh.gate = gate;
    overview.onMeshEvent({ type: "gate", gate });
    expect(overview.gate()).toMatchObject({ state: "paused", known: true, ageSeconds: 60 });
    expect(overview.pipeline().text).toContain("50% of nodes");
    mesh.gate = { ...gate, ageMs: 60_001 };
    at(2);
    expect(overview.gate()).toMatchObject({ state: "running", known: false });
    // The servers tell of it.
    expect(names()).toEqual([]);
  });

  it("says of its own node that it is retired, and that it is back", () => {
    const { overview, report, at } = createAgent();
    overview.onMeshEvent({ type: "retired", retired: { reason: "sent back", at: start } });
    expect(overview.nodes()).toMatchObject([{ state: "retired", retired: { reason: "sent back" } }]);
    overview.onMeshEvent({ type: "retired", retired: null });
    report("a");
    at(2);
    expect(overview.nodes()).toMatchObject([{ state: "healthy", retired: null }]);
  });

  it("says so when it reaches no server", () => {
    const host = createAgent();
    host.mesh.statusAgeSeconds = 6;
    host.at(2);
    expect(title(host)).toBe("warning: This agent cannot reach any server. The node is usable, 1 warning");
    expect(host.overview.status().score).toBe(100);
  });
});

it("A view fits its schema when the trainers of all hosts fail at once, and names the stage once", () => {
  const ids = Array.from({ length: 500 }, (_, index) => `gpu-${index}`);
  const views: LeaderView[] = [];
  const { at, report } = createHost({
    members: ids.map((id) => member(id)),
    publishView: (view) => views.push(view),
  });
  const circuits = [{ name: "training", state: "open", critical: true }] as const;
  for (const id of ids) report(id, { circuits });
  at(1);
  at(31);
  const view = views.at(-1);
  expect(view === undefined || leaderViewSchema.safeParse(view).error).toBeUndefined();
  expect(view?.gate.reasons).toEqual(["critical_circuit_open:training"]);
  expect(view?.score.components.circuitHealth.detail).toContain("are open: training failed repeatedly");
});

it("what leaves an overview has the host's time as it is now, and no age follows a clock that jumps", () => {
  let jumped = 0;
  const host: Host = createHost({ wallSeconds: () => start + jumped });
  host.report("a");
  jumped = 3600;
  host.overview.onMeshEvent({ type: "leader", leaderId: "server-1", previous: null, term: 1 });
  expect(host.overview.events.newest.at(-1)?.time).toBe(start + 3600);
  const { timestamp, nodes } = host.overview.status();
  expect(timestamp).toBe(start + 3600);
  expect(nodes.find(({ id }) => id === "a")?.reportAgeSeconds).toBe(0);
});
