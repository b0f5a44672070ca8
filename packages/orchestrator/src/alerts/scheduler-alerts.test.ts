import type { NodeHealth } from "@ringrift/protocol";
import type { SchedulerReading } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import type { AlertFacts } from "./alert-facts.ts";
import { down, fault, heard, type Timeline, timeline } from "./alerts.test.kit.ts";

const fleet = (...first: NodeHealth[]): NodeHealth[] =>
  Array.from({ length: 8 }, (_, index) => first[index] ?? heard(`n${index}`));
const reads = (reading: SchedulerReading): Partial<AlertFacts> => ({
  schedulers: new Map([["slurm", reading]]),
});
/** The first nodes are out of service by Slurm's doing, and the next ones by an operator's. */
const out = (removed: number, drained: number = 0): Partial<AlertFacts> =>
  reads({
    state: "listed",
    unavailable: new Map(
      Array.from({ length: removed + drained }, (_, index) => [
        `n${index}`,
        index < removed ? "Prolog error" : null,
      ]),
    ),
  });
const fired = ({ told }: Timeline): string[] =>
  told.flatMap((each) => /^ALERT_FIRING (.*)/.exec(each)?.[1] ?? []);
const healthy = (): NodeHealth[] => fleet();

it.each([
  [0, 8, []],
  [2, 0, ["node_out_of_service", "node_out_of_service"]],
  [3, 0, ["nodes_out_of_service"]],
  [1, 7, ["nodes_out_of_service"]],
])("%i removed and %i drained nodes of 8 raise %j after 3 minutes", (removed, drained, expected) => {
  const cluster = timeline();
  cluster.run(175, healthy, out(removed, drained));
  expect(fired(cluster)).toEqual([]);
  cluster.run(10, healthy, out(removed, drained));
  expect(fired(cluster)).toEqual(expected);
});

it("maintenance on all other nodes does not make an earlier removal critical", () => {
  const cluster = timeline();
  cluster.run(200, healthy, out(1));
  cluster.run(400, healthy, out(1, 7));
  expect(fired(cluster)).toEqual(["node_out_of_service"]);
});

it.each([
  ["a filling disk", heard("n0", [fault("disk_filling")]), true],
  ["a lost GPU", heard("n0", [fault("gpu_lost")]), false],
  ["a failed repair", heard("n0", [fault("repair_failed")]), false],
  ["an outage", down("n0", 30), false],
])("the removal of a node with %s raises an alert: %s", (_, node, expected) => {
  const cluster = timeline();
  cluster.run(1000, () => fleet(node), out(1));
  expect(fired(cluster).includes("node_out_of_service")).toBe(expected);
});

it.each<[string, Partial<AlertFacts>]>([
  ["has not been read", {}],
  ["denies the listing", reads({ state: "forbidden" })],
  ["is not responding", reads({ state: "unresponsive", error: "timed out" })],
])("alerts keep their IDs and their group while Slurm %s", (_, facts) => {
  const cluster = timeline();
  const links = (): unknown => cluster.alerts.map(({ id, state, explainedBy }) => [id, state, explainedBy]);
  cluster.run(200, healthy, out(3));
  const before = links();
  cluster.changeLeader(5);
  cluster.run(170, healthy, facts);
  cluster.run(200, healthy, out(3));
  expect(links()).toEqual(before);
  expect(cluster.told).toEqual(["ALERT_FIRING nodes_out_of_service"]);
});

it("a missing permission is no outage", () => {
  const cluster = timeline();
  cluster.run(400, healthy, reads({ state: "forbidden" }));
  expect(cluster.alerts).toEqual([]);
});

it("a node that stays out after its group has returned gets its own alert, and the group has not recovered", () => {
  const cluster = timeline();
  cluster.run(200, healthy, out(3));
  cluster.run(55, healthy, out(1));
  expect(fired(cluster)).toEqual(["nodes_out_of_service"]);
  cluster.run(10, healthy, out(1));
  expect(fired(cluster)).toEqual(["nodes_out_of_service", "node_out_of_service"]);
  expect(cluster.alerts.find(({ node }) => node === null)).toMatchObject({
    resolution: "removed",
    resolutionReason: "1 node is not back in service in Slurm.",
  });
});

it("a group whose nodes were forgotten has not recovered", () => {
  const cluster = timeline();
  cluster.run(200, healthy, out(3));
  cluster.run(2, () => fleet().slice(3), out(0));
  expect(cluster.alerts.map(({ resolution }) => resolution)).toEqual(Array(4).fill("removed"));
});

it("a group that ends because its nodes went down has not recovered", () => {
  const cluster = timeline();
  cluster.run(200, healthy, out(3));
  cluster.run(5, () => fleet(down("n0", 30), down("n1", 30), down("n2", 30)), out(3));
  expect(cluster.alerts.find(({ kind }) => kind === "nodes_out_of_service")?.resolution).toBe("removed");
});

it("a brief removal does not delay the resolution of a later one", () => {
  const cluster = timeline();
  for (const seconds of [20, 200]) {
    cluster.run(seconds, healthy, out(1));
    cluster.run(2, healthy, out(0));
  }
  expect(cluster.alerts).toMatchObject([{ state: "resolved", resolution: "recovered" }]);
});
