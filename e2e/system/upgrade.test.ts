import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import type { AlertRow } from "@ringrift/protocol";
import type { NodeDetail } from "@ringrift/protocol/internal";
import { afterEach, expect, it, vi } from "vitest";
import { type Sink, startSink } from "../harness/alerts/sink.ts";
import { call, firingAlerts } from "../harness/backends/records.ts";
import { agreedLeader } from "../harness/cluster/agreement.ts";
import { type Cluster, type Member, startCluster } from "../harness/cluster/cluster.ts";
import { startProgram, todaysPrograms, waitFor } from "../harness/cluster/program.ts";
import { ReplacementWatch } from "../harness/cluster/replacement-watch.ts";
import { type UnpackedRelease, unpackRelease } from "../harness/releases/released.ts";

const fixtures = fileURLToPath(new URL("../../packages/probes/fixtures/", import.meta.url));
let release: UnpackedRelease;
let folder: string;
/** What nvidia-smi prints on every host. */
const capture = (): string => join(folder, "smi.xml");
let celsius = 30;
let cluster: Cluster;
let all: readonly Member[];
let watch: ReplacementWatch;
let receiver: Sink;
/** While it exists, a critical check fails on that agent. */
const faultFile = (id: string): string => join(folder, `${id}.fault`);

/** Each agent's check has its own name, so that their alerts form no shared incident. */
function checksOf(id: string): Record<string, string> {
  const command = ["sh", "-c", `test ! -e ${faultFile(id)} || exit 2`];
  const checks = [{ name: `fabric-${id}`, command, confirmRuns: 1, severity: "critical" }];
  const file = join(folder, `${id}.yaml`);
  writeFileSync(file, JSON.stringify({ checks }));
  return { RINGRIFT_CHECKS_FILE: file };
}

async function startRelease(): Promise<void> {
  release = unpackRelease();
  folder = mkdtempSync(join(tmpdir(), "ringrift-upgrade-"));
  warmUp();
  receiver = await startSink();
  cluster = await startCluster({
    servers: 3,
    agents: 3,
    hostOf: null,
    proxied: true,
    programs: (id) => (id === "agent-3" ? todaysPrograms : release.programs),
    ownEnv: (id) => (id.startsWith("agent-") ? checksOf(id) : {}),
    // Two of the three nodes get a critical fault. By default, that would close the training gate after 30 s.
    serverEnv: { RINGRIFT_PAUSE_OFFLINE_RATIO: "0.7" },
    agentEnv: {
      RINGRIFT_HEALTH_CHECK_INTERVAL: "3",
      RINGRIFT_NVIDIA_SMI: join(fixtures, "nvidia-smi-replayer.mjs"),
      NVIDIA_SMI_REPLAY_FILE: capture(),
    },
  });
  all = [...cluster.servers, ...cluster.agents];
  await agreedLeader(all, cluster.servers);
  watch = new ReplacementWatch(all);
}
afterEach(async () => {
  await watch?.end().catch(() => []);
  await cluster?.stop();
  receiver?.close();
  release.remove();
  rmSync(folder, { recursive: true });
});

/** From now on every GPU is one degree warmer. Each waits for a reset to repair its memory. */
function warmUp(): void {
  celsius += 1;
  const text = readFileSync(join(fixtures, "xml/v13-consumer.xml"), "utf8")
    .replace(/<gpu_temp>.*?</, `<gpu_temp>${celsius} C<`)
    .replace(/<pending_retirement>.*?</, "<pending_retirement>Yes<");
  writeFileSync(capture(), text);
}

/** Every server hears what every agent finds from now on. */
async function reportsArrive(): Promise<void> {
  warmUp();
  const known = async (server: Member, agent: Member): Promise<void> => {
    const { node } = (await (await fetch(`${server.url}/v1/nodes/${agent.id}`)).json()) as NodeDetail;
    const readings = node.checks.flatMap((check) => check.readings);
    expect(
      {
        gpus: node.gpus,
        // On a busy machine, another fault says that it is overloaded.
        faults: node.faults.filter(({ kind }) => kind.startsWith("gpu")),
        readings: readings.filter(({ name }) => name === "gpu_temperature_celsius"),
      },
      `${agent.id} on ${server.id}`,
    ).toMatchObject({
      gpus: [{ name: "NVIDIA GeForce RTX 3090", temperatureCelsius: celsius }],
      // Of the memory that is in use, versions think differently where no driver is.
      faults: expect.arrayContaining([expect.objectContaining({ kind: "gpu_repair_pending" })]),
      readings: [{ value: celsius }],
    });
  };
  for (const server of cluster.servers)
    for (const agent of cluster.agents) await vi.waitFor(() => known(server, agent));
}

async function restart(member: Member): Promise<void> {
  await watch.readCounts(member);
  expect(await member.program.kill("SIGTERM")).toBe(0);
  member.start();
}

async function leaderNow(): Promise<Member> {
  const { id } = await agreedLeader(all, cluster.servers);
  return cluster.servers.find((server) => server.id === id) as Member;
}

/** Replaces the program of the server that leads, and has `next` lead. */
async function replaceLeader(programs: string, next: Member): Promise<void> {
  let leader = await leaderNow();
  leader.programs = programs;
  while (leader !== next) {
    // A leader hands over to the server that has answered it last.
    const other = cluster.servers.find((server) => server !== leader && server !== next) as Member;
    other.program.process.kill("SIGSTOP");
    await waitFor("the leader to hear nothing from the third server", async () => {
      const { links } = (await (leader as Member).status()).cluster.mesh;
      return links.every(({ peer, heardSeconds }) => peer !== other.id || heardSeconds > 0.3) ? true : null;
    });
    await restart(leader);
    other.program.process.kill("SIGCONT");
    leader = await leaderNow();
  }
  await reportsArrive();
}

/** Restarts an agent that cannot connect to this server, which hears of it from the others. */
async function restartApart(agent: Member, server: Member): Promise<void> {
  await cluster.path(agent, server).close();
  await restart(agent);
}

async function commandsWork(programs: string, server: Member): Promise<void> {
  const commands = ["status", "nodes", "node agent-1", "alerts", "events", "check"];
  const codes = commands.map(async (command) => {
    const args = [...command.split(" "), "--timeout", "20", "--server", server.url];
    return await startProgram("cli", args, {}, programs).exited;
  });
  const [check, ...others] = (await Promise.all(codes)).reverse();
  expect(others).toEqual([0, 0, 0, 0, 0]);
  expect(check, "a node has a critical alert").toBe(2);
}

const isFabricAlert = ({ kind }: { readonly kind?: unknown }): boolean => String(kind).includes("fabric-");

/** The reason and alert ID of each notification about the failing checks, in the order of arrival. */
function notifications(): string[] {
  return receiver.calls.flatMap(({ text }) => {
    const { data } = JSON.parse(text) as { data: { reason: string; alerts: AlertRow[] } };
    return data.alerts.filter(isFabricAlert).map(({ id }) => `${data.reason} ${id}`);
  });
}

/** Waits until every server knows of the delivery, because a new leader resends what is in flight. @returns the alert's ID */
async function raiseAlert(agent: Member): Promise<string> {
  writeFileSync(faultFile(agent.id), "");
  return await waitFor(`a notification about ${agent.id}`, async () => {
    const lists = await Promise.all(cluster.servers.map(firingAlerts));
    const alerts = lists.map((list) => list.find((alert) => alert.node === agent.id && isFabricAlert(alert)));
    return alerts.every((alert) => alert?.told?.[0]?.state === "told") ? (alerts[0]?.id ?? null) : null;
  });
}

it("a rolling upgrade from the last release and its rollback repeat and lose no notification", async () => {
  await startRelease();
  const first = await leaderNow();
  const [second, third] = cluster.servers.filter((server) => server !== first) as [Member, Member];
  const [staying, replaced, newest] = cluster.agents as [Member, Member, Member];
  await vi.waitFor(() => call(first, "POST", "/v1/receivers", { type: "webhook", target: receiver.url }));
  await reportsArrive();
  const openThroughout = await raiseAlert(replaced);

  await replaceLeader(todaysPrograms, second);
  await replaceLeader(todaysPrograms, third);
  replaced.programs = todaysPrograms;
  await restart(replaced);
  await replaceLeader(todaysPrograms, first);
  await commandsWork(release.programs, first);
  const openedAfterUpgrade = await raiseAlert(staying);

  await replaceLeader(release.programs, second);
  await commandsWork(todaysPrograms, first);
  await Promise.all([restartApart(staying, second), restartApart(newest, first)]);
  await reportsArrive();
  replaced.programs = release.programs;
  await restart(replaced);
  await replaceLeader(release.programs, third);
  await replaceLeader(release.programs, first);

  const opened = [openThroughout, openedAfterUpgrade];
  const expected = opened.map((id) => `new ${id}`);
  expect(notifications()).toEqual(expected);
  for (const { id } of [replaced, staying]) rmSync(faultFile(id));
  expected.push(...opened.map((id) => `over ${id}`));
  await vi.waitFor(() => expect(notifications().length).toBeGreaterThanOrEqual(expected.length));
  expect(notifications().sort()).toEqual(expected.sort());

  expect(await watch.end()).toEqual([]);
  const events = (await Promise.all(cluster.servers.map((server) => server.events()))).flat();
  const alarms = events.filter(({ name }) => name === "ALERT_FIRING" || name === "PIPELINE_PAUSED");
  // Every node's warning fires after a minute, and a busy machine reports its load.
  const others = alarms.filter(
    ({ data }) =>
      data.kind !== "gpu_repair_pending" &&
      data.kind !== "overloaded" &&
      !opened.includes(String(data.alertId)),
  );
  expect(others).toEqual([]);
});
