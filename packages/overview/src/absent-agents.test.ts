import { pastAlerts } from "@ringrift/alerts/internal";
import { createHost, type Host, type HostPlan } from "@ringrift/api/test-kit";
import { savedOverviewSchema } from "@ringrift/cluster-state/internal";
import { member, start } from "@ringrift/cluster-state/test-kit";
import type { MemberView } from "@ringrift/mesh";
import { createFault } from "@ringrift/protocol";
import { plainRecovery } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";

const address = "10.0.0.1";
const endpoint = { host: address, port: 8791 };

function wait(host: Host, seconds: number, each: () => void = () => undefined): void {
  for (let passed = 0; passed < seconds; passed += 1) {
    each();
    host.at(host.overview.wallSeconds() - start + 1);
  }
}

function link(host: Host, fields: Partial<MemberView>): void {
  host.mesh.members = [member("a", { address, ...fields })];
}

function connected(): Host {
  const host = createHost();
  link(host, {});
  wait(host, 1);
  return host;
}

const history = ({ overview }: Host): unknown[] =>
  pastAlerts(overview.events.newest).map(({ kind, resolution }) => [kind, resolution]);

it("counts the wait for a full report from the agent's return, not through its absence", () => {
  const host = connected();
  host.report("a", { full: false });
  link(host, { link: "down" });
  wait(host, 140);
  link(host, {});
  const faults = (): unknown => host.overview.node("a")?.faults.map(({ kind }) => kind);
  wait(host, 1);
  expect(faults()).toEqual([]);
  expect(host.overview.orchestrator.awaitsFullReport("a")).toBe(true);
  wait(host, 62, () => host.report("a", { full: false }));
  expect(faults()).toEqual(["full_report_missing"]);
});

function rejected(): Host {
  const host = connected();
  host.report("a");
  link(host, { link: "down" });
  const fault = createFault("agent_refused", "node", "agent rejected");
  const refusal = { nodeId: "a", address, fault, lastsSeconds: 40 };
  wait(host, 140, () => host.overview.onMeshEvent({ type: "refused", refusal }));
  return host;
}

it.each([true, false])(
  "a rejected agent recovers if it connects before the servers agree on it (host answers: %s)",
  (hostAnswers) => {
    const host = rejected();
    link(host, { link: "down", hostAnswers, lastSeenSeconds: 140 });
    host.overview.onMeshEvent({ type: "connected", nodeId: "a", role: "agent" });
    wait(host, 1);
    link(host, {});
    wait(host, 5, () => host.report("a"));
    expect(history(host)).toEqual([["agent_refused", "recovered"]]);
  },
);

it("an agent that fails soon after its rejection has ended is down", () => {
  const host = rejected();
  host.overview.onMeshEvent({ type: "connected", nodeId: "a", role: "agent" });
  wait(host, 5);
  expect(host.overview.node("a")?.state).toBe("offline");
});

it("a rejection recovers even if a check of the new agent has no result yet", () => {
  const host = rejected();
  link(host, {});
  const fault = createFault("check_gave_no_result", "check:cpu", "Check cpu unavailable");
  host.overview.orchestrator.applyMember(member("a"), host.overview.wallSeconds());
  wait(host, 1, () => host.report("a", { faults: [{ ...fault, ageSeconds: 0 }] }));
  expect(history(host)).toEqual([["agent_refused", "recovered"]]);
});

it.each([
  ["agent_stopped", true],
  ["node_down", false],
])("%s is recovered if the node returns before the resolved notification is sent", (kind, hostAnswers) => {
  const host = connected();
  host.report("a");
  link(host, { link: "down", hostAnswers });
  wait(host, 70);
  link(host, { link: "down", hostAnswers: !hostAnswers });
  wait(host, 30);
  const alert = () => host.overview.alerts()?.find((each) => each.kind === kind);
  expect(alert()?.resolution).toBe("removed");
  link(host, {});
  wait(host, 5, () => host.report("a"));
  expect(alert()).toMatchObject(plainRecovery);
});

function stopped(): Host {
  const host = connected();
  host.report("a", { endpoint });
  link(host, { link: "down", hostAnswers: true });
  wait(host, 70);
  return host;
}

/** No running server saw the host close the connection. */
function restarted({ overview }: Host, plan: HostPlan): Host {
  const saved = savedOverviewSchema.parse(JSON.parse(JSON.stringify(overview.toSave())));
  const host = createHost({ saved, startedAtSeconds: overview.wallSeconds(), ...plan });
  host.at(overview.wallSeconds() - start);
  return host;
}

const firing = ({ overview }: Host): unknown =>
  overview.alerts()?.flatMap(({ id, kind, state }) => (state === "firing" ? { id, kind } : []));

it.each([
  ["a rolling restart", [member("a", { link: "down", lastSeenSeconds: null })]],
  ["a restart of all servers", []],
])("a stopped agent keeps its warning after %s, until its host is unreachable", (_, members) => {
  const before = stopped();
  let isReachable: boolean | undefined;
  const host = restarted(before, { members, isHostReachable: () => isReachable });
  wait(host, 400);
  expect(firing(host)).toEqual(firing(before));
  expect(host.names().filter((name) => name.startsWith("ALERT_"))).toEqual([]);
  expect(host.overview.orchestrator.getNodeHealth("a")?.endpoint).toEqual(endpoint);
  isReachable = false;
  wait(host, 15);
  expect(firing(host)).toMatchObject([{ kind: "node_down" }]);
});

it("a host that fails after its stopped agent has returned is down", () => {
  const host = stopped();
  link(host, {});
  wait(host, 2, () => host.report("a"));
  link(host, { link: "down" });
  wait(host, 15);
  expect(firing(host)).toMatchObject([{ kind: "node_down" }]);
});

it("a server that has just started does not call an agent stopped that may be reconnecting", () => {
  const host = restarted(stopped(), { members: [] });
  expect(host.overview.orchestrator.getNodeHealth("a")?.faults).toEqual([]);
});

it("a host that returns shortly before its agent raises no warning, and its outage is recovered", () => {
  const host = connected();
  host.report("a");
  link(host, { link: "down", lastSeenSeconds: null });
  wait(host, 70);
  link(host, { link: "down", hostAnswers: true, lastSeenSeconds: null });
  wait(host, 5);
  link(host, {});
  wait(host, 5, () => host.report("a"));
  const alerts = host.overview.alerts()?.filter(({ state }) => state !== "pending");
  expect(alerts).toMatchObject([{ kind: "node_down", resolution: "recovered" }]);
  expect(history(host)).toHaveLength(1);
});
