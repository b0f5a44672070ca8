import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { TrainingHost } from "@ringrift/local/training-host";
import type { NodeDetail } from "@ringrift/protocol";
import { afterAll, beforeAll, expect, it, vi } from "vitest";
import { type Sink, startSink } from "../harness/alerts/sink.ts";
import { type Cluster, type Member, startCluster } from "../harness/cluster/cluster.ts";
import {
  hastyServer,
  type Program,
  startProgram,
  todaysPrograms,
  waitFor,
} from "../harness/cluster/program.ts";
import { unpackRelease } from "../harness/releases/released.ts";
import { type Slurm, startSlurm } from "../harness/services/slurm.ts";

vi.setConfig({ testTimeout: 480_000 });

const nodes = ["agent-1", "agent-2", "agent-3", "agent-4"];
const captures = process.env.CONFORMANCE_DATA;
/** Close to the recorded NCCL output, because the node that replays it is compared with the simulated ones. */
const healthy = { busGigabytesPerSecond: 240 };
const directory = mkdtempSync(join(tmpdir(), "ringrift-repair-"));
const rebootLog = join(directory, "reboots");
const configOf = (node: string): string => join(directory, `${node}.yaml`);
const hosts = new Map<string, TrainingHost>();
const released = unpackRelease("0a990735");
let slurm: Slurm;
let cluster: Cluster;
let sink: Sink;

beforeAll(async () => {
  sink = await startSink();
  const [rules, reboot] = [join(directory, "rules.yaml"), join(directory, "reboot")];
  writeFileSync(rules, "faults:\n  gpu_lost: { recovery: repair }\n");
  writeFileSync(rebootLog, "");
  writeFileSync(reboot, `#!/bin/sh\necho "\${1:-slurm}" >> ${rebootLog}\n`, { mode: 0o755 });
  for (const node of nodes) writeFileSync(configOf(node), "");
  writeFileSync(configOf("agent-2"), `rebootCommand: [${reboot}, node]\n`);
  mkdirSync(join(directory, "slurm"));
  // Like the default on real hardware, this timeout is shorter than the boot. Slurm then removes the drain.
  slurm = await startSlurm(join(directory, "slurm"), nodes, {
    settings: {
      RebootProgram: reboot,
      ResumeTimeout: 5,
      ReturnToService: 2,
      SlurmdTimeout: 30,
      // A slurmd that survives the simulated reboot would return the node to service at the next ping.
      SlurmdParameters: "shutdown_on_reboot",
    },
  });
  cluster = await startCluster({
    servers: 3,
    agents: nodes.length,
    serverEnv: { ...slurm.env, RINGRIFT_RULES_FILE: rules, HASTY_UPTIME_SECONDS: "45" },
    ownEnv: (id) => (id.startsWith("agent") ? { RINGRIFT_MAINTENANCE_FILE: configOf(id) } : {}),
    programs: (id) => (id.startsWith("server") ? hastyServer : todaysPrograms),
    hostOf: (id, root) => {
      const host = new TrainingHost(root, { name: id, gpus: id === "agent-4" ? 1 : 8 });
      host.endJobs();
      host.setTests(healthy);
      host.startProcess("slurmd");
      hosts.set(id, host);
      return host;
    },
  });
  await waitFor("all nodes", async () =>
    (await server().status()).counts.takeWork === nodes.length ? true : null,
  );
  await output(cli("notify", "add", "webhook", sink.url), 0);
  // The recorded DCGM output covers one GPU, so this node differs from its peers.
  await output(cli("accept", "agent-4"), 0);
}, 300_000);

afterAll(async () => {
  await slurm.endJobs();
  await cluster.stop();
  sink.close();
  released.remove();
  rmSync(directory, { recursive: true, force: true });
});

const server = (): Member =>
  cluster.servers.find(({ program }) => program.process.signalCode === null) as Member;
const agent = (node: string): Member => cluster.agents.find(({ id }) => id === node) as Member;
const host = (node: string): TrainingHost => hosts.get(node) as TrainingHost;
const reboots = (): string => readFileSync(rebootLog, "utf8");
const cli = (...args: string[]): Program =>
  startProgram("cli", [...args, "--server", cluster.servers.map(({ url }) => url).join()], {});
const detail = async (node: string): Promise<NodeDetail> =>
  (await (await fetch(`${server().url}/v1/nodes/${node}`)).json()) as NodeDetail;
const stateOf = (node: string): Promise<string> =>
  slurm.ask("sinfo", "--noheader", `--nodes=${node}`, "--format=%T|%E");
const timeline = async (node: string): Promise<string> =>
  (await detail(node)).repair?.steps
    .map(({ step, state, detail }) => `${step} ${state}: ${detail}`)
    .join("\n") ?? "";
const firedKinds = async (node: string): Promise<unknown[]> =>
  (await server().events())
    .filter(({ name, data }) => name === "ALERT_FIRING" && data.nodeId === node)
    .map(({ data }) => data.kind);

async function until(read: () => string | Promise<string>, pattern: RegExp): Promise<void> {
  await expect.poll(read, { timeout: 200_000, interval: 500 }).toMatch(pattern);
}

async function output(program: Program, exitCode: number): Promise<string> {
  expect(await program.exited, program.output()).toBe(exitCode);
  return program.output();
}

async function boot(node: string): Promise<void> {
  host(node).reboot();
  agent(node).start();
  await slurm.boot(node, 0);
}

it("drains, waits for the job, reboots once across a leader change, validates and returns the node", async () => {
  const job = await slurm.startJob("train", "sleep 1000", "agent-1");
  host("agent-1").begin("lost", [5]);
  await until(() => timeline("agent-1"), /wait running/);
  await until(async () => (await firedKinds("agent-1")).join(), /gpu_lost/);
  expect(await output(cli("validate", "agent-1"), 3)).toContain(`Job ${job.id} is still running`);
  expect(await output(cli("status"), 0)).toContain("No manual drain or reboot is needed");
  expect(reboots()).toBe("");
  await slurm.ask("scancel", job.id);
  await until(reboots, /slurm/);
  await until(() => timeline("agent-1"), /reboot running/);
  const { leaderId } = (await server().status()).cluster;
  const leader = cluster.servers.find(({ id }) => id === leaderId) as Member;
  await leader.program.kill("SIGKILL");
  // The new leader sees the old boot for longer than its own delay.
  await sleep(15_000);
  await agent("agent-1").program.kill("SIGKILL");
  await until(() => stateOf("agent-1"), /^drained.*timed out/);
  await boot("agent-1");
  await until(() => timeline("agent-1"), /evidence done.*\nreboot done.*\nvalidate done.*\nundrain done/);
  expect(await stateOf("agent-1")).toMatch(/^idle/);
  expect(reboots()).toBe("slurm\n");
  expect(host("agent-1").testCalls()).toHaveLength(2);
  expect(await firedKinds("agent-1")).toEqual(["gpu_lost"]);
  const evidence = (await detail("agent-1")).node.maintenance?.evidence?.detail ?? "";
  expect(execFileSync("tar", ["-xzOf", evidence], { encoding: "utf8", maxBuffer: 1e8 })).toContain(
    "fallen off the bus",
  );
  leader.start();
  await waitFor("the restarted server", () => leader.status());
});

it("keeps a node that fails its tests drained, notifies once, and returns it after a manual pass", async () => {
  writeFileSync(rebootLog, "");
  host("agent-2").setTests({ failingGpus: [5] });
  host("agent-2").begin("lost", [5]);
  await until(reboots, /node/);
  await agent("agent-2").program.kill("SIGTERM");
  await boot("agent-2");
  await until(() => timeline("agent-2"), /validate failed.*GPU 5/);
  // The failure must survive a restart, and outlast the delay of the agent's own fault.
  await agent("agent-2").program.kill("SIGKILL");
  agent("agent-2").start();
  await sleep(100_000);
  expect(sink.calls.filter(({ text }) => /repair_failed|validation_failed/.test(text))).toHaveLength(1);
  expect(await stateOf("agent-2")).toMatch(/^drained/);
  host("agent-2").setTests(healthy);
  await output(cli("validate", "agent-2"), 0);
  await until(() => stateOf("agent-2"), /^idle/);
  await until(async () => (await detail("agent-2")).node.state, /^healthy/);
  expect(reboots()).toBe("node\n");
});

it.skipIf(!captures)(
  "returns a node whose tools replay recorded output with a configuration complaint",
  async () => {
    const replay = (file: string, exitCode: number): string => {
      const script = `#!/bin/sh\ncat '${resolve(captures ?? "", "tools/node-tests", file)}'\nexit ${exitCode}\n`;
      writeFileSync(join(directory, file), script, { mode: 0o755 });
      return `{ path: ${join(directory, file)} }`;
    };
    writeFileSync(
      configOf("agent-4"),
      `dcgm: ${replay("dcgm4.5.2-r2-hardware-pass.json", 226)}\nnccl: ${replay("all-reduce-8xa100.txt", 0)}\n`,
    );
    await agent("agent-4").program.kill("SIGKILL");
    agent("agent-4").start({ RINGRIFT_EPHEMERAL: "true" });
    await until(async () => String((await detail("agent-4")).node.ephemeral), /true/);
    writeFileSync(rebootLog, "");
    host("agent-4").begin("lost", [0]);
    await until(reboots, /slurm/);
    await agent("agent-4").program.kill("SIGTERM");
    // Without the repair, an ephemeral node would be forgotten after 30 s.
    await sleep(40_000);
    expect(await timeline("agent-4")).toContain("reboot running");
    await boot("agent-4");
    await until(() => timeline("agent-4"), /validate done.*with 1 note.*\nundrain done/);
    expect(await output(cli("node", "agent-4"), 0)).toMatch(/Persistence mode/i);
  },
);

it("refuses a node in service, and aborts on either kind of undrain and on request", async () => {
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
  host("agent-3").setTests({ busGigabytesPerSecond: 120 });
  await output(cli("drain", "agent-[1-3]", "--reason", "test", "--yes"), 0);
  const text = await output(cli("validate", "agent-[1-3]"), 2);
  expect(text).toMatch(
    /agent-1 +Passed.*\nagent-2 +Passed.*\nagent-3 +Failed +120 GB\/s, 50% of the median of [23] peers/,
  );
  expect((await detail("agent-3")).node.faults).toMatchObject([{ kind: "validation_failed" }]);
  await output(cli("accept", "agent-3"), 0);
  await until(async () => (await detail("agent-3")).node.state, /^healthy/);
});

it("names a released agent or server that prevents a validation", async () => {
  for (const [member, node, refusal] of [
    [agent("agent-3"), "agent-3", /Upgrade ringrift-node-agent/],
    [cluster.servers[2] as Member, "agent-1", /Upgrade server-3/],
  ] as const) {
    await member.program.kill("SIGTERM");
    member.programs = released.programs;
    member.start({ RINGRIFT_RULES_FILE: undefined, RINGRIFT_MAINTENANCE_FILE: undefined });
    await until(async () => JSON.stringify((await member.status()).cluster.leaderId), /server/);
    await sleep(5000);
    expect(await output(cli("validate", node), 3)).toMatch(refusal);
  }
});
