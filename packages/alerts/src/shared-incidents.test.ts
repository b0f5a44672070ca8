import type { Alert, FaultKind, NodeHealth, OpenFault } from "@ringrift/protocol";
import { expect, it } from "vitest";
import { down, fault, heard, type Timeline, timeline, unheard } from "./alerts.test.kit.ts";

type Faults = (rack: number, place: number, second: number) => OpenFault | false;
type Labels = (rack: number, place: number) => Record<string, string>;

const topology: Labels = (rack) => ({ rack: `r${rack}`, zone: `z${Math.floor(rack / 2)}` });
const port = (adapter: number = 4): OpenFault => fault("port_down", { subject: `port:mlx5_${adapter}/1` });
const rack3: Faults = (rack) => rack === 3 && port();
const wholeRack = "mlx5_4 is down on 18 of 18 nodes in rack r3";

/** 4 racks of 18 nodes, two racks to a zone. */
function cluster(faults: Faults, labelsAt: Labels = topology): (second: number) => NodeHealth[] {
  const healthy = Array.from({ length: 72 }, (_, index) =>
    heard(`gpu-${index}`, [], { labels: labelsAt(Math.floor(index / 18), index % 18) }),
  );
  return (second) =>
    healthy.map((node, index) => {
      const found = faults(Math.floor(index / 18), index % 18, second);
      if (found === false) return node;
      return found.kind === "node_down"
        ? down(node.id, found.ageSeconds, { labels: node.labels })
        : { ...node, faults: [found] };
    });
}

function after(seconds: number, faults: Faults, labels?: Labels): Timeline {
  const time = timeline();
  time.run(seconds, cluster(faults, labels));
  return time;
}

const top = ({ alerts }: Timeline): Alert[] =>
  alerts.filter(({ state, explainedBy }) => state === "firing" && explainedBy === null);
const listed = (time: Timeline): string[] => top(time).map(({ node, summary }) => node ?? summary);
const fired = ({ told }: Timeline): string[] => told.filter((event) => event.startsWith("ALERT_FIRING"));

it.each<[FaultKind, number, string]>([
  ["node_down", 0, "18 nodes went down together, all in rack r3"],
  ["node_down", 10, "18 nodes went down together, all in rack r3"],
  ["node_down", 35, "10 nodes went down together, all in rack r3"],
  ["port_down", 0, "Network ports are down on 18 of 18 nodes in rack r3"],
  ["port_down", 10, "Network ports are down on 18 of 18 nodes in rack r3"],
  ["nvlink_fabric_error", 0, "The NVLink fabric has errors on 18 of 18 nodes in rack r3"],
  ["gpu_overheating", 5, "GPUs are overheating on 18 of 18 nodes in rack r3"],
  ["gpu_slowed", 10, "GPUs are throttled on 18 of 18 nodes in rack r3"],
])("%s on the nodes of a rack, %d s apart, is one alert", (kind, gap, summary) => {
  const time = after(330, (rack, place, second) => {
    const ageSeconds = second - place * gap;
    return rack === 3 && ageSeconds >= 0 && fault(kind, { ageSeconds });
  });
  expect(listed(time)).toEqual([summary]);
});

it("fires when its first member would have, and records only its own event", () => {
  const time = after(30, rack3);
  expect(time.told).toEqual([]);
  time.run(1, cluster(rack3));
  expect(time.told).toEqual(["ALERT_FIRING shared_fault"]);
  expect(top(time)).toMatchObject([{ summary: wholeRack, subject: "port_down:mlx5_4/1@rack=r3" }]);
});

it.each<[string, Faults, number, Labels?]>([
  ["two racks of one zone", (rack) => rack >= 2 && port(), 2],
  ["three ports in three racks", (rack, place) => rack < 3 && place === 0 && port(), 3],
  [
    "a rack and one more port in its zone",
    (rack, place) => (rack === 3 || (rack === 2 && place === 0)) && port(),
    2,
  ],
  [
    "a rack and one of two other nodes in its zone",
    (rack, place) => (rack === 3 || (rack === 2 && place === 0)) && port(),
    2,
    (rack, place) => ({ rack: `r${rack}`, zone: rack === 3 || (rack === 2 && place < 2) ? "a" : "b" }),
  ],
  ["different adapters in a rack", (rack, place) => rack === 3 && port(place % 3), 18],
  ["less than half of a rack", (rack, place) => rack === 3 && place < 8 && port(), 8],
  ["half of a rack", (rack, place) => rack === 3 && place < 9 && port(), 1],
  [
    "ports that failed minutes apart",
    (rack, place) => rack === 3 && { ...port(), ageSeconds: place * 60 },
    18,
  ],
  ["a rack with one old fault", (rack, place) => rack === 3 && { ...port(), ageSeconds: place ? 0 : 900 }, 2],
  ["lost GPUs in a rack", (rack) => rack === 3 && fault("gpu_lost", { ageSeconds: 60 }), 18],
  ["all racks", () => port(), 1],
  ["all nodes without labels", () => port(), 72, () => ({})],
  [
    "both switches of a rack",
    rack3,
    1,
    (rack, place) => ({ rack: `r${rack}`, switch: `s${rack}${place % 2}` }),
  ],
  [
    "racks of two nodes",
    (rack, place) => rack === 3 && place < 2 && port(),
    2,
    (rack, place) => ({ rack: `${rack}-${place >> 1}` }),
  ],
])("counts the alerts of %s", (_, faults, count, labels = topology) => {
  expect(top(after(35, faults, labels))).toHaveLength(count);
});

it("neither fires for a brief fault nor hides a lasting one meanwhile", () => {
  const one: Faults = (rack, place) => rack === 3 && place === 0 && port();
  const time = after(35, one);
  time.run(20, cluster(rack3));
  expect(listed(time)).toEqual(["gpu-54"]);
  time.run(20, cluster(one));
  expect(time.told).toEqual(["ALERT_FIRING port_down"]);
});

it("keeps its identity when the leader and the labels change, and adds a late node", () => {
  const time = after(35, (rack, place) => rack === 3 && place > 0 && port());
  const id = top(time)[0]?.id;
  time.changeLeader(3600);
  time.run(5, () => [], { isSettled: false });
  time.run(5, () => cluster(rack3)(0).map((node) => unheard(node.id)));
  time.run(
    35,
    cluster(rack3, (rack) => ({ rack: `new${rack}` })),
  );
  expect(top(time)).toMatchObject([{ id, summary: "mlx5_4 is down on 18 of 18 nodes in rack new3" }]);
  expect(time.told).toEqual(["ALERT_FIRING shared_fault"]);
});

it("groups firing alerts when their labels appear", () => {
  const time = after(35, rack3, () => ({}));
  time.run(1, cluster(rack3));
  expect(listed(time)).toEqual([wholeRack]);
});

it.each([
  [0, [], "recovered"],
  [1, ["gpu-54"], "removed"],
  [4, ["gpu-54", "gpu-55", "gpu-56", "gpu-57"], "removed"],
])("gives %d nodes that stay broken their own alerts", (broken, nodes, resolution) => {
  const time = after(35, rack3);
  time.run(
    180,
    cluster((rack, place, second) => rack === 3 && (place < broken || second < 3 * place) && port()),
  );
  expect(listed(time)).toEqual(nodes);
  expect(fired(time)).toHaveLength(1 + broken);
  expect(time.alerts.find(({ node }) => node === null)).toMatchObject({ summary: wholeRack, resolution });
});

it("fires twice for a switch that keeps flapping", () => {
  const time = after(800, (rack, place, second) => rack === 3 && (second + 200 - place) % 200 < 50 && port());
  expect(fired(time)).toEqual(["ALERT_FIRING shared_fault", "ALERT_FIRING shared_fault"]);
});

it.each([false, true])("follows its worst member, as a new alert if it was acknowledged: %s", (isHandled) => {
  const heat =
    (critical: number): Faults =>
    (rack, place) =>
      rack === 3 &&
      fault("gpu_overheating", { ageSeconds: 60, severity: place < critical ? "critical" : "warning" });
  const time = after(2, heat(0));
  const { id = "", severity } = top(time)[0] ?? {};
  time.run(2, cluster(heat(1)), { handled: () => new Set(isHandled ? [id] : []) });
  expect([severity, ...top(time).map((alert) => alert.severity)]).toEqual(["warning", "critical"]);
  expect(top(time)[0]?.id !== id).toBe(isHandled);
});

it.each([
  [1, 0, "The fault remains on gpu-54, and is now reported separately."],
  [1, 1, "The fault remains on gpu-54, where it is acknowledged or silenced."],
  [
    2,
    1,
    "The fault remains on 2 nodes, and is now reported separately. It is acknowledged or silenced on gpu-54.",
  ],
])(
  "says what becomes of %d broken nodes, %d of them with their own acknowledgement",
  (broken, own, reason) => {
    const time = after(35, rack3);
    // All members are acknowledged while they belong to the incident.
    const isHandled = ({ node, explainedBy }: Alert): boolean =>
      explainedBy !== null || (own > 0 && node === "gpu-54");
    time.run(
      180,
      cluster((rack, place) => rack === 3 && place < broken && port()),
      { handled: (alerts) => new Set(alerts.filter(isHandled).map(({ id }) => id)) },
    );
    expect(time.alerts.find(({ node }) => node === null)?.resolutionReason).toBe(reason);
  },
);

it.each<[string, number, OpenFault, boolean]>([
  ["the same port", 3, port(), true],
  ["another port", 3, port(5), false],
  ["the same port in another rack", 0, port(), false],
  ["the same port, broken for an hour", 3, { ...port(), ageSeconds: 3600 }, false],
])("an open incident hides a late node only for its own fault: %s", (_, lateRack, late, joins) => {
  const others: Faults = (rack, place) => rack === 3 && place > 0 && port();
  const time = after(35, others);
  time.run(
    35,
    cluster((rack, place) => (rack === lateRack && place === 0 ? late : others(rack, place, 0))),
  );
  expect(top(time)).toHaveLength(joins ? 1 : 2);
});

it("an acknowledged warning stays one alert while a critical member is only pending", () => {
  const heat =
    (last: Partial<OpenFault> | false): Faults =>
    (rack, place) => {
      const fields = place === 0 ? last : { severity: "warning" as const, ageSeconds: 60 };
      return rack === 3 && fields && fault("gpu_overheating", fields);
    };
  const time = after(2, heat(false));
  const id = top(time)[0]?.id ?? "";
  time.run(2, cluster(heat({ severity: "critical", alertAfterSeconds: 60 })), {
    handled: () => new Set([id]),
  });
  expect(top(time)).toMatchObject([{ id, severity: "warning" }]);
});

it.each([
  ["port_down", "warning", true],
  ["gpu_lost", "critical", false],
] as const)("a node's outage hides its %s (%s): %s", (kind, severity, isHidden) => {
  const own: Faults = (rack, place) =>
    rack === 3 && place === 0 && fault(kind, { subject: "part", severity, ageSeconds: 900 });
  const time = after(2, own);
  time.run(
    60,
    cluster((rack, place) => rack === 3 && place === 0 && fault("node_down")),
  );
  expect(top(time).some((alert) => alert.kind === kind)).toBe(!isHidden);
});
