import type { ListedEvent } from "@ringrift/protocol";
import { expect, it } from "vitest";
import { eventRows } from "./incident-rows.ts";

type Occurrence = readonly [name: string, data: ListedEvent["data"], time?: number];

const fault = {
  kind: "port_down",
  subject: "port:mlx5_0",
  severity: "critical",
  summary: "down",
  action: "",
};
const rack = { ...fault, alertId: "rack", kind: "shared_fault" };
const port = (nodeId: string, more = {}) => ({ ...fault, alertId: `port-${nodeId}`, nodeId, ...more });
const member = (node: string): Occurrence => ["ALERT_RESOLVED", port(node, { explainedBy: "rack" })];
const down = (nodeId: string, time: number, reason = "silent"): Occurrence => [
  "NODE_DOWN",
  { nodeId, reason },
  time,
];

function rowsOf(...occurrences: readonly Occurrence[]): string[] {
  const events = occurrences.map(([name, data, time], seq): ListedEvent => {
    return { seq, emitter: "s", start: 1, number: seq, epoch: null, time: time ?? 100 * seq, name, data };
  });
  return eventRows(events).map(({ name, data, members = [] }) =>
    [name, data.alertId ?? data.nodeId, ...members.map((each) => each.data.nodeId)].join(" "),
  );
}

it("folds the members of an incident into its rows, including one that fired first", () => {
  expect(
    rowsOf(["ALERT_FIRING", port("a")], ["ALERT_FIRING", rack], member("a"), member("b"), [
      "ALERT_RESOLVED",
      rack,
    ]),
  ).toEqual(["ALERT_FIRING rack a b", "ALERT_RESOLVED rack a b"]);
});

it("keeps a member node's other faults, and a port that stays down after the incident", () => {
  const xid = { ...fault, alertId: "xid", nodeId: "a", kind: "gpu_lost" };
  expect(
    rowsOf(
      ["ALERT_FIRING", xid],
      ["ALERT_RESOLVED", { ...xid, alertId: "slow", explainedBy: "xid" }],
      member("a"),
      ["ALERT_RESOLVED", rack],
      ["ALERT_FIRING", port("b")],
    ),
  ).toEqual(["ALERT_FIRING xid", "ALERT_RESOLVED slow", "ALERT_RESOLVED rack a", "ALERT_FIRING port-b"]);
});

it("keeps members whose incident is not listed", () => {
  expect(rowsOf(member("a"))).toEqual(["ALERT_RESOLVED port-a"]);
});

it("joins nodes that go down together, but not later or for another reason", () => {
  expect(rowsOf(down("a", 0), down("b", 1), down("x", 2, "refused"), down("c", 3), down("d", 61))).toEqual([
    "NODE_DOWN x",
    "NODE_DOWN 3 nodes a b c",
    "NODE_DOWN d",
  ]);
  expect(rowsOf(down("a", 0), down("a", 1), down("a", 2))).toHaveLength(3);
});
