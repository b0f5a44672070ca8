import { createFault, type OpenFault } from "@ringrift/protocol";
import { expect, it } from "vitest";
import { VirtualCluster } from "../virtual/cluster.test.kit.ts";
import { lostGpu, UnguardedNode } from "../virtual/node.test.kit.ts";
import type { RecoveryAlert } from "./shared-faults.ts";

const port = createFault("port_down", "port:mlx5_4/1", "mlx5_4 is down");
const own: RecoveryAlert = { ...port, id: "portxxxxxx", node: "gpu-1", state: "firing" };
const parent: RecoveryAlert = {
  id: "parent",
  node: null,
  kind: "shared_fault",
  subject: "port_down@rack=r3",
  state: "firing",
};
const incident = [parent, { ...own, explainedBy: parent.id }];

function rackNode() {
  const cluster = new VirtualCluster(UnguardedNode, 3);
  const [node] = cluster.nodes;
  /** Runs for 2 minutes with a port fault of this age. */
  async function run(ageSeconds: number | null, alerts: readonly RecoveryAlert[], ...others: OpenFault[]) {
    node.report({
      labels: { rack: "r3" },
      state: "unhealthy",
      faults: [{ ...port, ageSeconds: ageSeconds ?? 0 }, ...others],
    });
    if (ageSeconds === null) node.recover();
    cluster.otherAlerts = alerts;
    await cluster.run(120);
    const { drains = [], past = [] } = cluster.memories.at(-1) ?? {};
    return { drains: drains.length, counted: past[0]?.drainedAt.length ?? 0, reboots: node.reboots };
  }
  return { cluster, node, run };
}

it("does not drain a member, except for a fault of its own", async () => {
  const { run } = rackNode();
  expect(await run(900, incident)).toEqual({ drains: 0, counted: 0, reboots: 0 });
  expect(await run(900, incident, lostGpu)).toEqual({ drains: 1, counted: 1, reboots: 1 });
});

it("reboots only after a shared incident is ruled out", async () => {
  const { run } = rackNode();
  expect((await run(300, [own])).reboots).toBe(0);
  expect((await run(400, [own, { ...parent, state: "pending" }])).reboots).toBe(0);
  expect((await run(400, [own])).reboots).toBe(1);
});

it("returns a node that was drained before its incident, without a reboot or a count", async () => {
  const { cluster, run } = rackNode();
  expect(await run(60, [own])).toEqual({ drains: 1, counted: 1, reboots: 0 });
  expect(await run(900, incident)).toEqual({ drains: 1, counted: 0, reboots: 0 });
  expect(cluster.repair()?.steps.at(-1)?.detail).toContain("part of a shared incident");
  cluster.killLeader();
  expect(await run(null, [])).toEqual({ drains: 0, counted: 0, reboots: 0 });
  expect(cluster.repair()?.state).toBe("canceled");
});

it.each([
  ["stays broken after the incident", [own], []],
  ["also loses a GPU", incident, [lostGpu]],
])("resumes the repair of a node that %s", async (_, alerts, faults) => {
  const { run } = rackNode();
  await run(60, [own]);
  await run(200, incident);
  expect(await run(900, alerts, ...faults)).toEqual({ drains: 1, counted: 1, reboots: 1 });
});

it("lets the validation of another repair wait for the end of the incident", async () => {
  const { cluster, node, run } = rackNode();
  await run(900, incident, lostGpu);
  node.boot();
  await run(900, incident);
  await cluster.tick(3600);
  await run(null, []);
  expect(cluster.repair()?.steps.at(-1)).toMatchObject({ step: "validate", state: "running" });
});
