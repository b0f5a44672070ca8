import type { NodeHealth } from "@ringrift/protocol";
import { describe, expect, it } from "vitest";
import { down, fault, heard, timeline, unheard } from "./alerts.test.kit.ts";

const racks = 10;
const perRack = 20;

type Fields = Partial<NodeHealth>;

/**
 * 200 nodes in racks r0 to r9, two racks to a switch. `silence` gives the seconds that each has
 * been down; null for a node that answers.
 */
function cluster(silence: (rack: number, place: number) => number | null, fields: Fields = {}): NodeHealth[] {
  return Array.from({ length: racks * perRack }, (_, index) => {
    const rack = Math.floor(index / perRack);
    const labels = { switch: `s${Math.floor(rack / 2)}`, rack: `r${rack}` };
    const downSeconds = silence(rack, index % perRack);
    const node = { labels, provider: "own", ...fields };
    const id = `gpu-${`${index}`.padStart(3, "0")}`;
    return downSeconds === null ? heard(id, [], node) : down(id, downSeconds, node);
  });
}

describe("nodes that stop at the same time", () => {
  it("are one alert that names their rack, though the servers find them one after another", () => {
    const time = timeline();
    time.run(60, (second) =>
      cluster((rack, place) => (rack === 3 && place < 2 * second ? second + 20 : null)),
    );
    expect(time.told).toEqual(["ALERT_FIRING nodes_down_together"]);
    const [alert] = time.alerts;
    expect(alert).toMatchObject({
      node: null,
      severity: "critical",
      subject: "nodes:gpu-060",
      summary: "20 nodes went down together, all in rack r3",
    });
    expect(time.alerts.filter(({ explainedBy }) => explainedBy === alert?.id)).toHaveLength(20);
  });

  it("are also one alert if down detection was first suspended for a mass failure", () => {
    const time = timeline();
    const waiting = { clusterFaults: [fault("many_nodes_silent", { subject: "cluster" })] };
    time.run(
      30,
      (second) => cluster((rack, place) => (rack === 3 && place < 2 ? second + 8 : null)),
      waiting,
    );
    expect(time.told).toEqual([]);
    time.run(30, (second) => cluster((rack) => (rack === 3 ? second + 38 : null)));
    expect(time.told).toEqual(["ALERT_FIRING nodes_down_together"]);
  });

  it("fire individually if the other agents have returned", () => {
    const time = timeline();
    const waiting = { clusterFaults: [fault("many_nodes_silent", { subject: "cluster" })] };
    const two = (second: number) => cluster((rack, place) => (rack === 3 && place < 2 ? second + 8 : null));
    time.run(30, two, waiting);
    time.run(1, (second) => two(second + 30));
    expect(time.told).toEqual(["ALERT_FIRING node_down", "ALERT_FIRING node_down"]);
  });

  it("do not affect the alert of a node that was already down", () => {
    const time = timeline();
    const nodes = (second: number) => [
      ...cluster((rack, place) => (rack === 3 && place < 2 ? second + 8 : null)),
      down("gpu-old", second + 300),
    ];
    time.run(20, () => [down("gpu-old", 300)]);
    time.run(30, nodes, { clusterFaults: [fault("many_nodes_silent", { subject: "cluster" })] });
    expect(time.told).toEqual(["ALERT_FIRING node_down"]);
    expect(time.alerts.find(({ node }) => node === "gpu-old")?.explainedBy).toBeNull();
  });

  const summaries: readonly [string, (rack: number, place: number) => boolean, string, Fields?][] = [
    ["two racks", (rack) => rack === 3 || rack === 4, "40 nodes went down together, all in racks r3 and r4"],
    ["all racks of a switch", (rack) => rack < 2, "40 nodes went down together, all in switch s0"],
    [
      "a part of a rack",
      (rack, place) => rack === 7 && place < 5,
      "5 nodes went down together, all in rack r7",
    ],
    [
      "a rack and one node elsewhere",
      (rack, place) => rack === 7 || (rack === 1 && place === 0),
      "21 nodes went down together, 20 of them in rack r7",
    ],
    [
      "many racks",
      (rack) => rack !== 0 && rack !== 2 && rack < 7,
      "100 nodes went down together, all in racks r1, r3, r4, r5 and r6",
    ],
    [
      "nodes that share nothing",
      (rack, place) => rack % 3 === 0 && place === rack,
      "4 nodes went down together, with no label in common",
    ],
    [
      "nodes without labels",
      (rack) => rack === 1,
      "20 nodes went down together, with no label in common",
      { labels: {} },
    ],
    ["all nodes", () => true, "All 200 nodes went down together"],
  ];
  it.each(summaries)("say what they have in common: %s", (_name, isSilent, summary, fields) => {
    const time = timeline();
    time.run(1, () => cluster((rack, place) => (isSilent(rack, place) ? 10 : null), fields));
    expect(time.alerts[0]?.summary).toBe(summary);
  });

  it("have a rack in common although the servers in it have no label", () => {
    const time = timeline();
    const nodes = cluster((rack, place) => (rack === 3 && place < 3 ? 10 : null));
    time.run(1, () => [...nodes, down("coord-1", 10, { role: "server" })]);
    expect(time.alerts[0]?.summary).toBe("4 nodes went down together, 3 of them in rack r3");
  });

  it("are alerts of their own when there are only two, or when they stopped more than a minute apart", () => {
    const two = timeline();
    two.run(20, (second) => cluster((rack, place) => (rack === 3 && place < 2 ? second + 8 : null)));
    expect(two.told).toEqual(["ALERT_FIRING node_down", "ALERT_FIRING node_down"]);
    const apart = timeline();
    apart.run(20, (second) =>
      cluster((rack, place) => (rack === 3 && place < 3 ? second + 30.5 * place : null)),
    );
    expect(apart.told).toHaveLength(3);
    expect(apart.told).not.toContain("ALERT_FIRING nodes_down_together");
  });

  it("exclude a node that stopped more than 1 minute before the others", () => {
    const time = timeline();
    const silences = [70, 50, 9, 8];
    time.run(30, (second) =>
      cluster((rack, place) => (rack === 3 && place < 4 ? second + (silences[place] ?? 0) : null)),
    );
    expect(time.told.toSorted()).toEqual(["ALERT_FIRING node_down", "ALERT_FIRING nodes_down_together"]);
    expect(time.alerts[0]?.evidence).toBe("Currently down: gpu-061, gpu-062, gpu-063");
  });

  it("are alerts of their own when most of them are servers, which may be restarted in turn", () => {
    const time = timeline();
    const server = (id: string, second: number) =>
      down(id, second + 8, { role: "server", faults: [fault("server_down", { ageSeconds: second + 8 })] });
    time.run(150, (second) => [
      ...["coord-1", "coord-2", "coord-3"].map((id) => server(id, second)),
      ...["gpu-1", "gpu-2"].map((id) => down(id, second + 8)),
    ]);
    expect(time.told).not.toContain("ALERT_FIRING nodes_down_together");
    expect(time.told).toHaveLength(5);
  });

  it("are two alerts when two racks stop ten minutes apart", () => {
    const time = timeline();
    time.run(30, (second) => cluster((rack) => (rack === 3 ? second + 600 : rack === 5 ? second + 8 : null)));
    expect(time.told).toEqual(["ALERT_FIRING nodes_down_together", "ALERT_FIRING nodes_down_together"]);
  });
});

describe("the alert of nodes that stopped together", () => {
  it("is only a warning once every agent among them is back", () => {
    const time = timeline();
    const server = (second: number) => down("coord-1", second + 8, { role: "server" });
    const agents = (second: number, isDown: boolean) =>
      ["a", "b", "c"].map((id) => (isDown ? down(id, second + 8) : heard(id)));
    time.run(20, (second) => [server(second), ...agents(second, true)]);
    expect(time.alerts[0]).toMatchObject({ kind: "nodes_down_together", severity: "critical" });
    time.run(5, (second) => [server(second + 20), ...agents(second, false)]);
    expect(time.alerts.find(({ kind }) => kind === "nodes_down_together")).toMatchObject({
      severity: "warning",
      evidence: "Currently down: coord-1",
    });
  });

  const rackDown = (first: number) => (second: number) =>
    cluster((rack, place) => (rack === 3 && place >= first ? second + 100 : null));

  it("keeps its ID and summary while nodes return, and lists those that are still down", () => {
    const time = timeline();
    time.run(30, rackDown(0));
    const [before] = time.alerts;
    time.run(30, rackDown(17));
    expect(time.alerts[0]).toMatchObject({
      id: before?.id,
      state: "firing",
      summary: "20 nodes went down together, all in rack r3",
      evidence: "Currently down: gpu-077, gpu-078, gpu-079",
    });
    expect(time.told).toHaveLength(1);
  });

  it("resolves once when its nodes return one by one", () => {
    const time = timeline();
    time.run(30, rackDown(0));
    for (let back = 1; back <= 20; back += 1) time.run(20, rackDown(back));
    expect(time.told).toEqual(["ALERT_FIRING nodes_down_together", "ALERT_RESOLVED nodes_down_together"]);
  });

  it("resolves when fewer than 3 nodes remain for 1 minute, whose alerts keep their ID and age", () => {
    const time = timeline();
    time.run(30, rackDown(0));
    const before = time.alerts.find(({ node }) => node === "gpu-079");
    time.run(61, rackDown(18));
    expect(time.told).toHaveLength(1);
    time.run(1, rackDown(18));
    expect(time.told.slice(1)).toEqual([
      "ALERT_RESOLVED nodes_down_together",
      "ALERT_FIRING node_down",
      "ALERT_FIRING node_down",
    ]);
    const after = time.alerts.find(({ node }) => node === "gpu-079");
    expect(after).toMatchObject({
      id: before?.id,
      explainedBy: null,
      ageSeconds: (before?.ageSeconds ?? 0) + 62,
    });
    time.run(1300, rackDown(20));
    expect(time.told).toHaveLength(6);
    expect(time.alerts).toEqual([]);
  });

  it("fires again if the rack soon fails again", () => {
    const time = timeline();
    time.run(30, rackDown(0));
    const [before] = time.alerts;
    time.run(60, rackDown(20));
    time.run(30, (second) => cluster((rack) => (rack === 3 ? second + 8 : null)));
    expect(time.alerts[0]).toMatchObject({ state: "firing", returns: 1 });
    expect(time.alerts[0]?.id).not.toBe(before?.id);
    expect(time.told).toEqual([
      "ALERT_FIRING nodes_down_together",
      "ALERT_RESOLVED nodes_down_together",
      "ALERT_FIRING nodes_down_together",
    ]);
  });

  it("counts only the nodes that stop the second time", () => {
    const time = timeline();
    time.run(30, rackDown(0));
    time.run(60, rackDown(20));
    time.run(30, (second) => cluster((rack, place) => (rack === 3 && place >= 15 ? second + 8 : null)));
    expect(time.alerts[0]?.summary).toBe("5 nodes went down together, all in rack r3");
  });

  const firstSights: readonly [string, () => readonly NodeHealth[]][] = [
    ["has not heard its nodes", () => cluster(() => null).map(({ id }) => unheard(id))],
    ["knows no node", () => []],
  ];
  it.each(firstSights)("stays as it is while a server that has just started %s", (_name, nodes) => {
    const time = timeline();
    time.run(30, rackDown(0));
    const before = time.alerts;
    time.changeLeader(10);
    time.run(59, nodes, { isSettled: false });
    time.run(30, rackDown(0));
    expect(time.alerts.map(({ id }) => id)).toEqual(before.map(({ id }) => id));
    expect(time.alerts[0]?.summary).toBe(before[0]?.summary);
    expect(time.told).toHaveLength(1);
  });

  it("inhibits the node's alert, which inhibits its component alerts", () => {
    const time = timeline();
    const lost = fault("gpu_lost", { subject: "gpu:1" });
    time.run(20, () =>
      cluster(() => null).map((node) => (node.id === "gpu-060" ? { ...node, faults: [lost] } : node)),
    );
    time.run(20, rackDown(0));
    const [together] = time.alerts;
    const ofNode = time.alerts.filter(({ node }) => node === "gpu-060");
    const nodeDown = ofNode.find(({ kind }) => kind === "node_down");
    expect(nodeDown?.explainedBy).toBe(together?.id);
    expect(ofNode.find(({ kind }) => kind === "gpu_lost")?.explainedBy).toBe(nodeDown?.id);
  });
});
