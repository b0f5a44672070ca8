import { writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { type Sink, startSink } from "../harness/alerts/sink.ts";
import { agreedLeader } from "../harness/cluster/agreement.ts";
import type { Member } from "../harness/cluster/cluster.ts";
import { killLeftovers, waitFor } from "../harness/cluster/program.ts";
import {
  output,
  passingTests,
  type RepairCluster,
  startRepairCluster,
  until,
} from "../harness/recovery/repair-cluster.ts";
import { unpackRelease } from "../harness/releases/released.ts";

const captures = process.env.CONFORMANCE_DATA;
const released = unpackRelease();
let cluster: RepairCluster;
let sink: Sink;

beforeAll(async () => {
  sink = await startSink();
  cluster = await startRepairCluster({
    servers: 3,
    agents: [{}, { hasRebootCommand: true }, {}, { gpus: 1 }],
    // Like the default on real hardware, this timeout is shorter than the boot.
    resumeTimeoutSeconds: 5,
  });
  await output(cluster.cli("notify", "add", "webhook", sink.url), 0);
  // The recorded DCGM output covers one GPU, so this node differs from its peers.
  await output(cluster.cli("accept", "agent-4"), 0);
});

afterAll(async () => {
  await (cluster?.stop() ?? killLeftovers());
  sink.close();
  released.remove();
});

it("reboots once across a leader change, and restores the drain after Slurm's ResumeTimeout", async () => {
  const { slurm, agent, host, timeline, stateOf, reboots } = cluster;
  await slurm.startJob("train", "sleep 1000", "agent-2");
  host("agent-1").begin("lost", [5]);
  await until(reboots, /slurm/);
  await until(() => timeline("agent-1"), /reboot running/);
  const { leaderId } = (await agent("agent-1").status()).cluster;
  const leader = cluster.servers.find(({ id }) => id === leaderId) as Member;
  await leader.program.kill("SIGKILL");
  // A second repair proves that the new leader is acting while it still sees the old boot. The job holds it for the next test.
  host("agent-2").begin("lost", [5]);
  await until(() => timeline("agent-2"), /wait running/);
  await agent("agent-1").program.kill("SIGKILL");
  await until(() => stateOf("agent-1"), /^drained.*timed out/);
  await cluster.boot("agent-1");
  await until(() => timeline("agent-1"), /evidence done.*\nreboot done.*\nvalidate done.*\nundrain done/);
  expect(await stateOf("agent-1")).toMatch(/^idle/);
  expect(reboots()).toBe("slurm\n");
  expect(host("agent-1").testCalls()).toHaveLength(2);
  expect(await cluster.firedKinds("agent-1")).toEqual(["gpu_lost"]);
  leader.start();
  await waitFor("the restarted server", () => leader.status());
});

it("keeps a node that fails its tests drained, notifies once, and returns it after a manual pass", async () => {
  const { slurm, agent, host, cli, detail, timeline, stateOf, reboots } = cluster;
  cluster.clearReboots();
  host("agent-2").setTests({ failingGpus: [5] });
  await slurm.endJobs();
  await until(reboots, /node/);
  await agent("agent-2").program.kill("SIGTERM");
  await cluster.boot("agent-2");
  await until(() => timeline("agent-2"), /validate failed.*GPU 5/);
  // The failure must survive a restart.
  await agent("agent-2").program.kill("SIGKILL");
  agent("agent-2").start();
  await until(async () => JSON.stringify((await agent("agent-2").status()).nodes), /validation_failed/);
  await until(() => sink.calls.map(({ text }) => text).join(), /repair_failed/);
  expect(sink.calls.filter(({ text }) => /repair_failed|validation_failed/.test(text))).toHaveLength(1);
  expect(await stateOf("agent-2")).toMatch(/^drained/);
  host("agent-2").setTests(passingTests);
  await output(cli("validate", "agent-2"), 0);
  await until(() => stateOf("agent-2"), /^idle/);
  await until(async () => (await detail("agent-2")).node.state, /^healthy/);
  expect(reboots()).toBe("node\n");
});

it.skipIf(!captures)(
  "returns a node whose tools replay recorded output with a configuration complaint",
  async () => {
    const { directory, agent, host, cli, detail, timeline, reboots, boot } = cluster;
    const replay = (file: string, exitCode: number): string => {
      const script = `#!/bin/sh\ncat '${resolve(captures ?? "", "tools/node-tests", file)}'\nexit ${exitCode}\n`;
      writeFileSync(join(directory, file), script, { mode: 0o755 });
      return `{ path: ${join(directory, file)} }`;
    };
    writeFileSync(
      cluster.maintenanceFile("agent-4"),
      `dcgm: ${replay("dcgm4.5.2-r2-hardware-pass.json", 226)}\nnccl: ${replay("all-reduce-8xa100.txt", 0)}\n`,
    );
    await agent("agent-4").program.kill("SIGKILL");
    agent("agent-4").start({ RINGRIFT_EPHEMERAL: "true" });
    await until(async () => String((await detail("agent-4")).node.ephemeral), /true/);
    cluster.clearReboots();
    host("agent-4").begin("lost", [0]);
    await until(reboots, /slurm/);
    await agent("agent-4").program.kill("SIGTERM");
    await until(() => timeline("agent-4"), /reboot running/);
    // Like a real boot, this one must outlast Slurm's ResumeTimeout.
    await until(() => cluster.stateOf("agent-4"), /^drained.*timed out/);
    await boot("agent-4");
    await until(() => timeline("agent-4"), /validate done.*with 1 note.*\nundrain done/);
    expect(await output(cli("node", "agent-4"), 0)).toMatch(/Persistence mode/i);
  },
);

it("refuses a node in service, and aborts on either kind of undrain and on request", async () => {
  const { slurm, host, cli, firedKinds } = cluster;
  expect(await output(cli("validate", "agent-3"), 3)).toContain("ringrift drain agent-3");
  host("agent-3").setTests({ hangs: true });
  for (const [reason, stop] of [
    ["was undrained", () => slurm.ask("scontrol", "update", "nodename=agent-3", "state=resume")],
    ["requested an undrain", () => output(cli("undrain", "agent-3"), 0)],
    ["Stopped by on-call", () => output(cli("validate", "--abort", "agent-3", "--by", "on-call"), 0)],
  ] as const) {
    await output(cli("drain", "agent-3", "--reason", "test", "--yes"), 0);
    const validation = cli("validate", "agent-3");
    await until(validation.output, /Running dcgm/);
    await stop();
    expect(await output(validation, 3)).toContain(reason);
  }
  expect(await firedKinds("agent-3")).toEqual([]);
});

it("fails a node that is slower than its peers, until an operator accepts it", async () => {
  const { host, cli, detail } = cluster;
  host("agent-3").setTests({ busGigabytesPerSecond: 120 });
  await output(cli("drain", "agent-[1-3]", "--reason", "test", "--yes"), 0);
  const text = await output(cli("validate", "agent-[1-3]"), 2);
  expect(text).toMatch(
    /^agent-1 +Passed.*^agent-2 +Passed.*^agent-3 +Failed +120 GB\/s, 50% of the median of [23] peers/ms,
  );
  expect((await detail("agent-3")).node.faults).toMatchObject([{ kind: "validation_failed" }]);
  await output(cli("accept", "agent-3"), 0);
  await until(async () => (await detail("agent-3")).node.state, /^healthy/);
});

it("validates a released agent while one server is also a released one", async () => {
  const { agent, host, cli, detail } = cluster;
  for (const member of [agent("agent-3"), cluster.servers[2] as Member]) {
    await member.program.kill("SIGTERM");
    member.programs = released.programs;
    member.start();
    await agreedLeader([member, ...cluster.servers], cluster.servers);
  }
  await until(async () => (await detail("agent-3")).node.state, /^healthy/);
  host("agent-3").setTests(passingTests);
  expect(await output(cli("validate", "agent-3"), 0)).toContain("Passed");
});
