import { createHost, type Host, type HostPlan } from "@ringrift/api/test-kit";
import { isServerExcluded, savedOverviewSchema } from "@ringrift/cluster-state/internal";
import { member, start } from "@ringrift/cluster-state/test-kit";
import type { MeshStatus } from "@ringrift/mesh";
import { createFault } from "@ringrift/protocol";
import { describe, expect, it } from "vitest";

type Row = NonNullable<MeshStatus["servers"]>[number];

const problem = {
  summary:
    "s3 has an election timeout of 3000 ms and heartbeats each 500 ms, but the other servers have 1000 ms and 100 ms",
  action: "Start s3 with the timing of the others.",
};
const differs = { state: "differs", problem } as const;
const down = { state: "unreachable" } as const;

/** Gives the host this list. Those that differ or cannot be reached are members that are down. */
function list(host: Host, rows: Readonly<Record<string, Partial<Row>>>): void {
  const servers = Object.entries(rows).map(([name, fields]): Row => {
    const isSelf = name === host.overview.identity.id;
    const plain = { url: null, version: "1", isListed: true, state: "voting", problem: null } as const;
    return { ...plain, voter: `voter-${name}`, name, isSelf, ...fields };
  });
  const listed = servers.filter(({ isListed }) => isListed);
  const voters = listed.map(({ voter, state }) => ({ id: voter, reachable: state === "voting" }));
  const have = voters.filter(({ reachable }) => reachable).length;
  const need = Math.floor(voters.length / 2) + 1;
  const members = listed.flatMap(({ name, state, isSelf }) =>
    name === null
      ? []
      : member(name, { role: "server", link: isSelf || state === "voting" ? "alive" : "down" }),
  );
  const quorum = { configured: true, held: have >= need, have, need, voters };
  Object.assign(host.mesh, { servers, quorum, members: [member("a"), ...members] });
}
function pass(host: Host, from: number, to: number): void {
  for (let second = from; second <= to; second += 10) {
    host.report("a");
    host.report(host.overview.identity.id);
    host.at(second);
  }
}
const firing = ({ overview }: Host): unknown =>
  overview.alerts()?.flatMap(({ state, kind }) => (state === "firing" ? kind : []));
const ids = ({ overview }: Host): readonly string[] => overview.nodes().map(({ id }) => id);

/** A leader for which s3 has been down long enough for an alert. */
function withDeadServer(plan: HostPlan = {}): Host {
  const host = createHost({ id: "s1", ...plan });
  list(host, { s1: {}, s2: {}, s3: down });
  pass(host, 0, 130);
  expect(firing(host)).toEqual(["server_down"]);
  return host;
}

describe("a server that differs, on the others", () => {
  it.each([
    ["was a member", differs],
    ["was never heard", { ...differs, name: null }],
  ])("is one fault and one alert where it %s", (_, row) => {
    const host = createHost({ id: "s1" });
    list(host, { s1: {}, s2: {}, s3: row });
    pass(host, 0, 130);
    const { faults, nodes, reasons } = host.overview.status();
    expect(faults).toMatchObject([
      { kind: "server_differs", summary: expect.stringContaining(problem.summary), action: problem.action },
    ]);
    expect([firing(host), nodes.flatMap((node) => node.faults)]).toEqual([["server_differs"], []]);
    expect(reasons[0]).toMatch(/^1 of 3 servers is not voting/);
  });

  it.each([start - 3600, start + 100])("ends the alert that it is down", (startedAtSeconds) => {
    const host = withDeadServer({ startedAtSeconds });
    list(host, { s1: {}, s2: {}, s3: differs });
    pass(host, 131, 131);
    expect(firing(host)).toEqual([]);
    const { headline, nodes } = host.overview.status();
    expect(headline.text).toContain(`1 warning. Server ${problem.summary}. ${problem.action}`);
    expect(nodes.find(({ id }) => id === "s3")).toMatchObject({ state: "unknown", faults: [] });
  });

  it("does not hide another one that never answered", () => {
    const host = createHost({ id: "s1" });
    list(host, { s1: {}, s2: {}, s3: differs, s4: {}, s5: { ...down, name: null } });
    pass(host, 0, 0);
    expect(host.overview.status().faults).toMatchObject([
      { kind: "server_differs" },
      { kind: "server_down", evidence: "voter-s5" },
    ]);
  });

  it("is no fault while it is not in the list", () => {
    const host = createHost({ id: "s1" });
    list(host, { s1: {}, s3: { ...differs, isListed: false }, s4: { state: "waiting", isListed: false } });
    pass(host, 0, 130);
    expect([host.overview.status().headline.severity, ids(host)]).toEqual(["ok", ["s1", "a"]]);
  });
});

describe("a server that differs or is not in the list, on itself", () => {
  function createAside(own: Partial<Row>): Host {
    const host = createHost({ id: "s3", startedAtSeconds: start });
    Object.assign(host.mesh, { isLeader: false, leaderId: null });
    host.overview.onMeshEvent({ type: "leader", leaderId: null, previous: null, term: 3 });
    list(host, { s1: { state: "differs" }, s2: { state: "differs" }, s3: own });
    return host;
  }

  it("says that and nothing else, from its start on", () => {
    const host = createAside(differs);
    for (const second of [2, 202]) {
      pass(host, 2, second);
      const { headline, faults, nodes } = host.overview.status();
      expect(headline).toMatchObject({
        severity: "warning",
        title: `Server ${problem.summary}. The node is usable, 1 warning`,
      });
      expect([...faults, ...nodes.flatMap((node) => node.faults)]).toMatchObject([
        { action: problem.action },
      ]);
    }
    expect([firing(host), host.names()]).toEqual([[], []]);
  });

  it("also says that there is no leader where too few others run to have one", () => {
    const host = createAside(differs);
    list(host, { s1: { state: "differs" }, s2: down, s3: differs });
    pass(host, 2, 202);
    expect(isServerExcluded(host.mesh)).toBe(false);
    expect(host.overview.status().faults.map(({ kind }) => kind)).toEqual(["server_differs", "no_leader"]);
    expect(host.overview.alerts()?.flatMap(({ node }) => node ?? [])).toEqual(["s2"]);
  });

  it("does not blame the agents that it refuses", () => {
    const host = createAside(differs);
    host.mesh.members = host.mesh.members.map((one) => (one.id === "a" ? { ...one, link: "suspect" } : one));
    host.at(1);
    const fault = createFault("agent_refused", "node", "its agent rejected");
    const refusal = { nodeId: "a", address: null, fault, lastsSeconds: 40 };
    host.overview.onMeshEvent({ type: "refused", refusal });
    host.at(10);
    expect(host.overview.node("a")?.faults).toEqual([]);
  });

  it("says it once beside the leader's view", () => {
    const leader = createHost({ id: "s1" });
    list(leader, { s1: {}, s2: {}, s3: differs });
    pass(leader, 0, 0);
    const host = createAside(differs);
    const view = leader.overview.leaderView();
    if (view !== null) host.overview.onMeshEvent({ type: "view", view });
    expect(host.overview.status().faults).toHaveLength(1);
    expect(host.overview.live(null).needs).toHaveLength(1);
    expect(host.overview.status().headline.title).toMatch(/^Server s3 has/);
  });

  it("answers of itself as a server, and waits for the agents once it is added", () => {
    const host = createAside({ state: "waiting", isListed: false, problem });
    pass(host, 0, 200);
    expect(host.overview.node("s3")).toMatchObject({ role: "server", state: "healthy" });
    list(host, { s1: {}, s2: {}, s3: {} });
    pass(host, 201, 251);
    expect(host.overview.isSettled()).toBe(false);
    pass(host, 261, 261);
    expect(host.overview.isSettled()).toBe(true);
  });
});

describe("a server that was removed", () => {
  it.each([
    ["all others have a name", {}],
    ["one of the others was never heard", { s4: { ...down, name: null } }],
  ])("has no row and no alert where %s", (_, more) => {
    const host = withDeadServer();
    list(host, { s1: {}, s2: {}, ...more });
    pass(host, 131, 131);
    expect([ids(host), firing(host)]).toEqual([["s1", "s2", "a"], []]);
  });

  it("is forgotten where another one has its voter id, also by a follower", () => {
    const host = withDeadServer();
    host.mesh.isLeader = false;
    list(host, { s1: {}, s2: {}, s4: { voter: "voter-s3" } });
    host.mesh.members = [...host.mesh.members, member("s3", { role: "server", link: "down" })];
    pass(host, 131, 131);
    expect(ids(host)).toEqual(["s1", "s2", "s4", "a"]);
  });

  it("ends its alert at once after a restart", () => {
    const saved = savedOverviewSchema.parse(JSON.parse(JSON.stringify(withDeadServer().overview.toSave())));
    const host = createHost({ id: "s1", saved, startedAtSeconds: start + 140 });
    list(host, { s1: {}, s2: {}, s3: { ...down, name: null } });
    pass(host, 141, 141);
    expect(firing(host)).toEqual(["server_down"]);
    list(host, { s1: {}, s2: {} });
    pass(host, 142, 142);
    expect([ids(host), firing(host)]).toEqual([["s1", "s2", "a"], []]);
  });
});

it("A new server whose report comes before its membership is no agent", () => {
  const host = createHost({ id: "s1" });
  list(host, { s1: {}, s2: {} });
  host.mesh.members = host.mesh.members.filter(({ id }) => id !== "s2");
  host.overview.onMeshEvent({ type: "servers", servers: [] });
  host.report("s2");
  expect(host.overview.node("s2")).toMatchObject({ role: "server", state: "healthy" });
});

it("A server that started alone needs a quorum once it has others", () => {
  const host = createHost({ id: "s1", elector: "standalone" });
  list(host, { s1: {}, s2: down, s3: down });
  Object.assign(host.mesh, { isLeader: false, leaderId: null, elector: { kind: "mesh" } });
  pass(host, 0, 0);
  expect(host.overview.status().reasons.join()).toMatch(/quorum|leader/i);
});
