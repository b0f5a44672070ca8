import { lostGpu, member, start } from "@ringrift/cluster-state/test-kit";
import { applyProposal, proposalText } from "@ringrift/decisions/internal";
import type { EndedJob, OpenFault } from "@ringrift/protocol";
import { noRecovery } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import { createHost } from "../host.test.kit.ts";

const full: OpenFault = {
  kind: "disk_full",
  subject: "mount:/scratch",
  severity: "warning",
  summary: "/scratch is almost full",
  action: "Delete old checkpoints.",
  alertAfterSeconds: 10,
  ageSeconds: 0,
};
const endedJob: EndedJob = {
  kind: "slurm",
  id: "88121",
  name: "llama",
  user: "ann",
  startedAt: start - 100,
  gpus: 8,
  endedAt: start,
  fault: lostGpu,
};

/** A server that leads four nodes: `b` with these faults, `a` with a warning. */
function faultyCluster(faultsOfB: readonly OpenFault[]): ReturnType<typeof createHost> {
  const host = createHost({ members: ["a", "b", "c", "d"].map((id) => member(id)) });
  host.report("b", { state: "unhealthy", faults: faultsOfB, endedJobs: [endedJob] });
  host.report("a", { faults: [full] });
  for (const id of ["c", "d"]) host.report(id);
  host.at(0);
  host.at(11);
  return host;
}

it("has a card for each faulty node, worst first, with the action and the affected job", () => {
  const { overview } = faultyCluster([full, lostGpu]);
  const { headline, needs, moreNeeds } = overview.live("slurm");
  expect(headline).toEqual({ severity: "critical", title: "1 of 4 nodes needs attention" });
  expect(moreNeeds).toBe(0);
  expect(needs.map(({ node, fault }) => [node, fault.summary])).toEqual([
    ["b", "GPU 5 fell off the bus"],
    ["a", "/scratch is almost full"],
  ]);
  const alerts = overview.alerts()?.filter(({ node }) => node === "b") ?? [];
  expect(alerts).toHaveLength(2);
  expect(needs[0]).toMatchObject({
    since: start,
    others: ["/scratch is almost full"],
    jobs: ["job 88121 lost ranks"],
    alerts: alerts.map(({ id }) => id),
    handled: null,
  });
});

it("shows who acknowledged a fault, and sorts it after unacknowledged faults", () => {
  const { overview } = faultyCluster([lostGpu]);
  const id = overview.alerts()?.[0]?.id ?? "";
  const proposal = proposalText({
    type: "acknowledge",
    alerts: [id],
    by: "Kim",
    reason: "new GPU",
    at: start + 12,
  });
  const value = applyProposal("", proposal);
  overview.onMeshEvent({ type: "agreed", agreed: { value, stamp: "1.1", confirmed: true } });
  const { needs } = overview.live(null);
  expect(needs.map(({ node }) => node)).toEqual(["a", "b"]);
  expect(needs[1]?.handled).toEqual({ how: "acknowledged", by: "Kim", reason: "new GPU", until: null });
});

it("has one card for the same fault on several nodes, with one command for all", () => {
  const host = createHost({ members: ["a", "b", "c"].map((id) => member(id)) });
  const lost = { ...lostGpu, action: "Drain the node, then reboot it.", remedy: undefined };
  for (const id of ["a", "b"]) host.report(id, { faults: [full, lost] });
  host.report("c");
  host.at(0);
  host.at(11);
  const { needs } = host.overview.live("slurm");
  expect(needs).toMatchObject([{ node: null, nodes: ["a", "b"], others: ["2 more faults"] }]);
  expect(needs[0]?.command).toContain("nodename=a,b");
  expect(needs[0]?.alerts).toHaveLength(2);
});

it("lists drained nodes, and offers no command to drain them again", () => {
  const host = createHost({ members: ["a", "b"].map((id) => member(id)) });
  const lost = { ...lostGpu, action: "Drain the node, then reboot it.", remedy: undefined };
  for (const id of ["a", "b"]) host.report(id, { faults: [lost] });
  host.at(0);
  host.at(11);
  const drain = {
    scheduler: "slurm",
    by: "",
    reason: "",
    since: null,
    alert: null,
    jobs: 0,
    jobIds: [],
  } as const;
  const drainAll = (...nodes: string[]): void =>
    host.overview.setRecovery({ ...noRecovery, drains: nodes.map((node) => ({ ...drain, node })) }, []);
  drainAll("a");
  const { needs, drained } = host.overview.live("slurm");
  expect([drained, needs[0]?.drains]).toEqual([["a"], [{ ...drain, node: "a" }]]);
  expect(needs[0]?.command).toContain("nodename=b state=drain");
  drainAll("a", "b");
  expect(host.overview.live("slurm").needs[0]?.command).toBeNull();
  host.at(12);
  expect(host.overview.status()).toMatchObject({
    counts: { takeWork: 0 },
    drains: [{ node: "a" }, { node: "b" }],
  });
});
