import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import type { NodeDetail } from "@ringrift/protocol/internal";
import { afterEach, expect, it, vi } from "vitest";
import { agreedLeader } from "../cluster/agreement.ts";
import { type Cluster, type Member, startCluster } from "../cluster/cluster.ts";
import { startProgram, todaysPrograms, waitFor } from "../cluster/program.ts";
import { ReplacementWatch } from "../cluster/replacement-watch.ts";
import { type ReleaseCommit, type UnpackedRelease, unpackRelease } from "./released.ts";

const fixtures = fileURLToPath(new URL("../../../packages/probes/fixtures/", import.meta.url));
let release: UnpackedRelease;
let folder: string;
/** What nvidia-smi prints on every host. */
const capture = (): string => join(folder, "smi.xml");
let celsius = 30;
let cluster: Cluster;
let all: readonly Member[];
let watch: ReplacementWatch;

async function startRelease(commit: ReleaseCommit): Promise<void> {
  release = unpackRelease(commit);
  folder = mkdtempSync(join(tmpdir(), "ringrift-upgrade-"));
  warmUp();
  cluster = await startCluster({
    servers: 3,
    agents: 3,
    hostOf: null,
    proxied: true,
    programs: (id) => (id === "agent-3" ? todaysPrograms : release.programs),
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
async function cleanUp(): Promise<void> {
  await watch?.end().catch(() => []);
  await cluster?.stop();
  release.remove();
  rmSync(folder, { recursive: true });
}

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
  // Every node has a warning, which counts once it has lasted.
  expect([0, 1]).toContain(check);
}

/** Declares one rolling upgrade test per release. */
export function testRollingUpgrades(releases: readonly ReleaseCommit[]): void {
  afterEach(cleanUp);
  it.each(releases)(
    "a cluster of release %s works on while one program after the other is replaced, and one server goes back",
    async (commit) => {
      await startRelease(commit);
      const first = await leaderNow();
      const [second, third] = cluster.servers.filter((server) => server !== first) as [Member, Member];
      const [staying, replaced, newest] = cluster.agents as [Member, Member, Member];
      await reportsArrive();
      await replaceLeader(todaysPrograms, second);
      await replaceLeader(todaysPrograms, third);
      replaced.programs = todaysPrograms;
      await restart(replaced);
      await replaceLeader(todaysPrograms, first);
      await commandsWork(release.programs, first);
      await replaceLeader(release.programs, second);
      await commandsWork(todaysPrograms, first);
      await Promise.all([restartApart(staying, second), restartApart(newest, first)]);
      await reportsArrive();

      expect(await watch.end()).toEqual([]);
      const events = (await Promise.all(cluster.servers.map((server) => server.events()))).flat();
      const alarms = events.filter(({ name }) => name === "ALERT_FIRING" || name === "PIPELINE_PAUSED");
      // The warning of every node is an alert where a busy machine needs a minute for all this, and so is its load.
      const others = alarms.filter(
        ({ data }) => data.kind !== "gpu_repair_pending" && data.kind !== "overloaded",
      );
      expect(others).toEqual([]);
    },
  );
}
