import type { CheckReport, NodeReport, OpenFault } from "@ringrift/protocol";
import { describe, expect, it } from "vitest";
import { createClusterMonitor } from "./cluster-monitor.ts";
import type { MemberSighting } from "./node-entry.ts";

const check = (name: string, observedAt: number): CheckReport => ({
  check: name,
  state: "healthy",
  reason: "",
  details: {},
  readings: [],
  observedAt,
  durationSeconds: 0.1,
});
const report = (seq: number, fields: Partial<NodeReport> = {}): NodeReport => ({
  full: true,
  seq,
  sentAt: 1,
  version: "1",
  startedAt: 100,
  checks: [],
  ...fields,
});

describe("the table of nodes", () => {
  it("keeps what a delta leaves out, and replaces what it holds", () => {
    const monitor = createClusterMonitor();
    // The node's clock is years behind: only how old its checks are counts.
    const checks = [check("cpu", 1), check("gpu", 1)];
    monitor.applyReport("a", report(1, { sentAt: 3, checks, gpus: [] }), 1010);
    monitor.applyReport("a", report(2, { sentAt: 13, full: false, checks: [check("cpu", 12)] }), 1020);
    const node = monitor.node("a", 1025);
    expect(node?.checks.map((known) => [known.check, known.observedAt])).toEqual([
      ["cpu", 1019],
      ["gpu", 1008],
    ]);
    expect(node?.gpus).toEqual([]);
    expect(node?.reportAgeSeconds).toBe(5);
  });

  it("lets the signals of stages grow older until a report renews them", () => {
    const monitor = createClusterMonitor();
    const stage = {
      stage: "exports",
      state: "healthy",
      reason: "",
      progressAgeSeconds: null,
      successAgeSeconds: null,
      dataAgeSeconds: 60,
      limitSeconds: 3600,
      failure: { text: "", ageSeconds: 5 },
    } as const;
    monitor.applyReport("a", report(1, { stages: [stage] }), 10);
    monitor.applyReport("a", report(2, { full: false }), 25);
    expect(monitor.node("a", 30)?.stages).toEqual([
      { ...stage, dataAgeSeconds: 80, failure: { text: "", ageSeconds: 25 } },
    ]);
  });

  it("drops and counts a report that is not newer, and takes a restarted node's first one", () => {
    const monitor = createClusterMonitor();
    monitor.applyReport("a", report(5), 10);
    expect(monitor.applyReport("a", report(5), 11)).toBe(false);
    expect(monitor.applyReport("a", report(1, { startedAt: 200 }), 12)).toBe(true);
    expect(monitor.applyReport("a", report(9), 13)).toBe(false);
    expect(monitor.dropped.staleReports).toBe(2);
  });

  it("takes the reports of a node that restarted with its clock behind at once", () => {
    const monitor = createClusterMonitor();
    monitor.applyReport("a", report(5), 10);
    expect(monitor.applyReport("a", report(1, { startedAt: 50 }), 11)).toBe(true);
    expect(monitor.applyReport("a", report(2, { startedAt: 50 }), 12)).toBe(true);
  });

  it("forgets a check that a full report no longer holds", () => {
    const monitor = createClusterMonitor();
    monitor.applyReport("a", report(1, { checks: [check("cpu", 1)] }), 10);
    monitor.applyReport("a", report(2), 11);
    expect(monitor.node("a", 11)?.checks).toEqual([]);
  });

  it("has seen a node when it reported, and takes its link from the mesh", () => {
    const monitor = createClusterMonitor();
    monitor.applyReport("a", report(1), start);
    expect(monitor.node("a", start)).toMatchObject({
      lastSeenSeconds: 0,
      reportAgeSeconds: 0,
    });
    monitor.applyMembers([sighting({ link: "suspect", lastSeenSeconds: 3 })], start + 20);
    expect(monitor.node("a", start + 20)).toMatchObject({
      link: "suspect",
      lastSeenSeconds: 3,
      reportAgeSeconds: 20,
    });
  });

  it("reads GPUs that nobody told of as unknown, not as none", () => {
    const monitor = createClusterMonitor();
    monitor.applyReport("a", report(1), 10);
    expect(monitor.node("a", 10)?.gpus).toBeNull();
  });

  it("takes the reports of an earlier start again, once the later one has been silent for long", () => {
    const monitor = createClusterMonitor({ reportStaleSeconds: 60 });
    monitor.applyReport("a", report(1), 5);
    monitor.applyReport("a", report(1, { startedAt: 200 }), 10);
    expect(monitor.applyReport("a", report(2), 70)).toBe(false);
    expect(monitor.applyReport("a", report(3), 70.1)).toBe(true);
  });

  it("never mixes what a node says with what it said before it restarted", () => {
    const monitor = createClusterMonitor();
    monitor.applyReport("a", report(9, { checks: [check("gpu", 1)], gpus: [] }), 10);
    monitor.applyReport("a", report(1, { startedAt: 200, full: false, checks: [check("cpu", 2)] }), 20);
    const node = monitor.node("a", 20);
    expect(node?.checks.map((known) => known.check)).toEqual(["cpu"]);
    expect(node?.gpus).toBeNull();
  });

  it("gives a fault the age that the same one had before the node restarted, and no other fault that age", () => {
    const monitor = createClusterMonitor();
    const fault = (kind: string, subject: string, ageSeconds: number): OpenFault => ({
      kind,
      subject,
      ageSeconds,
      severity: "warning",
      summary: "",
      action: "",
    });
    monitor.applyReport("a", report(1, { faults: [fault("gpu_lost", "gpu:1", 500)] }), 10);
    const faults = [
      fault("gpu_lost", "gpu:1", 0),
      fault("gpu_lost", "gpu:2", 0),
      fault("gpu_hot", "gpu:1", 0),
    ];
    monitor.applyReport("a", report(1, { startedAt: 200, faults }), 20);
    expect(monitor.node("a", 20)?.faults.map(({ ageSeconds }) => ageSeconds)).toEqual([510, 0, 0]);
  });

  it("says for how long a start of a node has reported, and whether its full report was there", () => {
    const monitor = createClusterMonitor();
    const known = (now: number): unknown => monitor.node("a", now);
    monitor.applyReport("a", report(1, { full: false }), 10);
    expect(known(15)).toMatchObject({ reportsForSeconds: 5, hasFullReport: false });
    monitor.applyReport("a", report(2), 20);
    monitor.applyReport("a", report(3, { full: false }), 30);
    expect(known(30)).toMatchObject({ reportsForSeconds: 20, hasFullReport: true });
    monitor.applyReport("a", report(1, { startedAt: 200, full: false }), 40);
    expect(known(40)).toMatchObject({ reportsForSeconds: 0, hasFullReport: false });
  });

  it("keeps at most 200 checks of a node and counts the others", () => {
    const monitor = createClusterMonitor();
    for (let seq = 1; seq <= 201; seq += 1)
      monitor.applyReport("a", report(seq, { full: false, checks: [check(`check-${seq}`, seq)] }), seq);
    expect(monitor.node("a", 201)?.checks).toHaveLength(200);
    expect(monitor.dropped.checksPastBound).toBe(1);
  });

  it("makes room for a new node by forgetting the longest silent one that the mesh no longer lists", () => {
    const monitor = createClusterMonitor({ maxNodes: 3 });
    const listed = { role: "agent", link: "alive", lastSeenSeconds: 0, reason: "", version: "1" } as const;
    monitor.applyReport("listed", report(1), 1);
    monitor.applyMembers([{ id: "listed", ...listed }], 1);
    monitor.applyReport("gone", report(1), 2);
    monitor.applyReport("later", report(1), 3);
    monitor.applyReport("new", report(1), 4);
    expect([...monitor.nodes(4)].map((node) => node.id)).toEqual(["listed", "later", "new"]);
    expect(monitor.dropped.nodesReplaced).toBe(1);
  });

  it("is bounded and counts what it refuses", () => {
    const monitor = createClusterMonitor({ maxNodes: 1 });
    const listed = { role: "agent", link: "alive", lastSeenSeconds: 0, reason: "", version: "1" } as const;
    monitor.applyMembers([{ id: "a", ...listed }], 1);
    expect(monitor.applyReport("b", report(1), 1)).toBe(false);
    expect(monitor.dropped.nodesPastBound).toBe(1);
  });

  it("lets the age of a fault grow from the report that held it, whatever other reports say", () => {
    const monitor = createClusterMonitor();
    const fault: OpenFault = {
      kind: "gpu_lost",
      subject: "gpu:00",
      severity: "critical",
      summary: "GPU 0 is lost",
      action: "",
      ageSeconds: 100,
    };
    monitor.applyReport("a", report(1, { faults: [fault] }), start);
    monitor.applyReport("a", report(2, { full: false }), start + 50);
    expect(monitor.node("a", start + 60)?.faults).toEqual([{ ...fault, ageSeconds: 160 }]);
  });
});

const start = 1_800_000_000;
const sighting = (fields: Partial<MemberSighting> = {}): MemberSighting => ({
  id: "a",
  role: "agent",
  link: "alive",
  lastSeenSeconds: 0,
  reason: "",
  version: "1",
  ...fields,
});

describe("the age of a fault", () => {
  const lost = (ageSeconds: number): OpenFault => ({
    kind: "gpu_lost",
    subject: "gpu:00",
    severity: "critical",
    summary: "",
    action: "",
    ageSeconds,
  });
  const ages = (monitor: ReturnType<typeof createClusterMonitor>, second: number) =>
    monitor.node("a", start + second)?.faults.map(({ ageSeconds }) => ageSeconds);

  it("outlives a node that lost its disk, as long as a server remembers", () => {
    const monitor = createClusterMonitor();
    monitor.applyReport("a", report(1, { faults: [lost(500)] }), start);
    monitor.applyReport("a", report(1, { startedAt: 200, faults: [], pendingChecks: ["gpu"] }), start + 100);
    expect(ages(monitor, 100)).toEqual([]);
    const first = report(2, { startedAt: 200, full: false, faults: [lost(0)], pendingChecks: [] });
    monitor.applyReport("a", first, start + 110);
    expect(ages(monitor, 120)).toEqual([620]);
  });

  it("begins anew for a fault that was gone meanwhile", () => {
    const monitor = createClusterMonitor();
    monitor.applyReport("a", report(1, { faults: [lost(500)] }), start);
    monitor.applyReport("a", report(1, { startedAt: 200, faults: [], pendingChecks: ["gpu"] }), start + 100);
    monitor.applyReport("a", report(2, { startedAt: 200, full: false, pendingChecks: [] }), start + 110);
    monitor.applyReport("a", report(3, { startedAt: 200, full: false, faults: [lost(0)] }), start + 200);
    expect(ages(monitor, 200)).toEqual([0]);
  });
});

describe("a node over time", () => {
  it("is known again after a restart of the server, with the age of its last sign of life", () => {
    const before = createClusterMonitor();
    before.applyMembers([sighting(), sighting({ id: "server-1", role: "server" })], start);
    before.applyMembers([sighting({ link: "down", lastSeenSeconds: 40 })], start + 1000);
    const after = createClusterMonitor();
    after.restore(before.known());
    expect([...after.nodes(start + 1100)]).toMatchObject([
      { id: "a", sighted: false, link: "down", lastSeenSeconds: 140 },
    ]);
  });

  it("stays in the table when the mesh no longer lists it", () => {
    const monitor = createClusterMonitor();
    monitor.applyMembers([sighting()], start);
    monitor.applyMembers([], start + 5000);
    expect(monitor.node("a", start + 5000)).toMatchObject({ sighted: false, lastSeenSeconds: 5000 });
  });

  it("is kept after a clean shutdown, however short its membership", () => {
    const monitor = createClusterMonitor();
    monitor.applyMembers([sighting()], start);
    monitor.applyMembers([sighting(), sighting({ id: "b" })], start + 300);
    const left = (seconds: number): MemberSighting[] =>
      ["a", "b"].map((id) => sighting({ id, link: "left", lastSeenSeconds: seconds }));
    monitor.applyMembers(left(0), start + 600);
    monitor.applyMembers(left(60), start + 660);
    expect([...monitor.nodes(start + 660)]).toHaveLength(2);
    monitor.applyMembers(left(61), start + 661);
    expect(monitor.has("b")).toBe(true);
  });

  it("that had left before this server heard of it is none", () => {
    const monitor = createClusterMonitor();
    monitor.applyMembers([sighting({ link: "left" })], start);
    expect([...monitor.nodes(start)]).toEqual([]);
  });

  it("still knows the labels and the provider of a node that is down after a restart of the server", () => {
    const before = createClusterMonitor();
    before.applyReport("a", report(1, { labels: { rack: "r12" }, provider: "own" }), 1000);
    before.applyReport("b", report(1), 1000);
    const after = createClusterMonitor();
    after.restore(JSON.parse(JSON.stringify(before.known())));
    expect(after.node("a", 1100)).toMatchObject({ labels: { rack: "r12" }, provider: "own", link: "down" });
    expect(after.node("b", 1100)).toMatchObject({ labels: {}, provider: null });
    after.applyReport("a", report(1, { startedAt: 200, labels: { rack: "r13" } }), 1200);
    expect(after.node("a", 1200)?.labels).toEqual({ rack: "r13" });
  });
});

it("drops the readings of a node that has been offline for 30 s, and keeps its faults", () => {
  const monitor = createClusterMonitor();
  const readings = [{ name: "gpu_power_watts", labels: {}, source: "test", observedAt: 1, value: 700 }];
  const faults = [
    { kind: "gpu_lost", subject: "gpu:0", severity: "critical", summary: "lost", action: "", ageSeconds: 0 },
  ] as const;
  monitor.applyReport("a", report(1, { checks: [{ ...check("gpu", 1), readings }], faults }), 1000);
  const readingsAfter = (seconds: number, link: MemberSighting["link"]): number | undefined => {
    monitor.applyMembers(
      [{ id: "a", role: "agent", link, lastSeenSeconds: seconds, reason: "", version: "1" }],
      1000 + seconds,
    );
    return monitor.node("a", 1000 + seconds)?.checks[0]?.readings.length;
  };
  expect([readingsAfter(29, "down"), readingsAfter(30, "suspect"), readingsAfter(30, "down")]).toEqual([
    1, 1, 0,
  ]);
  expect(monitor.node("a", 1030)?.faults).toMatchObject([{ kind: "gpu_lost" }]);
});
