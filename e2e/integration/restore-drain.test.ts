import { noRecovery } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import { type Change, otherAlert, repairAt, taskSeconds } from "../harness/recovery/unguarded-cluster.ts";

it.each<[string, boolean, Change]>([
  ["nothing else changes", true, () => undefined],
  ["the leader loses its lease", false, (_, cluster) => Object.assign(cluster, { hasLease: false })],
  ["an operator resumes the node", false, ({ id }, { slurm }) => slurm.set(id, null)],
  ["an operator drains the node", false, ({ id }, { slurm }) => slurm.set(id, "new fans")],
  ["an operator marks the node down", false, ({ id }, { slurm }) => slurm.amend(id, { alert: null })],
  ["the scheduler fails", false, (_, cluster) => cluster.failCall("drain", "SCHEDULER_FAILED")],
])(
  "if Slurm drops the drain during a reboot and %s, it is restored at once: %s",
  async (_, isRestored, change) => {
    const [node, cluster] = await repairAt("reboot running");
    const alert = cluster.repair()?.alert;
    await cluster.tick(10);
    cluster.slurm.amend(node.id, { state: "down" });
    cluster.onCall = (call) => call === "look" && change(node, cluster);
    await cluster.tick(taskSeconds);
    const drain = (await cluster.slurm.look(node.id))?.drain;
    expect(drain?.alert === alert && drain?.repairBoot !== undefined).toBe(isRestored);
  },
);

it("does not restore a drain that an operator removed during the reboot", async () => {
  const [node, cluster] = await repairAt("reboot running");
  const { slurm } = cluster;
  const [drain] = await slurm.drains();
  slurm.set(node.id, null);
  await cluster.tick(10);
  // Slurm keeps the reason of a rebooting node.
  slurm.set(node.id, "");
  slurm.amend(node.id, { ...drain, state: "down" });
  await cluster.tick(10, 10, 10);
  expect([(await slurm.look(node.id))?.drain, cluster.repair()?.state]).toEqual([null, "canceled"]);
});

it("does not drain a node that is down for another reason", async () => {
  const [node, cluster] = await repairAt("healthy");
  cluster.slurm.set(node.id, "Not responding");
  cluster.slurm.amend(node.id, { state: "down" });
  await cluster.tick(10, 10, 10);
  expect((await cluster.slurm.look(node.id))?.drain).toBeNull();
});

it("restores the drain of a repair that a new leader has lost", async () => {
  const [node, cluster] = await repairAt("reboot running");
  const unrelated = { node: "gpu-2", alert: otherAlert, kind: null, state: "canceled", steps: [] } as const;
  const alert = cluster.repair()?.alert;
  cluster.view &&= { ...cluster.view, recovery: { ...noRecovery, repairs: [unrelated] } };
  await cluster.startLeader();
  cluster.slurm.amend(node.id, { state: "down" });
  await cluster.tick(taskSeconds);
  expect((await cluster.slurm.look(node.id))?.drain).toMatchObject({ alert });
});
