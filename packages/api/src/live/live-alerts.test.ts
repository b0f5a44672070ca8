import { lostGpu, member, start } from "@ringrift/cluster-state/test-kit";
import { applyProposal, proposalText } from "@ringrift/decisions/internal";
import { withoutExplained } from "@ringrift/presentation/internal";
import type { AlertRow, LiveAlerts, OpenFault } from "@ringrift/protocol";
import { expect, it } from "vitest";
import { createHost } from "../host.test.kit.ts";
import { composeLiveAlerts } from "./live-alerts.ts";

type Host = ReturnType<typeof createHost>;

const warning = (kind: string, alertAfterSeconds = 10): OpenFault => ({
  kind,
  subject: kind,
  severity: "warning",
  summary: `${kind} is wrong`,
  action: "Look at it.",
  alertAfterSeconds,
  ageSeconds: 0,
});

/** A leader, 11 s after its nodes have reported these faults. */
function leading(faultsOf: Readonly<Record<string, readonly OpenFault[]>>): Host {
  const host = createHost({ members: Object.keys(faultsOf).map((id) => member(id)) });
  for (const [id, faults] of Object.entries(faultsOf)) host.report(id, { faults });
  host.at(0);
  host.at(11);
  return host;
}

const pageOf = ({ overview }: Host, search = ""): LiveAlerts => overview.alertsPage(search, null, []);

function acknowledge({ overview }: Host, alerts: readonly string[]): void {
  const value = applyProposal(
    "",
    proposalText({ type: "acknowledge", alerts, by: "Kim", reason: "", at: start }),
  );
  overview.onMeshEvent({ type: "agreed", agreed: { value, stamp: "1.1", confirmed: true } });
}

it("shows each alert that the CLI lists on one card, and groups the same fault across nodes", () => {
  const host = leading({ a: [lostGpu, warning("clock")], b: [warning("clock")], c: [warning("swap", 40)] });
  const { headline, cards } = pageOf(host);
  expect(headline).toMatchObject({ tone: "critical", title: "3 alerts need attention" });
  expect(cards.map(({ node, nodes, fault, others }) => [node ?? nodes, fault.kind, others])).toEqual([
    ["a", "gpu_lost", []],
    [["a", "b"], "clock", []],
  ]);
  const listed = withoutExplained(host.overview.alerts() ?? []).map(({ id }) => id);
  expect(cards.flatMap(({ alerts }) => alerts).sort()).toEqual(listed.sort());
  expect(host.overview.home().home.alerts).toBe(3);
});

it("lists a pending alert separately until its firing time", () => {
  const host = leading({ a: [warning("late", 45), warning("soon", 30)] });
  expect(pageOf(host)).toMatchObject({
    headline: { tone: "unknown", title: "No open alerts" },
    cards: [],
    pending: [
      { kind: "soon", firesAt: start + 30 },
      { kind: "late", firesAt: start + 45 },
    ],
  });
  host.at(29);
  expect(pageOf(host).pending[0]).toMatchObject({ kind: "soon", firesAt: start + 30 });
  host.at(30);
  expect(pageOf(host)).toMatchObject({ cards: [{ fault: { kind: "soon" } }], pending: [{ kind: "late" }] });
});

it("counts an acknowledged alert separately, and does not group it with the same fault elsewhere", () => {
  const host = leading({ a: [lostGpu, warning("clock")], b: [warning("clock")] });
  acknowledge(host, host.overview.alerts()?.flatMap(({ id, node }) => (node === "a" ? id : [])) ?? []);
  const { headline, cards } = pageOf(host);
  expect(headline).toEqual({
    tone: "warning",
    title: "1 alert needs attention",
    text: "2 more are acknowledged.",
  });
  expect(cards.map(({ node, handled }) => `${node} ${handled?.by}`).sort()).toEqual([
    "a Kim",
    "a Kim",
    "b undefined",
  ]);
});

it("omits handled cards first when over the limit, and finds them by search", () => {
  const names = Array.from({ length: 52 }, (_, index) => `n${index}`);
  const host = leading({
    ...Object.fromEntries(names.map((id) => [id, [warning(`kind_${id}`)]])),
    lost: [lostGpu],
  });
  acknowledge(host, pageOf(host).cards[0]?.alerts ?? []);
  const { headline, cards, moreCards } = pageOf(host);
  expect([headline.title, cards.length, moreCards]).toEqual(["52 alerts need attention", 50, 3]);
  expect(cards.filter(({ handled }) => handled !== null)).toEqual([]);
  expect(pageOf(host, "FELL lost")).toMatchObject({ headline, cards: [{ node: "lost" }], moreCards: 0 });
});

it("is not green without a leader, because only the leader raises alerts", () => {
  const host = leading({ a: [] });
  expect(pageOf(host).headline).toEqual({ tone: "ok", title: "No open alerts", text: "" });
  host.mesh.leaderId = null;
  expect(pageOf(host).headline).toMatchObject({
    tone: "unknown",
    text: expect.stringContaining("no leader"),
  });
});

it("shows one card for nodes that failed together, which lists them and matches a search for each", () => {
  const row = (id: string, node: string | null, kind: string, explainedBy: string | null): AlertRow => ({
    ...{ ...lostGpu, id, node, kind, subject: kind, explainedBy, state: "firing", since: start },
    ...{ resolvedAt: null, returns: 0, acknowledged: null, silenced: null },
  });
  const alerts = [
    row("rack", null, "nodes_down_together", null),
    ...["n10", "n2", "n1"].map((node) => row(node, node, "node_down", "rack")),
    row("gpu", "n2", "gpu_lost", "n2"),
  ];
  const facts = { drains: [], scheduler: null, isAlone: false, jobs: [], node: () => null, hasLeader: true };
  expect(composeLiveAlerts({ ...facts, alerts, receivers: "none", wallSeconds: start }, "n10")).toMatchObject(
    {
      headline: { title: "1 alert needs attention" },
      cards: [{ nodes: ["n1", "n2", "n10"], alerts: ["rack"] }],
    },
  );
});

it("has no card for a resolved alert", () => {
  const host = leading({ a: [warning("clock")] });
  host.report("a", { faults: [] });
  host.at(12);
  expect(host.overview.alerts()).toMatchObject([{ state: "resolved" }]);
  expect(pageOf(host)).toMatchObject({ headline: { tone: "ok" }, cards: [] });
});
