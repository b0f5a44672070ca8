// Three servers and twelve agents on this machine. Each agent watches a training host of files,
// with GPUs from a capture of a real H100. One fault follows the other, and each is explained.
// Ctrl-C ends the demo and leaves nothing behind.

import { cpSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import {
  assertPortsFree,
  onShutdown,
  requestService,
  ServiceProcess,
  sshTunnel,
} from "@ringrift/installer/internal";
import { commandName, withCommandName } from "@ringrift/presentation/internal";
import type { StatusDocument } from "@ringrift/protocol";
import {
  jobDetailSchema,
  jobRequeueAnswerSchema,
  nodeDetailSchema,
  shellWord,
  statusDocumentSchema,
} from "@ringrift/protocol/internal";
import { repairedNodeJobs } from "./demo/repair-scene.ts";
import { awaitManualRepairs, simulateRepairedHosts } from "./demo/repaired-hosts.ts";
import { scenes } from "./demo/scenes.ts";
import { slowJob } from "./demo/slow-scene.ts";
import { writeSlurm } from "./demo/slurm.ts";
import type { Actor, Scene, Stage } from "./demo/stage.ts";
import { writeYesterday } from "./demo/yesterday.ts";
import type { SlurmJob } from "./training-host/processes.ts";
import { TrainingHost } from "./training-host/training-host.ts";
import { TrainingRun } from "./training-host/training-run.ts";

/** Not those of a server and an agent that run here for real. */
const serverPorts = [8890, 8891, 8892];
const firstAgentPort = 8901;
const agentCount = 12;
const gpusOfHost = 8;
const trainers = 2;
const hostsOfRun = 8;
/** Idle and drained, so that visitors can validate it. */
const spareNode = "gpu-09";
const testSeconds = 6;
const calmSeconds = 15;
/** Checks compare counters: the first time after half a second, on a busy machine too. */
const tickSeconds = 0.2;
/** `ringrift demo` validates the name, and passes it in the URL of this module. */
const firstScene = new URL(import.meta.url).searchParams.get("scene") ?? "";

await assertPortsFree([
  ...serverPorts,
  ...Array.from({ length: agentCount }, (_, index) => firstAgentPort + index),
]);

const directory = mkdtempSync(join(tmpdir(), "ringrift-demo-"));
const ended = new AbortController();
onShutdown(() => ended.abort());
const started = performance.now();

function say(text: string): void {
  const seconds = Math.round((performance.now() - started) / 1000);
  const clock = `${String(Math.floor(seconds / 60)).padStart(2, "0")}:${String(seconds % 60).padStart(2, "0")}`;
  console.log(`${clock}  ${text}`);
}

const addresses = serverPorts.map((port) => `ws://127.0.0.1:${port}/mesh`).join(",");
const slurmDirectory = join(directory, "slurm");
const common = {
  // Agents also run scontrol, to ask why a job ended.
  PATH: `${slurmDirectory}:${process.env.PATH}`,
  HOME: process.env.HOME,
  npm_package_name: process.env.npm_package_name,
  npm_package_json: process.env.npm_package_json,
  RINGRIFT_CLUSTER_ID: "demo",
  RINGRIFT_SERVERS: addresses,
  RINGRIFT_EXPECTED_NODES: String(agentCount),
  RINGRIFT_LOG_LEVEL: "fatal",
};

const names = Array.from({ length: agentCount }, (_, index) => `gpu-${String(index + 1).padStart(2, "0")}`);
const run = new TrainingRun(hostsOfRun * gpusOfHost);

const freeGpusOf = (index: number): number => (index === agentCount - 1 ? gpusOfHost / 2 : 0);

function jobsOf(name: string, index: number): readonly SlurmJob[] {
  if (index < hostsOfRun) return [{ id: 88_121, name: "llama-70b", firstRank: index * gpusOfHost, run }];
  if (name === spareNode) return [];
  if (name === "gpu-10") return repairedNodeJobs;
  return name === "gpu-11" ? [slowJob] : [{ id: 88_122, name: "eval" }];
}

const rulesFile = join(directory, "rules.json");
writeFileSync(rulesFile, "{}");
const heldGpus = new Map(
  names.map((name, index) => [
    name,
    jobsOf(name, index).map((job) => ({ gpus: gpusOfHost - freeGpusOf(index), ...job })),
  ]),
);
const slurm = writeSlurm(slurmDirectory, heldGpus);
const servers = serverPorts.map((port, index) => {
  const name = `server-${index + 1}`;
  return new ServiceProcess("demo-server", name, {
    ...common,
    RINGRIFT_RULES_FILE: rulesFile,
    RINGRIFT_JOB_SPEED_WINDOW: "15",
    RINGRIFT_NODE_ID: name,
    RINGRIFT_HEALTH_SERVER_PORT: String(port),
    RINGRIFT_DATA_DIR: join(directory, name),
  });
});
const actors = names.map(createActor);

function createActor(name: string, index: number): Actor {
  const own = join(directory, name);
  const port = firstAgentPort + index;
  const agentUrl = `http://127.0.0.1:${port}`;
  const firstRank = (index % hostsOfRun) * gpusOfHost;
  const host = new TrainingHost(join(own, "host"), {
    name,
    gpus: gpusOfHost,
    jobs: jobsOf(name, index),
    freeGpus: name === spareNode ? gpusOfHost : freeGpusOf(index),
    varies: true,
  });
  host.setTests({ seconds: testSeconds });
  const trainerFails = join(own, "trainer-fails");
  const command = [
    process.execPath,
    fileURLToPath(new URL("demo-trainer.js", import.meta.url)),
    trainerFails,
    agentUrl,
    String(firstRank),
  ];
  const daemonsFile = join(own, "daemons.json");
  const daemons = index < trainers ? [{ name: "trainer", command, critical: true }] : [];
  // JSON is YAML too.
  writeFileSync(daemonsFile, JSON.stringify({ daemons }));
  const agent = new ServiceProcess("node-agent", name, {
    ...common,
    ...host.environment(),
    RINGRIFT_NODE_ID: name,
    RINGRIFT_DATA_DIR: join(own, "state"),
    RINGRIFT_LABELS: `rack=r${Math.floor(index / 4) + 1}`,
    RINGRIFT_AGENT_PORT: String(port),
    RINGRIFT_DAEMONS_FILE: daemonsFile,
    RINGRIFT_HEALTH_CHECK_INTERVAL: "5",
  });
  return { agent, agentUrl, host, trainerFails };
}

/** What the first server that answers says; null when none does. */
async function ask<Value>(path: string, schema: { parse(json: unknown): Value }): Promise<Value | null> {
  for (const port of serverPorts) {
    try {
      const answer = await requestService(`http://127.0.0.1:${port}${path}`, 2000);
      return schema.parse(JSON.parse(answer.text));
    } catch {
      // The next one may know.
    }
  }
  return null;
}

const status = (): Promise<StatusDocument | null> => ask("/status", statusDocumentSchema);

let tickedAt = performance.now();
const timer = setInterval(() => {
  // Timers run late on a busy machine, and a lagging uptime would shift the start times of jobs.
  const elapsedMs = performance.now() - tickedAt;
  tickedAt += elapsedMs;
  for (const { host } of actors) host.tick(elapsedMs / 1000);
}, tickSeconds * 1000);

const stage: Stage = {
  servers,
  actors,
  run,
  slurm,
  say,
  status,
  setRules: (rules) => {
    writeFileSync(rulesFile, JSON.stringify(rules));
    for (const server of servers) server.signal("SIGHUP");
  },
  repairOf: async (node) => (await ask(`/v1/nodes/${node}`, nodeDetailSchema))?.repair,
  restartOf: async (id) => (await ask(`/v1/jobs/${id}/requeue`, jobRequeueAnswerSchema))?.records.at(-1),
  speedOf: async (id) => (await ask(`/v1/jobs/${id}`, jobDetailSchema))?.job.progress?.speed,
  leader: async () => {
    const leaderId = (await status())?.cluster.leaderId ?? null;
    return servers.find(({ name }) => name === leaderId) ?? null;
  },
};

async function runScenes(): Promise<void> {
  const now = await status();
  if (now === null) return say("  servers unreachable");
  const { headline, cluster } = now;
  const quorum = `${cluster.quorum.held ? "quorum" : "no quorum"}, ${cluster.quorum.have} of ${servers.length} servers`;
  say(`  ${withCommandName(headline.text, commandName(process.env))}`);
  say(`  leader ${cluster.leaderId ?? "none"}; ${quorum}`);
}

async function play(name: string, { title, watch, seconds, over, begin, follow }: Scene): Promise<void> {
  await awaitManualRepairs(stage, ended.signal);
  say(`[${name}] ${title}`);
  say(`  expect: ${watch}`);
  const end = await begin(stage);
  try {
    const timeout = AbortSignal.timeout(seconds * 1000);
    if (follow === undefined) await delay(seconds * 1000, undefined, ended);
    else
      await follow(stage, AbortSignal.any([ended.signal, timeout])).catch((error: unknown) => {
        if (!timeout.aborted) throw error;
        say(`  not finished after ${seconds} s`);
      });
    await runScenes();
  } finally {
    await end();
  }
  say(`  ${over}`);
  await delay(calmSeconds * 1000, undefined, ended);
}

async function warmUp(): Promise<void> {
  const [first = "", ...others] = servers.map(({ name }) => join(directory, name, "health-server", name));
  await writeYesterday(join(first, "history.db"), names, gpusOfHost);
  for (const other of others) cpSync(first, other, { recursive: true });
  for (const server of servers) server.start();
  for (const { agent } of actors) {
    agent.start();
    // One after another: a dozen starts at once would only wait for one another.
    await delay(300, undefined, ended);
  }
  for (;;) {
    const now = await status();
    if (now?.counts.usableGpus === agentCount * gpusOfHost && now.cluster.leaderId !== null) return;
    await delay(500, undefined, ended);
  }
}

async function stopAll(): Promise<void> {
  // The agents first, so that they can say goodbye to servers that still listen.
  await Promise.all(actors.map(({ agent }) => agent.stop()));
  clearInterval(timer);
  await Promise.all(servers.map((server) => server.stop()));
  rmSync(directory, { recursive: true, force: true });
}

function fail(error: unknown): void {
  if (ended.signal.aborted) return;
  console.error(error);
  process.exitCode = 1;
  ended.abort();
}

try {
  say(`Starting 3 servers and ${agentCount} simulated nodes. Dashboard: http://127.0.0.1:${serverPorts[0]}/`);
  for (const line of sshTunnel(serverPorts[0] ?? 0, process.env)) say(`  ${line}`);
  say(`  to skip to a fault: ${commandName(process.env)} demo --scene NAME (--list shows the names)`);
  await warmUp();
  slurm.drain(spareNode, "spare node, ready for you to validate");
  await runScenes();
  say("Cluster is ready. Injecting faults one at a time (Ctrl-C to stop).");
  say(`  in another terminal: export RINGRIFT_SERVERS=${shellWord(addresses)}`);
  say(`  then run ${commandName(process.env)} status, or any command shown in the dashboard`);
  say(
    `  to test GPUs under load, select Validate at http://127.0.0.1:${serverPorts[0]}/#/nodes/${spareNode}`,
  );
  const playAll = async (): Promise<void> => {
    const all = Object.entries(scenes);
    const first = Math.max(0, Object.keys(scenes).indexOf(firstScene));
    for (let round = all.slice(first); ; round = all) for (const scene of round) await play(...scene);
  };
  const loops = [playAll(), simulateRepairedHosts(stage, heldGpus, ended.signal)];
  await Promise.race(loops).catch(fail);
  // The end of a scene can start processes, which must be stopped too.
  await Promise.allSettled(loops);
} catch (error) {
  fail(error);
} finally {
  await stopAll();
}
