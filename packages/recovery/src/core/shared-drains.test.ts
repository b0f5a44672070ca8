import { createFault, type OpenFault } from "@ringrift/protocol";
import { expect, it } from "vitest";
import { RepairCase } from "../repair/stages.test.kit.ts";
import { lostGpu } from "../virtual/node.test.kit.ts";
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
  const repair = new RepairCase();
  const { node, alerts: gpuAlerts } = repair;
  let reboots = 0;
  /** Executes the orders of 2 minutes with a port fault of this age. */
  async function run(ageSeconds: number | null, alerts: readonly RecoveryAlert[], ...others: OpenFault[]) {
    node.report({
      labels: { rack: "r3" },
      state: "unhealthy",
      faults: [{ ...port, ageSeconds: ageSeconds ?? 0 }, ...others],
    });
    if (ageSeconds === null) node.recover();
    repair.alerts = [...gpuAlerts, ...alerts];
    for (let step = 0; step < 4; step += 1) {
      await repair.decide(30);
      await repair.schedule();
      if (repair.due === "evidence") repair.saveEvidence();
      if (repair.due !== "reboot") continue;
      reboots += 1;
      await repair.acceptReboot();
    }
    const { drains, past } = repair.memory;
    return { drains: drains.length, counted: past[0]?.drainedAt.length ?? 0, reboots };
  }
  return { repair, node, run };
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
  const { repair, run } = rackNode();
  expect(await run(60, [own])).toEqual({ drains: 1, counted: 1, reboots: 0 });
  expect(await run(900, incident)).toEqual({ drains: 1, counted: 0, reboots: 0 });
  expect(repair.repair?.steps.at(-1)?.detail).toContain("part of a shared incident");
  repair.changeLeader();
  expect(await run(null, [])).toEqual({ drains: 0, counted: 0, reboots: 0 });
  expect(repair.repair?.state).toBe("canceled");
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
  const { repair, node, run } = rackNode();
  await run(900, incident, lostGpu);
  node.boot();
  await run(900, incident);
  await repair.decide(3600);
  await run(null, []);
  expect([repair.stage, repair.due]).toEqual(["validate waiting", "validate"]);
});
