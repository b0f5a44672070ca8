import { createHost, type Host } from "@ringrift/api/test-kit";
import { member } from "@ringrift/cluster-state/test-kit";
import { listConcerns } from "@ringrift/presentation/internal";
import { createFault, type OpenFault } from "@ringrift/protocol";
import { describe, expect, it } from "vitest";

const ids = ["a", "b", "c", "d"];
const open = (...fault: Parameters<typeof createFault>): OpenFault => ({
  ...createFault(...fault),
  ageSeconds: 0,
});
const lost = open("gpu_lost", "gpu:00", "GPU 5 is lost", { action: "Reboot it." });
const cable = { ...open("port_errors", "port:eno1", "eno1 has errors"), ageSeconds: 3600 };

function createLeader(): Host {
  const host = createHost({ members: ids.map((id) => member(id)) });
  for (const id of ids) host.report(id);
  host.at(1);
  return host;
}
const rows = ({ overview }: Host): unknown =>
  overview.live(null).needs.map(({ node, nodes, fault, phase }) => [node ?? nodes, fault.summary, phase]);

describe("a new fault", () => {
  it("is named by the answer that counts its node out, while the severity for checks waits", () => {
    const host = createLeader();
    host.report("a", { state: "unhealthy", faults: [lost] });
    host.at(13);
    expect(host.overview.status().headline).toEqual({
      severity: "ok",
      tone: "warning",
      title: "3 of 4 nodes are usable, 1 new fault",
      text: "3 of 4 nodes are usable, 1 new fault. a: GPU 5 is lost, new, 12 s. Reboot it.",
    });
    expect([host.overview.live(null).headline.severity, rows(host)]).toEqual([
      "warning",
      [["a", "GPU 5 is lost", "new"]],
    ]);
    expect(host.overview.notifications()).toEqual([]);
    for (const id of ["b", "c", "d"]) host.report(id);
    host.report("a", { state: "unhealthy", faults: [{ ...lost, ageSeconds: 12 }] });
    host.at(62);
    expect(rows(host)).toEqual([["a", "GPU 5 is lost", undefined]]);
  });

  it("stands in the place of an old warning of its node, which still counts for checks", () => {
    const host = createLeader();
    host.report("a", { state: "unhealthy", faults: [lost, cable] });
    host.at(2);
    expect([host.overview.status().headline.severity, rows(host)]).toEqual([
      "warning",
      [["a", "GPU 5 is lost", "new"]],
    ]);
  });

  it("is named where it takes GPUs out of the count, as a first silence of nvidia-smi does", () => {
    const host = createLeader();
    const silent = open("check_gave_no_result", "check:gpu", "nvidia-smi returned no data", {
      severity: "info",
    });
    host.report("a", { state: "degraded", faults: [silent] });
    host.report("b", { state: "degraded", faults: [open("gpu_overheating", "gpu:01", "GPU 1 is hot")] });
    host.at(2);
    expect(rows(host)).toEqual([
      ["b", "GPU 1 is hot", "new"],
      ["a", "nvidia-smi returned no data", "new"],
    ]);
  });

  it("does not hide a critical fault that an operator takes care of", () => {
    const host = createLeader();
    host.report("a", {
      state: "unhealthy",
      faults: [
        { ...lost, ageSeconds: 600 },
        { ...cable, ageSeconds: 0 },
      ],
    });
    host.at(2);
    const alerts = (host.overview.alerts() ?? []).map((row) =>
      row.kind === "gpu_lost" ? { ...row, acknowledged: { by: "", reason: "", at: 0 } } : row,
    );
    expect(listConcerns({ nodes: host.overview.nodes(), faults: [] }, alerts)).toMatchObject([
      { fault: { kind: "gpu_lost" } },
    ]);
  });

  it("is not named while it costs nothing", () => {
    const host = createLeader();
    host.report("a", { state: "degraded", faults: [open("memory_low", "node", "Memory is low")] });
    host.at(2);
    expect([host.overview.status().headline.text, rows(host)]).toEqual(["All 4 nodes are usable", []]);
  });
});

it("A node that is counted out before it has any fault is named too", () => {
  const host = createLeader();
  host.report("a", { state: "degraded", faults: [cable] });
  host.report("b", { pendingChecks: ["gpu"] });
  host.mesh.members = ids.map((id) => member(id, id === "a" ? { link: "suspect" } : {}));
  host.at(2);
  expect(host.overview.status().counts.takeWork).toBe(2);
  expect(rows(host)).toEqual([
    ["a", "no recent heartbeat", "new"],
    ["b", "waiting for check results", "new"],
  ]);
});

it("A repaired node is not called broken while that is confirmed, by any server, and its alert keeps its text", () => {
  const host = createLeader();
  host.report("a", { state: "evicted", faults: [{ ...lost, ageSeconds: 600 }] });
  host.at(2);
  host.report("a", { state: "evicted", faults: [{ ...lost, ageSeconds: 600, backSeconds: 0 }] });
  host.at(22);
  expect(host.overview.status().headline).toEqual({
    severity: "critical",
    tone: "warning",
    title: "3 of 4 nodes are usable, 1 is recovering",
    text: "3 of 4 nodes are usable, 1 is recovering. a: recovering, clear for 20 s (was: GPU 5 is lost).",
  });
  const view = host.overview.leaderView();
  expect(view?.nodes[0]?.faults[0]?.backSeconds).toBe(20);
  expect(view?.alerts).toMatchObject([{ summary: "GPU 5 is lost", state: "firing" }]);
  expect(view?.alerts[0]).not.toHaveProperty("backSeconds");
});

describe("a closed gate", () => {
  /** One host with a lost GPU, after so many seconds. */
  function brokenAt(host: Host, second: number, gateAsked: boolean | undefined): string {
    host.at(second - 1);
    host.report("a", { state: "unhealthy", faults: [{ ...lost, ageSeconds: second }], gateAsked });
    host.at(second);
    return host.overview.status().headline.title;
  }
  function createSingle(): Host {
    const host = createHost({ members: [member("a")] });
    brokenAt(host, 1, false);
    brokenAt(host, 35, false);
    return host;
  }

  it("is no pause of training where no trainer asks, on any screen or in a message", () => {
    const host = createSingle();
    expect(brokenAt(host, 70, false)).toBe("1 of 1 node needs attention");
    const { overview } = host;
    expect(overview.gate().state).toBe("paused");
    expect(overview.pipeline().text).toMatch(/^The training gate is closed .*: 100%/);
    expect(overview.live(null).training.text).toBe("");
    expect(overview.notifications().map((each) => overview.adviseOn(each).effects)).toEqual([
      ["The node is unhealthy."],
    ]);
  });

  it("leaves no warning behind once the node is repaired", () => {
    const host = createSingle();
    host.report("a", { gateAsked: false });
    host.at(40);
    expect([host.overview.gate().state, host.overview.status().headline.severity]).toEqual(["paused", "ok"]);
  });

  it.each([true, undefined])("is one where a trainer asked, or that is unknown: %s", (asked) => {
    expect(brokenAt(createSingle(), 70, asked)).toBe("1 of 1 node needs attention, training is paused");
  });

  it("holds up nobody on a node that has been silent for 10 minutes", () => {
    const host = createSingle();
    brokenAt(host, 70, true);
    host.mesh.members = [member("a", { link: "down" })];
    host.at(600);
    expect(host.overview.gate()).not.toHaveProperty("unasked");
    host.at(700);
    expect(host.overview.gate()).toMatchObject({ state: "paused", unasked: true });
  });

  it("counts a question for 10 minutes", () => {
    const host = createSingle();
    host.overview.gate();
    expect(host.overview.wasGateQueried()).toBe(false);
    expect(host.overview.queryGate().state).toBe("paused");
    host.at(635);
    expect(host.overview.wasGateQueried()).toBe(true);
    host.at(636);
    expect(host.overview.wasGateQueried()).toBe(false);
  });
});

describe("a leader that stood still", () => {
  function createWaking(): { readonly host: Host; readonly state: { isWaking: boolean } } {
    const state = { isWaking: false };
    const host = createHost({ members: ids.map((id) => member(id)), isWaking: () => state.isWaking });
    for (const id of ids) host.report(id);
    host.report("a", { state: "unhealthy", faults: [{ ...lost, alertAfterSeconds: 10 }] });
    host.at(1);
    state.isWaking = true;
    host.mesh.members = ids.map((id) => member(id, { link: "suspect" }));
    const failure = { suspects: 4, agents: 4, ageSeconds: 0 };
    host.mesh.massFailure = failure;
    return { host, state };
  }
  /** Wakes up after 30 s, and finds its connections closed. @returns the names of the events since */
  function wake(host: Host): () => readonly string[] {
    const before = host.names().length;
    host.at(31);
    for (const each of host.mesh.members)
      host.overview.onMeshEvent({ type: "member", member: each, previous: "alive" });
    host.overview.onMeshEvent({ type: "mass_failure", failure: host.mesh.massFailure, previous: null });
    host.at(32);
    host.mesh.members = ids.map((id) => member(id));
    host.mesh.massFailure = null;
    return () => host.names().slice(before);
  }

  it("says so, and decides and records nothing until it has heard the others", () => {
    const { host, state } = createWaking();
    const events = wake(host);
    expect(host.overview.status().headline.title).toBe("server-1 was paused and is resynchronizing");
    expect([events(), host.overview.notifications()]).toEqual([[], []]);
    state.isWaking = false;
    host.at(33);
    expect(events()).toEqual(["ALERT_FIRING"]);
  });

  it("records nothing later of what its successor has seen", () => {
    const { host, state } = createWaking();
    const view = host.overview.leaderView();
    if (view === null) throw new Error("no decision");
    host.overview.onMeshEvent({ type: "view", view });
    const events = wake(host);
    host.overview.onMeshEvent({ type: "quorum", held: true, have: 2, need: 2 });
    host.overview.onMeshEvent({ type: "view", view: { ...view, alerts: [] } });
    state.isWaking = false;
    host.at(33);
    expect(events().filter((name) => name !== "ALERT_FIRING")).toEqual([]);
  });
});

it("Many nodes that fall silent together are one row", () => {
  const host = createLeader();
  host.mesh.members = ids.map((id) => member(id, { link: "suspect" }));
  host.mesh.massFailure = { suspects: 4, agents: 4, ageSeconds: 1 };
  host.at(2);
  expect(rows(host)).toEqual([[undefined, "4 of 4 agents stopped responding simultaneously", undefined]]);
});

it("A node is not back while one of its lost GPUs is still lost", () => {
  const host = createLeader();
  const old = { ...lost, ageSeconds: 600 };
  host.report("a", {
    state: "evicted",
    faults: [
      { ...old, backSeconds: 3 },
      { ...old, subject: "gpu:01" },
    ],
  });
  host.at(2);
  expect(rows(host)).toEqual([["a", "2 GPUs are lost", undefined]]);
});
