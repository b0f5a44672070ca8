import { createHost, type Host } from "@ringrift/api/test-kit";
import { savedOverviewSchema } from "@ringrift/cluster-state/internal";
import { member, start } from "@ringrift/cluster-state/test-kit";
import { createFault, type Fault } from "@ringrift/protocol";
import { describe, expect, it } from "vitest";

const ids = ["a", "b", "c"];
const addressOf = (id: string): string => `10.0.0.${ids.indexOf(id) + 1}`;
const why = "unknown key k1";
const wrongKey = createFault("agent_refused", "node", `agent rejected: ${why}`);
const taken = createFault("name_taken", "node", "agent rejected: two hosts use node ID a");
const allRefused = "Agent rejected: unknown key k1 (3 agents)";

function createLeader(): Host {
  const host = createHost({ members: ids.map((id) => member(id, { address: addressOf(id) })) });
  for (const id of ids) host.report(id);
  host.at(1);
  return host;
}
function refuse(
  host: Host,
  nodeId: string,
  address: string | null = addressOf(nodeId),
  fault: Fault = wrongKey,
): void {
  host.overview.onMeshEvent({ type: "refused", refusal: { nodeId, address, fault, lastsSeconds: 40 } });
}
/** Every 10 s up to this second. */
function pass(host: Host, from: number, to: number, each: () => void = () => undefined): void {
  for (let second = from; second <= to; second += 10) {
    each();
    host.at(second);
  }
}
const title = ({ overview }: Host): string => overview.status().headline.title;
const firing = ({ overview }: Host): unknown =>
  overview.alerts()?.flatMap(({ state, kind }) => (state === "firing" ? kind : []));

describe("agents that the servers refuse", () => {
  it.each(["suspect", "down", "left"] as const)(
    "are the first line and pause nothing, though the mesh calls them %s",
    (link) => {
      const host = createLeader();
      host.mesh.members = ids.map((id) => member(id, { link, lastSeenSeconds: null }));
      host.mesh.massFailure = link === "suspect" ? { suspects: 3, agents: 3, ageSeconds: 1 } : null;
      pass(host, 2, 902, () => {
        for (const id of ids) refuse(host, id);
      });
      expect(host.overview.status().headline).toMatchObject({ title: allRefused, tone: "warning" });
      expect(firing(host)).toEqual(ids.map(() => "agent_refused"));
      expect(host.overview.notifications().map((each) => host.overview.adviseOn(each).effects)).toEqual([[]]);
      expect(host.names()).not.toContain("PIPELINE_PAUSED");
    },
  );

  it("are known by their addresses after a restart of all servers", () => {
    const saved = savedOverviewSchema.parse(JSON.parse(JSON.stringify(createLeader().overview.toSave())));
    const host = createHost({ saved, startedAtSeconds: start + 5, members: [] });
    host.at(6);
    pass(host, 21, 201, () => {
      for (const id of ids) refuse(host, id);
      host.overview.tick();
      expect(title(host)).toBe(allRefused);
    });
    expect([title(host), host.overview.gate().state]).toEqual([allRefused, "running"]);
  });

  it("stand before the nodes that work, and are well again once they connect", () => {
    const host = createLeader();
    host.mesh.members = ids.map((id) => member(id, id === "a" ? { link: "down" } : {}));
    pass(host, 2, 92, () => {
      refuse(host, "a");
      for (const id of ["b", "c"]) host.report(id);
    });
    expect(title(host)).toBe(`Agent rejected: ${why}. 2 of 3 nodes are usable, 1 is unknown`);
    host.overview.onMeshEvent({ type: "connected", nodeId: "a", role: "agent" });
    host.mesh.members = ids.map((id) => member(id));
    host.report("a");
    host.at(93);
    expect([title(host), firing(host)]).toEqual(["All 3 nodes are usable", []]);
  });

  it("are down once they stop trying, but not while their address is blocked", () => {
    const host = createLeader();
    host.mesh.members = [member("a", { link: "down" }), member("b"), member("c")];
    refuse(host, "a");
    pass(host, 2, 102, () => host.overview.onMeshEvent({ type: "blocked", address: addressOf("a") }));
    expect(host.overview.node("a")?.state).toBe("unknown");
    pass(host, 112, 162, () => host.overview.onMeshEvent({ type: "blocked", address: "10.9.9.9" }));
    expect([host.overview.node("a")?.state, firing(host)]).toEqual([
      "offline",
      expect.arrayContaining(["node_down"]),
    ]);
    expect(firing(host)).not.toContain("agent_refused");
  });

  it("end the alert of a node that was down and comes back with a wrong key", () => {
    const host = createLeader();
    host.mesh.members = [member("a", { link: "down" }), member("b"), member("c")];
    pass(host, 2, 22);
    expect(firing(host)).toEqual(["node_down"]);
    pass(host, 23, 33, () => refuse(host, "a"));
    expect(firing(host)).toEqual([]);
  });
});

it("Strangers change nothing, whatever names they use", () => {
  const host = createLeader();
  host.mesh.members = ids.map((id) => member(id, { link: "down" }));
  pass(host, 2, 62, () => {
    for (const id of [...ids, "new"]) refuse(host, id, "10.9.9.9");
  });
  expect([title(host), host.overview.gate().state]).toEqual([
    "3 of 3 nodes need attention, training is paused",
    "paused",
  ]);
});

it("A refusal says nothing of a node that is connected", () => {
  const host = createLeader();
  refuse(host, "a");
  host.at(10);
  expect(title(host)).toBe("All 3 nodes are usable");
});

it("A second host with a name is told, but not an agent that meets its own old connection", () => {
  const host = createLeader();
  refuse(host, "a", null, taken);
  refuse(host, "b", null, taken);
  host.at(4);
  expect(title(host)).toBe("All 3 nodes are usable");
  host.overview.onMeshEvent({ type: "connected", nodeId: "b", role: "agent" });
  host.at(10);
  expect(title(host)).toBe("Agent rejected: two hosts use node ID a. All 3 nodes are usable");
});
