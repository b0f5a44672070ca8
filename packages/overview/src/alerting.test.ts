import { createHost, type Host } from "@ringrift/api/test-kit";
import { lostGpu, member, start } from "@ringrift/cluster-state/test-kit";
import { applyProposal, proposalText } from "@ringrift/decisions/internal";
import type { Notification } from "@ringrift/protocol";
import { noRecovery } from "@ringrift/protocol/internal";
import { noRules, readCondition } from "@ringrift/rules/internal";
import { describe, expect, it, onTestFinished, vi } from "vitest";

const sick = { state: "unhealthy", faults: [lostGpu] } as const;
const alertNames = ({ names }: Host): string[] => names().filter((name) => name.startsWith("ALERT"));

/** A server that got the view of another one, and leads only if a test says so. */
function follower(view: ReturnType<Host["overview"]["leaderView"]>): Host {
  const host = createHost({ id: "server-2" });
  host.mesh.isLeader = false;
  host.at(0);
  if (view !== null) host.overview.onMeshEvent({ type: "view", view });
  return host;
}

describe("an alert", () => {
  it("keeps its id and its beginning when another server leads, and is told once", () => {
    const leader = createHost();
    leader.report("a", sick);
    leader.at(0);
    leader.at(11);
    const [before] = leader.overview.alerts() ?? [];
    expect(before).toMatchObject({ node: "a", kind: "gpu_lost", state: "firing", since: start });
    expect(alertNames(leader)).toEqual(["ALERT_FIRING"]);
    const next = follower(leader.overview.leaderView());
    next.report("a", sick);
    next.mesh.isLeader = true;
    next.at(2);
    expect(next.overview.alerts()).toEqual([before]);
    expect(alertNames(next)).toEqual([]);
  });

  it("is over when its fault is, whoever leads then", () => {
    const leader = createHost();
    leader.report("a", sick);
    leader.at(0);
    leader.at(11);
    const next = follower(leader.overview.leaderView());
    next.report("a", { state: "healthy", faults: [] });
    next.mesh.isLeader = true;
    next.at(1);
    expect(alertNames(next)).toEqual(["ALERT_RESOLVED"]);
  });

  it("stays open when a new leader receives a state change before the node's full report", () => {
    const leader = createHost();
    leader.report("a", sick);
    leader.at(0);
    leader.at(11);
    const next = follower(leader.overview.leaderView());
    next.report("a", { full: false, state: "evicted", faults: undefined });
    next.mesh.isLeader = true;
    next.at(1);
    next.report("a", { ...sick, full: true });
    next.at(2);
    expect(next.overview.alerts()).toEqual(leader.overview.alerts());
    expect(alertNames(next)).toEqual([]);
  });

  it("resolves after 60 s of partial reports, if the full report never arrives", () => {
    const leader = createHost();
    leader.report("a", sick);
    leader.at(0);
    leader.at(11);
    const next = follower(leader.overview.leaderView());
    next.mesh.isLeader = true;
    next.report("a", { full: false, state: "healthy" });
    next.at(59);
    next.report("a", { full: false, state: "healthy" });
    next.at(60);
    expect(alertNames(next)).toEqual([]);
    next.at(61);
    expect(alertNames(next)).toContain("ALERT_RESOLVED");
  });

  it("of a user's rule goes on as well when another server leads, and after a restart", () => {
    const condition = readCondition("gpu_temperature_celsius > 85 for 10s");
    if ("mistake" in condition) throw new Error(condition.mistake);
    const hot = { name: "hot", condition, severity: "critical", summary: null, action: "" } as const;
    const rules = { ...noRules, rules: [{ ...hot, nodes: null, label: null }] };
    const labels = { gpu: "3" };
    const reading = {
      name: condition.type === "reading" ? condition.reading : "",
      labels,
      source: "",
      value: 90,
    };
    const check = { check: "gpu", state: "healthy", reason: "", details: {}, durationSeconds: 0 } as const;
    const checks = [{ ...check, observedAt: start, readings: [{ ...reading, observedAt: start }] }];
    const leader = createHost();
    leader.overview.orchestrator.setRules(rules);
    leader.report("a", { checks });
    leader.at(0);
    leader.at(11);
    const [before] = leader.overview.alerts() ?? [];
    expect(before).toMatchObject({ node: "a", kind: "custom:hot", subject: "gpu:3", state: "firing" });
    expect(leader.overview.status().headline.title).toContain("1 of 2 nodes needs attention");

    const next = follower(leader.overview.leaderView());
    const restarted = createHost({
      saved: leader.overview.toSave(),
      members: [],
      startedAtSeconds: start + 12,
    });
    restarted.overview.orchestrator.setRules(rules);
    restarted.at(13);
    restarted.mesh.members = [member("a")];
    next.overview.orchestrator.setRules(rules);
    next.mesh.isLeader = true;
    for (const host of [next, restarted]) {
      host.report("a", { checks });
      host.at(20);
      expect(host.overview.alerts()).toMatchObject([{ id: before?.id, state: "firing" }]);
      expect(alertNames(host)).toEqual([]);
    }
  });

  it("survives a restart of the only server, with nothing told again", () => {
    const before = createHost();
    before.report("a", sick);
    before.at(0);
    before.at(11);
    const after = createHost({ saved: before.overview.toSave(), members: [], startedAtSeconds: start + 12 });
    // The mesh tells what the servers agree on before it has found any node.
    after.overview.onMeshEvent({ type: "agreed", agreed: { value: "", stamp: "0.0", confirmed: true } });
    expect(after.overview.alerts()).toMatchObject([{ id: before.overview.alerts()?.[0]?.id }]);
    after.at(13);
    after.mesh.members = [member("a")];
    after.report("a", sick);
    after.at(30);
    expect(after.overview.alerts()).toMatchObject([
      { id: before.overview.alerts()?.[0]?.id, state: "firing", since: start },
    ]);
    expect(after.names()).toEqual([]);
  });

  it("is counted in the metrics while nobody takes care of it", () => {
    const leader = createHost();
    leader.report("a", sick);
    leader.at(0);
    const counted = () =>
      [...leader.overview.families()].find(({ name }) => name === "ringrift_alerts")?.samples;
    expect(counted()?.map(({ value }) => value)).toEqual([0, 0]);
    leader.at(11);
    expect(counted()?.map(({ value }) => value)).toEqual([1, 0]);
    const alerts = leader.overview.alerts()?.map(({ id }) => id) ?? [];
    const acknowledge = { type: "acknowledge", alerts, by: "anna", reason: "", at: start } as const;
    const value = applyProposal("", proposalText(acknowledge));
    leader.overview.onMeshEvent({ type: "agreed", agreed: { value, stamp: "1.1", confirmed: true } });
    expect(counted()?.map(({ value }) => value)).toEqual([0, 0]);
    expect(leader.overview.status().headline.title).toContain("1 acknowledged");
  });

  it("that somebody takes care of is told by one leader, though the next one hears of it as well", () => {
    const leader = createHost();
    leader.report("a", sick);
    leader.at(0);
    leader.at(11);
    const view = leader.overview.leaderView();
    const alerts = view?.alerts.map(({ id }) => id) ?? [];
    const next = follower(view);
    const value = applyProposal(
      "",
      proposalText({ type: "acknowledge", alerts, by: "anna", reason: "", at: start }),
    );
    const hear = ({ overview }: Host, agreed: string): void =>
      overview.onMeshEvent({ type: "agreed", agreed: { value: agreed, stamp: "1.1", confirmed: true } });
    for (const host of [leader, next]) hear(host, "");
    hear(leader, value);
    const told = leader.overview.events.newest.filter(({ name }) => name === "ALERT_ACKNOWLEDGED");
    expect(told).toHaveLength(1);
    next.overview.events.take(told, { emitter: "server-1", start: 1, upTo: told[0]?.number ?? 0 });
    next.mesh.isLeader = true;
    next.at(12);
    hear(next, value);
    expect(alertNames(next)).toEqual(["ALERT_ACKNOWLEDGED"]);
  });

  it("is unknown to a restarted follower until the leader's view replaces the saved one", () => {
    const leader = createHost();
    leader.at(0);
    const restarted = createHost({ saved: leader.overview.toSave(), startedAtSeconds: start + 12 });
    leader.report("a", sick);
    leader.at(1);
    leader.at(13);
    restarted.mesh.isLeader = false;
    restarted.at(13);
    expect(restarted.overview.alerts()).toBeNull();
    restarted.overview.onMeshEvent({
      type: "view",
      view: leader.overview.leaderView() ?? expect.unreachable(),
    });
    expect(restarted.overview.alerts()).toMatchObject([{ node: "a", state: "firing" }]);
  });

  it("is unknown to a server that has just started and has heard no leader", () => {
    const host = createHost({ startedAtSeconds: start - 1 });
    host.mesh.isLeader = false;
    expect(host.overview.alerts()).toBeNull();
  });
});

describe("a node that takes work again", () => {
  it("is an event with the time for which it took none, also when the leader changed meanwhile", () => {
    const leader = createHost();
    leader.report("a", sick);
    leader.at(0);
    leader.at(100);
    const next = follower(leader.overview.leaderView());
    next.mesh.isLeader = true;
    next.report("a");
    next.at(20);
    expect(next.overview.events.newest.find(({ name }) => name === "NODE_RECOVERED")?.data).toMatchObject({
      nodeId: "a",
      durationSeconds: 120,
    });
  });
});

it("a delivery reaches the listeners that save it before the next tick", () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const leader = createHost({ receivers: () => ["on-call"] });
  leader.report("a", sick);
  for (const second of [0, 11, 20]) leader.at(second);
  vi.runAllTimers();
  const { overview } = leader;
  let saved = overview.urgentPart();
  overview.onDecision(() => {
    saved = overview.urgentPart();
  });
  const id = overview.leaderView()?.notifications[0]?.id ?? "";
  const delivery = { receiver: "on-call", state: "told" } as Notification["deliveries"][number];
  overview.changeNotification(id, (notification) => ({ ...notification, deliveries: [delivery] }));
  vi.runAllTimers();
  expect(saved).toContain("on-call");
});

it("a comparison of stored history causes no extra evaluation, and a fault does", () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const leader = createHost();
  vi.runAllTimers();
  const decided = vi.fn();
  leader.overview.onDecision(decided);
  leader.overview.onMeshEvent({
    type: "history",
    nodeId: "server-2",
    role: "server",
    message: { type: "have", starts: [] },
  });
  vi.runAllTimers();
  expect(decided).not.toHaveBeenCalled();
  leader.report("a", sick);
  vi.runAllTimers();
  expect(decided).toHaveBeenCalled();
});

describe("a saved view that is loaded late", () => {
  const drained = (...drainedAt: number[]) => ({
    ...noRecovery,
    past: [{ node: "a", drainedAt, backAt: null, byPerson: false }],
  });
  function earlierRun(): Host {
    const host = createHost();
    host.report("a", sick);
    host.overview.setRecovery(drained(1), []);
    host.at(0);
    host.at(11);
    return host;
  }

  it("gives a leader back its alert IDs and drain history", () => {
    const { overview } = earlierRun();
    const host = createHost();
    host.at(20);
    host.report("a", sick);
    host.overview.setRecovery(drained(2), []);
    host.at(40);
    const ids = [{ id: overview.alerts()?.[0]?.id }];
    expect(host.overview.alerts()).not.toMatchObject(ids);
    host.overview.restore(overview.toSave());
    expect(host.overview.toSave().decided?.whole).toMatchObject({ alerts: ids, recovery: drained(1, 2) });
  });

  it("does not override another leader's view", () => {
    const leader = createHost();
    leader.at(0);
    const host = follower(leader.overview.leaderView());
    host.overview.restore(earlierRun().overview.toSave());
    expect(host.overview.recovery().past).toEqual([]);
  });
});
