import { type Alert, faultCatalog } from "@ringrift/protocol";
import { alertDelaySeconds, isShareable } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import { alert } from "../notification.test.kit.ts";
import { Leader } from "./leader.test.kit.ts";

/** An alert at the end of its delay. */
function fault(node: string, fields: Partial<Alert> = {}): Alert {
  const base = alert(node, { id: node, kind: "port_down", subject: "port:mlx5_4/1", ...fields });
  const seconds = alertDelaySeconds(base) ?? 0;
  return { ...base, ageSeconds: seconds, presentSeconds: seconds };
}

function cluster(racks: Readonly<Record<string, string | null>> = { a: "r1", b: "r1", c: "r2" }): Leader {
  const leader = new Leader();
  leader.nodes = Object.entries(racks).map(([id, rack]) => ({
    id,
    labels: rack ? { rack } : {},
    faults: [],
  }));
  return leader;
}

/** Node b has seen the fault, but has not confirmed it. */
function suspect(leader: Leader, kind = "port_down", ageSeconds = 0): void {
  const faults = [fault("b", { kind, severity: "info" })].map((each) => ({ ...each, ageSeconds }));
  leader.nodes = leader.nodes.map((node) => (node.id === "b" ? { ...node, faults } : node));
}

function secondsUntilNotified(leader: Leader, first: Alert = fault("a")): number {
  leader.fire(first);
  leader.run(200);
  return Number.parseInt(leader.messages[0] ?? "", 10);
}

it("delays a single port only until every other node has run its check", () => {
  expect(secondsUntilNotified(cluster())).toBe(11);
  expect(secondsUntilNotified(cluster({ a: "r1" }))).toBe(2);
});

it("does not delay a single fault with a long or a shortened alert delay", () => {
  expect(secondsUntilNotified(cluster(), fault("a", { kind: "gpu_overheating" }))).toBe(2);
  expect(secondsUntilNotified(cluster(), fault("a", { alertAfterSeconds: 10 }))).toBe(2);
});

it.each(Object.keys(faultCatalog).filter(isShareable))(
  "waits at most 45 s for a critical %s on another node",
  (kind) => {
    const leader = cluster();
    suspect(leader, kind);
    expect(secondsUntilNotified(leader, fault("a", { kind }))).toBe(46);
  },
);

it("does not wait for an old note on another node, for a GPU loss or with a fault that began long ago", () => {
  for (const [first, age, seconds] of [
    [fault("a"), 3600, 11],
    [fault("a", { kind: "gpu_lost" }), 0, 2],
    [{ ...fault("a"), ageSeconds: 100 }, 0, 2],
  ] as const) {
    const leader = cluster();
    suspect(leader, first.kind, age);
    expect(secondsUntilNotified(leader, first)).toBe(seconds);
  }
});

it("sends nodes that are too few for an incident together, once the last one fires", () => {
  const leader = cluster({ a: null, b: null });
  suspect(leader);
  leader.fire(fault("a"));
  leader.run(34);
  leader.fire(fault("b"));
  leader.run(2);
  expect(leader.listed()).toEqual(["new a,b"]);
});

it("sends a file that the servers reject at their own polls once", () => {
  const leader = cluster();
  const rejected = (node: string): Alert => fault(node, { kind: "reload_rejected", severity: "warning" });
  suspect(leader, "reload_rejected");
  leader.fire(rejected("a"));
  leader.run(29);
  leader.fire(rejected("b"));
  leader.run(400);
  expect(leader.listed()).toEqual(["new a,b"]);
});

it("sends a waiting alert with another fault of its node", () => {
  const leader = cluster();
  suspect(leader);
  leader.fire(fault("a"));
  leader.run(40);
  leader.fire(alert("a", { id: "gpu" }));
  leader.run(2);
  expect(leader.listed()).toEqual(["new gpu,a"]);
});

it.each<[string, Alert, number, string]>([
  ["the same port in its rack", fault("b"), 200, "grown b,a"],
  ["another port", fault("b", { subject: "port:mlx5_5/1" }), 200, "new b"],
  ["another rack", fault("c"), 200, "new c"],
  ["a failure after 5 minutes", fault("b"), 310, "new b"],
])("after the group window, handles %s", (_, next, seconds, expected) => {
  const leader = cluster();
  leader.fire(fault("a"));
  leader.run(seconds);
  leader.fire(next);
  leader.run(60);
  expect(leader.listed()).toEqual(["new a", expected]);
});
