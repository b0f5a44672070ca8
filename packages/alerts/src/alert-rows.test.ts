import { applyProposal, type Proposal, proposalText, readDecisions } from "@ringrift/decisions/internal";
import type { Silence } from "@ringrift/protocol";
import { notificationSchema } from "@ringrift/protocol/internal";
import { alertRowSchema } from "@ringrift/protocol/test-kit";
import { describe, expect, it } from "vitest";
import { alertRows } from "./alert-rows.ts";
import { openAlert } from "./alert-step.ts";
import { down, fault, heard, timeline } from "./alerts.test.kit.ts";
import { silenceOf, silenceProblem } from "./silence-match.ts";

const now = 1_800_000_000;
const lost = fault("gpu_lost", { subject: "gpu:1", alertAfterSeconds: 10 });
const labels = { rack: "r12" };

const silence = (fields: Partial<Silence>): Silence => ({
  id: "a",
  by: "anna",
  reason: "",
  at: now - 10,
  until: now + 10,
  ...fields,
});
const decided = (...proposals: readonly Proposal[]): string =>
  proposals.reduce((value, proposal) => applyProposal(value, proposalText(proposal)), "");

describe("a silence", () => {
  const alert = { node: "gpu-03.rack12", kind: "gpu_lost" };
  it.each([
    [true, { node: "gpu-03.rack12" }],
    [false, { node: "gpu-03" }],
    [true, { node: "gpu-*" }],
    [true, { node: "*rack12" }],
    [true, { node: "gpu*3.*12" }],
    [false, { node: "gpu-03*03.rack12" }],
    [false, { node: "gpu-04*" }],
    [true, { node: "gpu-01, gpu-03.rack12" }],
    [true, { node: "gpu-01,*.rack12" }],
    [false, { node: "gpu-01,gpu-03," }],
    [true, { node: "*", kind: "gpu_*" }],
    [false, { node: "*", kind: "node_down" }],
    [true, { label: "rack=r12" }],
    [true, { label: "rack=r1*" }],
    [false, { label: "rack=r1" }],
    [false, { label: "rack=r12", kind: "node_down" }],
    [false, { node: "gpu-*", until: now }],
    [false, { node: "gpu-*", at: now + 1000, until: now + 2000 }],
  ])("matches: %s, for %j", (isSilenced, fields) => {
    expect(silenceOf(alert, labels, [silence(fields)], now) !== null).toBe(isSilenced);
  });

  it("that expires last wins if several match", () => {
    const all = [1, 3, 2].map((days) => silence({ id: `s${days}`, node: "*", until: now + days }));
    expect(silenceOf(alert, labels, all, now)?.id).toBe("s3");
  });

  it("that matches nothing is reported with the reason", () => {
    const nodes = [heard("gpu-1", [], { labels }), heard("gpu-2")];
    expect(silenceProblem({ node: "gpu-*", label: "rack=r12" }, nodes)).toBeNull();
    expect(silenceProblem({ kind: "custom:mine" }, nodes)).toBeNull();
    expect(silenceProblem({ node: "gpu-3" }, nodes)).toBe("No node matches gpu-3.");
    expect(silenceProblem({ label: "rack=12" }, nodes)).toBe("No node has the label rack=12.");
    expect(silenceProblem({ node: "gpu-2", label: "rack=r12" }, nodes)).toBe(
      "No node matching gpu-2 has the label rack=r12.",
    );
    expect(silenceProblem({ kind: "gpu_lots" }, nodes)).toBe(
      "Unknown fault kind gpu_lots. Did you mean gpu_lost?",
    );
  });
});

describe("alert rows", () => {
  it("are sorted by urgency, and include acknowledgements and silences with their times", () => {
    const time = timeline();
    const nodes = [heard("gpu-1", [fault("disk_errors")]), heard("gpu-2", [lost]), heard("gpu-3", [lost])];
    time.run(101, () => nodes);
    const [, acknowledged] = time.alerts;
    const decisions = decided(
      { type: "acknowledge", alerts: [acknowledged?.id ?? ""], by: "anna", reason: "on it", at: now },
      { type: "silence", ...silence({ node: "gpu-1" }) },
    );
    const rows = alertRows(time.alerts, decisions, nodes, now);
    expect(rows).toMatchObject([
      { node: "gpu-2", since: now + 1, acknowledged: { by: "anna" }, silenced: null, resolvedAt: null },
      { node: "gpu-3", acknowledged: null },
      { node: "gpu-1", severity: "warning", silenced: { id: "a" } },
    ]);
    for (const row of rows) expect(alertRowSchema.parse(row)).toEqual(row);
  });

  it("omit a brief fault, and show since when a flapping one has been quiet", () => {
    const time = timeline();
    const flapping = (second: number) => [heard("gpu-1", second % 40 < 20 ? [lost] : []), heard("gpu-2")];
    time.run(100, flapping);
    time.run(5, () => [heard("gpu-1"), heard("gpu-2", [lost])]);
    time.run(31, () => [heard("gpu-1"), heard("gpu-2")]);
    expect(alertRows(time.alerts, "", [], now)).toMatchObject([
      { node: "gpu-1", state: "firing", resolvedAt: null, quietSince: now - 35, returns: 2 },
    ]);
    time.run(565, () => [heard("gpu-1"), heard("gpu-2")]);
    expect(alertRows(time.alerts, "", [], now)).toMatchObject([{ state: "resolved", resolvedAt: now - 600 }]);
  });

  it("silence the outage of a rack during its maintenance", () => {
    const time = timeline();
    const nodes = (second: number) => [
      ...[1, 2, 3, 4].map((number) => down(`gpu-${number}`, second + 8, { labels })),
      heard("gpu-5"),
    ];
    time.run(30, nodes);
    const rows = (fields: Partial<Silence>) =>
      alertRows(time.alerts, decided({ type: "silence", ...silence(fields) }), nodes(30), now);
    expect(rows({ label: "rack=r12" })[0]).toMatchObject({
      kind: "nodes_down_together",
      silenced: { id: "a" },
    });
    expect(rows({ node: "gpu-1,gpu-2,gpu-3,gpu-4", kind: "*_down" })[0]?.silenced?.id).toBe("a");
    expect(rows({ node: "gpu-1" })[0]).toMatchObject({ kind: "nodes_down_together", silenced: null });
  });
});

it("an alert lists only the deliveries that included it", () => {
  const alerts = ["a", "b"].map((id) => ({
    ...openAlert({ id, node: id, returns: 0 }, lost, 0),
    notification: "a",
  }));
  const group = notificationSchema.parse({
    ...alerts[0],
    ...{ ageSeconds: 50, grownAt: 0, nodes: 2, names: [], lastedSeconds: 50, isOver: false },
    deliveries: [{ receiver: "slack", state: "told", nodes: 1, severity: "critical", at: 40 }],
    members: alerts.map((alert) => ({
      ...alert,
      state: "firing",
      isMuted: false,
      sent: alert.id === "a" ? [["slack", 10]] : [],
    })),
  });
  expect(alertRows(alerts, "", [], now, [group]).map(({ told }) => told)).toEqual([
    [{ receiver: "slack", at: now - 40, state: "told" }],
    [],
  ]);
});

it.each([
  [true, { label: "rack=r12" }],
  [true, { kind: "port_down" }],
  [true, { node: "a,b,c" }],
  [false, { node: "a,b" }],
  [false, { label: "rack=r12", kind: "gpu_lost" }],
])("a shared incident is silenced only with all firing members: %s for %j", (isSilenced, fields) => {
  const nodes = ["a", "b", "c", "pending"].map((id) =>
    heard(id, [fault("port_down", { ageSeconds: id === "pending" ? 0 : 30 })], { labels }),
  );
  const time = timeline();
  time.run(1, () => nodes);
  const [parent] = alertRows(time.alerts, { ...readDecisions(""), silences: [silence(fields)] }, nodes, now);
  expect([parent?.kind, parent?.silenced !== null]).toEqual(["shared_fault", isSilenced]);
});

it.each([
  [599, null, undefined],
  [600, null, true],
  [900, 10, undefined],
])(
  "automation of an alert that is %i s old and gone for %s s is overdue: %s",
  (ageSeconds, goneSeconds, isOverdue) => {
    const alert = {
      ...openAlert({ id: "a", node: "a", returns: 0 }, lost, 0),
      ...{ state: "firing" as const, ageSeconds, goneSeconds, firedAtAge: 0 },
      automation: { isHandling: true, text: "" },
    };
    expect(alertRows([alert], "", [], now, [], 600)[0]?.automation).toEqual({
      ...alert.automation,
      isOverdue,
    });
  },
);
