import { pastAlerts } from "@ringrift/alerts/internal";
import { createHost, type Host } from "@ringrift/api/test-kit";
import { savedOverviewSchema } from "@ringrift/cluster-state/internal";
import { lostGpu, member, start } from "@ringrift/cluster-state/test-kit";
import type { MemberView } from "@ringrift/mesh";
import { type AlertRow, type CheckReport, createFault, type NodeReport } from "@ringrift/protocol";
import { noRules } from "@ringrift/rules/internal";
import { expect, it } from "vitest";

function wait(host: Host, seconds: number): void {
  for (let passed = 0; passed < seconds; passed += 1) host.at(host.overview.wallSeconds() - start + 1);
}

function link(host: Host, fields: Partial<MemberView>, seconds: number): void {
  host.mesh.members = [member("a", fields)];
  wait(host, seconds);
}

function report(host: Host, bootId: string, fields: Partial<NodeReport> = {}, seconds: number = 15): void {
  host.report("a", { bootId, ...fields });
  wait(host, seconds);
}

function running(fields: Partial<NodeReport> = {}): Host {
  const host = createHost({ members: [member("a")] });
  host.at(0);
  report(host, "one", fields);
  return host;
}

function restarted({ overview }: Host): Host {
  const saved = savedOverviewSchema.parse(JSON.parse(JSON.stringify(overview.toSave())));
  return createHost({ members: [member("a")], saved });
}

/** From the history, after checking that the alert list agrees. */
function resolved({ overview }: Host, kind: string): AlertRow | undefined {
  const row = pastAlerts(overview.events.newest).find((alert) => alert.kind === kind);
  const { resolution, resolutionReason } = overview.alerts()?.find(({ id }) => id === row?.id) ?? {};
  expect(row).toMatchObject({ resolution, resolutionReason });
  return row;
}

const reboots = ({ overview }: Host): unknown[] =>
  overview.events.newest
    .filter(({ name }) => name === "UNEXPECTED_REBOOT")
    .map(({ data }) => data.wasObserved);

it.each<[string, Partial<MemberView>, string, number]>([
  ["a power cut", { link: "down" }, "two", 1],
  ["a reboot that the connection hides", {}, "two", 1],
  ["a reboot after an agent crash", { link: "down", hostAnswers: true }, "two", 1],
  ["a clean reboot", { link: "left" }, "two", 0],
  ["an agent crash", { link: "down", hostAnswers: true }, "one", 0],
])("records an unexpected reboot once, also across a server restart: %s", (_, absence, bootId, count) => {
  const first = running();
  link(first, absence, 2);
  for (const host of [restarted(first), first]) {
    link(host, {}, 1);
    report(host, bootId);
    report(host, bootId);
    expect(reboots(host)).toEqual(Array(count).fill(host === first || "link" in absence));
    expect(host.overview.notifications()).toEqual([]);
  }
});

it("an earlier agent restart does not excuse a crash", () => {
  const host = running();
  link(host, { link: "left" }, 2);
  link(host, {}, 1);
  report(host, "one");
  report(host, "two");
  expect(reboots(host)).toEqual([true]);
});

it.each(["one", "two"])(
  "a new leader tells a crash from an outage when the node reports boot %s",
  (bootId) => {
    const first = running();
    link(first, { link: "down" }, 60);
    const next = createHost({ id: "server-2", members: [] });
    next.overview.onMeshEvent({ type: "view", view: first.overview.leaderView() ?? expect.unreachable() });
    for (const host of [first, next]) {
      link(host, {}, 3);
      report(host, bootId);
      expect(resolved(host, "node_down")?.resolution).toBe("recovered");
      expect(resolved(host, "node_down")?.resolutionReason?.includes("unexpected reboot")).toBe(
        bootId === "two",
      );
      expect(reboots(host)).toHaveLength(bootId === "two" ? 1 : 0);
    }
  },
);

it.each([
  ["the crashed boot", { link: "down" }, { bootId: "one", type: "watchdog" }, 1],
  ["an older boot", { link: "down" }, { bootId: "zero", type: "watchdog" }, 0],
  ["a clean reboot", { link: "left" }, { bootId: "one", type: "watchdog" }, 0],
  ["a newer version", { link: "down" }, { bootId: "one", type: "flood" }, 0],
] as const)("adds a late BMC cause only to the reboot that it explains: %s", (_, absence, cause, count) => {
  const host = running();
  link(host, absence, 60);
  link(host, {}, 1);
  report(host, "two", {}, 60);
  const before = reboots(host);
  const details = { rebootCause: { ...cause, record: "1f" } };
  const checks = check("healthy", "bmc").map((each) => ({ ...each, details }));
  report(host, "two", { checks });
  report(host, "two", { checks });
  const sentence = "The BMC logged a watchdog reset before the reboot (SEL record 1f).";
  expect(host.overview.events.newest.filter(({ name }) => name === "REBOOT_CAUSE")).toMatchObject(
    Array(count).fill({ data: { nodeId: "a", bootId: "two", cause: "watchdog", reason: sentence } }),
  );
  const explained = host.overview.alerts()?.filter((alert) => alert.resolutionReason?.endsWith(sentence));
  expect(explained).toHaveLength(count);
  expect(reboots(host)).toEqual(before);
});

it("node_down does not recover by becoming agent_stopped", () => {
  const host = running();
  link(host, { link: "down" }, 60);
  link(host, { link: "down", hostAnswers: true }, 2);
  expect(resolved(host, "node_down")?.resolution).toBe("removed");
});

it.each([
  [3, "recovered"],
  [2, "removed"],
])("if %d of 3 nodes return, their group alert is %s", (back, resolution) => {
  const ids = ["a", "b", "c"];
  const host = createHost({ members: ids.map((id) => member(id, { link: "down" })) });
  wait(host, 60);
  host.mesh.members = ids.map((id, index) => member(id, { link: index < back ? "alive" : "down" }));
  wait(host, 70);
  expect(resolved(host, "nodes_down_together")?.resolution).toBe(resolution);
});

function check(state: CheckReport["state"], name: string = "gpu"): CheckReport[] {
  return [{ check: name, state, reason: "", details: {}, readings: [], observedAt: 0, durationSeconds: 0 }];
}

it.each<[string, string, Partial<NodeReport>]>([
  ["its check passes", "recovered", {}],
  ["its check has no result", "removed", { checks: check("unknown") }],
  ["its check is removed", "removed", { checks: [] }],
  ["it is downgraded", "removed", { faults: [{ ...lostGpu, severity: "info" }] }],
  ["another fault replaces it", "removed", { faults: [{ ...lostGpu, kind: "gpu_broken" }] }],
])("if %s, an alert is %s", (_, resolution, fields) => {
  const host = running({ faults: [lostGpu], checks: check("unhealthy") });
  report(host, "one", { checks: check("healthy"), ...fields });
  expect(resolved(host, "gpu_lost")?.resolution).toBe(resolution);
});

it.each([
  ["healthy", "recovered"],
  ["not_applicable", "removed"],
] as const)(
  "without visible GPUs and with a %s kernel log check, a cleared Xid is %s",
  (state, resolution) => {
    const host = running({ faults: [lostGpu], checks: check("unhealthy", "xid") });
    report(host, "one", { checks: [...check("not_applicable", "xid"), ...check(state, "kernel-log")] });
    expect(resolved(host, "gpu_lost")?.resolution).toBe(resolution);
  },
);

it("the alert of a retired node is removed", () => {
  const host = running({ faults: [lostGpu] });
  host.overview.orchestrator.retire("a", "");
  wait(host, 1);
  expect(resolved(host, "gpu_lost")?.resolution).toBe("removed");
});

it("the alert of a deleted rule is removed", () => {
  const host = running();
  const { orchestrator } = host.overview;
  const condition = {
    type: "reading",
    reading: "load",
    labels: {},
    comparison: ">",
    limit: 1,
    forSeconds: 0,
  } as const;
  orchestrator.setRules({
    ...noRules,
    rules: [
      { name: "busy", severity: "critical", condition, summary: null, action: "", nodes: null, label: null },
    ],
  });
  const readings = [{ name: "load", labels: {}, source: "", observedAt: 0, value: 2 }];
  report(host, "one", { checks: check("healthy").map((each) => ({ ...each, readings })) });
  orchestrator.setRules(noRules);
  wait(host, 1);
  expect(resolved(host, "custom:busy")?.resolution).toBe("removed");
});

it("keeps the most specific summary while checks clear one by one", () => {
  const host = running({ faults: [{ ...lostGpu, summary: "Xid 79", signs: 2 }] });
  report(host, "two", { faults: [lostGpu] });
  report(host, "two");
  expect(resolved(host, "gpu_lost")?.summary).toBe("Xid 79");
});

it.each([0, 2, 20])(
  "on a node in service, keeps the advice of a fault that a reboot hid after %d s",
  (seconds) => {
    const fault = { ...createFault("filesystem_damaged", "disk:sda", "ext4 error"), ageSeconds: 0 };
    const first = running();
    report(first, "one", { faults: [fault] }, seconds);
    for (const host of [restarted(first), first]) {
      report(host, "two", { faults: [fault], pendingChecks: ["kernel-log"] }, 2);
      report(host, "two", { faults: [{ ...fault, backSeconds: 0 }] }, 2);
      report(host, "two");
      expect(resolved(host, fault.kind)).toMatchObject({
        resolution: "removed",
        resolutionReason: expect.stringMatching(/only cleared the evidence.*fsck/),
      });
      expect(host.names().filter((name) => name === "ALERT_RESOLVED")).toHaveLength(1);
    }
  },
);

it("records a fault that two crashes in a row hide, even on a suspect connection", () => {
  const faults = [{ ...createFault("hardware_error", "node", "Machine check"), ageSeconds: 0 }];
  const host = running({ faults });
  link(host, { link: "suspect" }, 1);
  report(host, "two");
  report(host, "two", { faults }, 0);
  report(host, "three");
  expect(pastAlerts(host.overview.events.newest).map(({ resolution }) => resolution)).toEqual([
    "removed",
    "removed",
  ]);
});
