import { describe, expect, it } from "vitest";
import type { OpenFault } from "../faults/fault.ts";
import type { Alert } from "./alert.ts";
import { decodeFrame, encodeFrame } from "./frame-codec.ts";
import type { LeaderView } from "./leader-view.ts";
import type { Notification } from "./notification.ts";
import { packedViewSchema, packView, unpackView } from "./packed-view.ts";

const component = { score: 100, weight: 0.25, known: true, detail: "" };
const empty: LeaderView = {
  gate: { state: "running", reasons: [], quietSeconds: null },
  score: {
    score: 100,
    level: "HEALTHY",
    partial: false,
    reasons: [],
    components: {
      nodeAvailability: component,
      circuitHealth: component,
      errorRate: component,
      recovery: component,
    },
  },
  counts: { total: 0, takeWork: 0, unknown: 0, gpus: 0, usableGpus: 0 },
  faults: [],
  nodes: [],
  alerts: [],
  notifications: [],
  omitted: 0,
  isSettled: true,
};

function silent(id: string): OpenFault {
  return {
    kind: "node_down",
    subject: "node",
    severity: "critical",
    summary: "is not responding",
    action: `Check the node's power and network, then its agent. If it was permanently removed: ringrift retire ${id}`,
    ageSeconds: 1234,
  };
}

/** A cluster of which every node is dead. */
function dead(count: number, faultOf = silent): LeaderView {
  const ids = Array.from({ length: count }, (_, index) => `h100-${index}`);
  return {
    ...empty,
    nodes: ids.map((id) => ({
      id,
      role: "agent",
      state: "offline",
      stoppedSeconds: 1234,
      faults: [faultOf(id)],
    })),
    alerts: ids.map(
      (node, index): Alert => ({
        ...faultOf(node),
        since: 1_800_000_000,
        told: true,
        notification: null,
        id: `k3j4h5${1000 + index}`,
        node,
        state: "firing",
        presentSeconds: 1234,
        goneSeconds: null,
        returns: 0,
        explainedBy: "k3j4h5g6f7",
      }),
    ),
  };
}

describe("the leader's view on its way", () => {
  it("can be of an older leader that tells nobody of alerts", () => {
    const { notifications, alerts, ...older } = packView(dead(1));
    const ofOldFields = alerts.map((alert) => alert.slice(0, -1));
    const view = unpackView(packedViewSchema.parse({ ...older, alerts: ofOldFields }));
    expect(view.notifications).toEqual([]);
    expect(view.alerts).toMatchObject([{ node: "h100-0", notification: null }]);
  });

  it("comes out as it went in", () => {
    const told: Notification = {
      ...silent("h100-2"),
      id: "k3j4h51002",
      node: "h100-2",
      since: 1_800_000_000,
      grownAt: 2,
      nodes: 1,
      names: ["h100-2"],
      lastedSeconds: 1234,
      isOver: false,
      deliveries: [{ receiver: "slack", state: "told", nodes: 1, severity: "critical", at: 3 }],
    };
    const view = { ...dead(3), faults: [silent("x")], notifications: [told] };
    expect(unpackView(packView(view))).toEqual(view);
    // The notification log would not fit into their frame.
    expect(packView({ ...view, notifications: [{ ...told, members: [] }] })).toEqual(packView(view));
    // Older servers reject a longer list.
    const crowded = packView({ ...view, notifications: Array(1000).fill(told) });
    expect(packedViewSchema.parse(crowded).notifications).toHaveLength(100);
  });

  it.each(["gpu-7", "a1", "NODE-7", "NODE"])("keeps words of a text of %s that look like a name", (id) => {
    const summary = `NODE_EXPORTER of ${id} is not running`;
    const view = dead(1, () => ({ ...silent(id), summary, action: "Start NODE_EXPORTER." }));
    const nodes = view.nodes.map((node) => ({ ...node, id }));
    const ofNode = { ...view, nodes, alerts: view.alerts.map((alert) => ({ ...alert, node: id })) };
    expect(unpackView(packedViewSchema.parse(packView(ofNode)))).toEqual(ofNode);
  });

  it("has a text for older servers that puts the name where the node's name was, and nowhere else", () => {
    const summary = "NODE_EXPORTER of h100-0 is not running";
    const { texts } = packView(dead(1, (id) => ({ ...silent(id), summary })));
    const read = texts[0]?.[2].replaceAll("NODE", "h100-0") ?? "";
    expect(read.replace(/\p{Cf}/gu, "")).toBe(summary);
  });

  it("fits into one frame with 1,500 dead nodes and all their alerts", () => {
    const view = dead(1500);
    const text = encodeFrame({ type: "leader_view", term: 1, view: packView(view) });
    const frame = decodeFrame(text);
    expect(frame).toMatchObject({ type: "leader_view" });
    expect(unpackView(packView(view))).toEqual(view);
  });

  it("has all alerts of 700 nodes that are broken in different ways", () => {
    const view = dead(700, (id) => ({ ...silent(id), evidence: `${id}: 91 °C, slows down at 87 °C` }));
    const packed = packView(view);
    expect(decodeFrame(encodeFrame({ type: "leader_view", term: 1, view: packed }))).toHaveProperty("type");
    expect(unpackView(packed)).toEqual(view);
  });

  it("has all alerts and our own drains though people drained 2,000 nodes and hundreds came back", () => {
    const view = dead(700, (id) => ({ ...silent(id), evidence: `${id}: 91 °C, slows down at 87 °C` }));
    const names = Array.from({ length: 2000 }, (_, index) => `h100-${index}`);
    const reason = "maintenance of the cooling in rack r12";
    const drains = names.map((node, index) => ({
      ...{ node, scheduler: "slurm" as const, by: "anna", reason, since: 1_800_000_000, jobs: 0, jobIds: [] },
      alert: index < 1980 ? null : "k3f9x2m1aa",
    }));
    const past = names.map((node) => ({ node, drainedAt: [1_800_000_000], backAt: null, byPerson: false }));
    const undrained = names.slice(0, 200).map((node) => ({ node, why: "many_ill", reason: "x".repeat(400) }));
    const returned = names.map((node) => [node, 3600] as const);
    const whole = { ...view, recovery: { isKnown: true, drains, past, undrained }, returned };
    const packed = packedViewSchema.parse(packView(whole));
    expect(decodeFrame(encodeFrame({ type: "leader_view", term: 1, view: packed }))).toHaveProperty("type");
    const { alerts, recovery } = unpackView(packed);
    expect(alerts).toHaveLength(700);
    expect(recovery?.drains.slice(0, 20)).toEqual(drains.slice(1980));
    // The next leader does not take those that are left out for new ones.
    expect(recovery?.isKnown).toBe(false);
    expect(recovery?.past.at(-1)).toEqual(past.at(-1));
  });

  it("fits with 10,000 nodes that are broken in different ways, and says how many are left out", () => {
    const view = dead(10_000, (id) => ({ ...silent(id), evidence: `${id} ${"x".repeat(100)}` }));
    const packed = packView(view);
    expect(decodeFrame(encodeFrame({ type: "leader_view", term: 1, view: packed }))).toHaveProperty("type");
    expect(packed.omitted).toBe(10_000 - packed.nodes.length);
    expect(packed.alerts.length).toBeGreaterThan(300);
    expect(packedViewSchema.safeParse(packed).success).toBe(true);
  });

  it("keeps the texts of nodes with names that are part of other words", () => {
    const view = dead(1);
    const [node] = view.nodes;
    const named = { ...view, alerts: [], nodes: [{ ...node, id: "power" }] } as LeaderView;
    expect(unpackView(packView(named))).toEqual(named);
  });
});
