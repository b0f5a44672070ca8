import type { ListedEvent } from "@ringrift/protocol";
import type { NodeDetail } from "@ringrift/protocol/internal";
import { afterAll, beforeAll, expect, it } from "vitest";
import type { Member } from "../harness/cluster/cluster.ts";
import { waitFor } from "../harness/cluster/program.ts";
import { type RecoveryCluster, startRecoveryCluster } from "../harness/recovery/recovery-cluster.ts";

const count = 4;

let all: RecoveryCluster;

beforeAll(async () => {
  all = await startRecoveryCluster(3, count);
}, 180_000);

afterAll(async () => {
  await all.stop();
});

const living = (): Member =>
  all.cluster.servers.find(
    ({ program: { process } }) => process.exitCode === null && process.signalCode === null,
  ) as Member;
const eventOf = (name: string, node: string): Promise<ListedEvent> =>
  waitFor(
    `${name} of ${node}`,
    async () =>
      (await living().events()).findLast((event) => event.name === name && event.data.nodeId === node) ??
      null,
  );
const ours = /^drain\w+\|ringrift:\w{10} GPU 5/;

it("a node that loses a GPU gets no new jobs, its job runs on, and it comes back repaired", {
  timeout: 300_000,
}, async () => {
  const { id, pid } = await all.slurm.startJob("train", "sleep 1000", "agent-2");
  all.lose("agent-2");
  expect(await all.untilState("agent-2", ours)).toMatch(/^draining/);
  expect((await eventOf("RECOVERY_STARTED", "agent-2")).data.reason).toContain("Xid 79");
  const { drain } = (await (await fetch(`${living().url}/v1/nodes/agent-2`)).json()) as NodeDetail;
  expect(drain).toMatchObject({ scheduler: "slurm", jobs: 1, jobIds: [id] });
  expect(() => process.kill(pid, 0)).not.toThrow();
  await all.slurm.ask("scancel", id);
  expect((await eventOf("NODE_EMPTY", "agent-2")).data.action).toContain("`ringrift repair agent-2`");
  all.repair("agent-2");
  await all.untilState("agent-2", /^idle/);
  await eventOf("RECOVERY_FINISHED", "agent-2");
});

it("a person's word counts: a drain stays as it is, and a node that a person resumed gets jobs", {
  timeout: 300_000,
}, async () => {
  await all.slurm.ask("scontrol", "update", "nodename=agent-3", "state=drain", "reason=cooling");
  await eventOf("NODE_DRAINED", "agent-3");
  all.lose("agent-3");
  all.lose("agent-4");
  await all.untilState("agent-4", ours);
  expect(await all.stateOf("agent-3")).toBe("drained|cooling");
  await all.slurm.ask("scontrol", "update", "nodename=agent-4", "state=resume");
  expect((await eventOf("RECOVERY_FINISHED", "agent-4")).data.reason).toBe(
    "Undrained outside of automation.",
  );
  expect((await eventOf("RECOVERY_ADVISED", "agent-4")).data.reason).toMatch(/^Not drained/);
  for (const server of all.cluster.servers)
    await expect
      .poll(async () => (await server.status()).schedulable, { timeout: 30_000 })
      .toMatchObject([{ node: "agent-4", scheduler: "slurm" }]);
  all.repair("agent-3");
  all.repair("agent-4");
  const workers = (working: number): Promise<true> =>
    waitFor(`${working} nodes that take work`, async () =>
      (await living().status()).counts.takeWork === working ? true : null,
    );
  await workers(count - 1);
  await expect.poll(async () => (await living().status()).schedulable, { timeout: 30_000 }).toBeUndefined();
  expect(await all.stateOf("agent-3")).toBe("drained|cooling");
  expect(await all.stateOf("agent-4")).toMatch(/^idle/);
  await all.slurm.ask("scontrol", "update", "nodename=agent-3", "state=resume");
  await workers(count);
});

it("a node is drained once though its leader is killed meanwhile", { timeout: 300_000 }, async () => {
  const { leaderId } = (await living().status()).cluster;
  const leader = all.cluster.servers.find(({ id }) => id === leaderId) as Member;
  all.lose("agent-1");
  await waitFor("a fault that the leader knows", async () =>
    (await leader.status()).counts.takeWork < count ? true : null,
  );
  await leader.program.kill("SIGKILL");
  await all.untilState("agent-1", ours);
  await eventOf("RECOVERY_STARTED", "agent-1");
  const started = (await living().events()).filter(
    ({ name, data }) => name === "RECOVERY_STARTED" && data.nodeId === "agent-1",
  );
  expect(started).toHaveLength(1);
});
