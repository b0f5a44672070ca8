// Usage: node record-data.ts cluster|single|etcd
// Runs the released programs through a few minutes of incidents, and stores their data as a fixture.
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { TrainingHost } from "@ringrift/local/training-host";
import { TrainingRun } from "@ringrift/local/training-run";
import type { AlertRow } from "@ringrift/protocol";
import type { AlertList, EventList } from "@ringrift/protocol/internal";
import { type Sink, startSink } from "../alerts/sink.ts";
import { agreedLeader } from "../cluster/agreement.ts";
import { type Member, startCluster } from "../cluster/cluster.ts";
import { waitFor } from "../cluster/program.ts";
import { startEtcd } from "../services/etcd.ts";
import {
  admin,
  callEtcd,
  canary,
  fixtureDirectory,
  fixturePlan,
  type Recording,
  type Responses,
  serverCounts,
  type Topology,
} from "./data-fixture.ts";
import { releasedVersion, unpackRelease } from "./released.ts";

const secretError = `OSError: cannot read https://ml:${canary}@data.example.org/shard?sig=${canary}`;

/** Its ranks can report an uncaught exception, as `ringrift.py` does. */
class FailingRun extends TrainingRun {
  hasFailed = false;

  override statusOf(rank: Parameters<TrainingRun["statusOf"]>[0]): Buffer {
    const status = super.statusOf(rank);
    if (!this.hasFailed) return status;
    const [endOffset, textOffset, failed] = [160, 256, 2];
    status.writeDoubleLE(failed, endOffset);
    status.writeDoubleLE(Number(process.hrtime.bigint()) / 1e9, endOffset + 8);
    status.write(secretError, textOffset);
    return status;
  }
}

/** Below the ports of `freePort`, so that other tests leave them free. */
async function startReceiver(port = 10_100): Promise<Sink> {
  return await startSink(port).catch(() => startReceiver(port + 10));
}

async function post(member: Member, path: string, body: object = {}): Promise<Record<string, unknown>> {
  const response = await admin(member).call(`POST ${path}`, body, { "content-type": "application/json" });
  const text = await response.text();
  // A busy machine can lose its leader for a moment.
  if (response.status === 503) return await sleep(1000).then(() => post(member, path, body));
  if (!response.ok) throw new Error(`POST ${path} returned ${response.status}: ${text}`);
  return JSON.parse(text) as Record<string, unknown>;
}

async function read(member: Member, paths: readonly string[]): Promise<Responses> {
  const responses: Record<string, unknown> = {};
  for (const path of paths) {
    const response = await admin(member).call(`GET ${path}`);
    if (!response.ok) throw new Error(`GET ${path} returned ${response.status}: ${await response.text()}`);
    responses[path] = await response.json();
  }
  return responses;
}

function untilEvent(name: string, node: string, count = 1): Promise<true> {
  return waitFor(`${name} of ${node}`, async () => {
    const { events } = (await (await admin(server).call(`GET /v1/events?name=${name}`)).json()) as EventList;
    return events.filter(({ data }) => data.nodeId === node).length >= count || null;
  });
}

function firingAlert(node: string, kind: string): Promise<AlertRow> {
  return waitFor(`${kind} on ${node}`, async () => {
    const { alerts } = (await (await admin(server).call("GET /v1/alerts")).json()) as AlertList;
    return alerts.find((each) => each.node === node && each.kind === kind && each.state === "firing") ?? null;
  });
}

/** A job fails, the idle node is validated, and a lost GPU ends the next attempt. */
async function failJobs(host: TrainingHost): Promise<void> {
  await post(server, "/v1/nodes/agent-1/accept");
  await sleep(15_000);
  run.hasFailed = true;
  // The host rewrites the ranks' files at their next step.
  await sleep(2500);
  host.crash(1, 0, secretError);
  await untilEvent("JOB_ENDED", "agent-1");
  await post(server, "/v1/nodes/agent-1/validate");
  await untilEvent("VALIDATION_FINISHED", "agent-1");
  // A report during a job would count as that job's progress, and keep it open.
  await post(worker, "/v1/pipeline/training", { step: 1200 });
  for (let failures = 0; failures < 6; failures += 1)
    await post(worker, "/v1/pipeline/data_sync", { success: false, error: secretError });
  run.hasFailed = false;
  host.repair();
  await sleep(15_000);
  host.begin("lost", [5]);
  await untilEvent("JOB_ENDED", "agent-1", 2);
  await firingAlert("agent-1", "gpu_lost");
}

/** A reboot resolves an alert, and then the node goes down. */
async function rebootAndFreeze(agent: Member, host: TrainingHost): Promise<void> {
  host.begin("lost", [1]);
  await firingAlert(agent.id, "gpu_lost");
  await agent.program.kill("SIGTERM");
  host.reboot();
  agent.start();
  await untilEvent("ALERT_RESOLVED", agent.id);
  agent.program.process.kill("SIGSTOP");
  const { id } = await firingAlert(agent.id, "node_down");
  await post(server, `/v1/alerts/${id}/ack`, { by: "ada", reason: "power supply ordered" });
}

/** A retirement resolves an alert. */
async function retire(agent: Member, host: TrainingHost): Promise<void> {
  host.begin("lost", [0]);
  await firingAlert(agent.id, "gpu_lost");
  await post(server, `/v1/nodes/${agent.id}/retire`, { reason: "returned to the vendor" });
  await agent.program.kill("SIGTERM");
}

/** Removes what is large or identifies this machine. */
function scrub(data: string): void {
  const bootId = readFileSync("/proc/sys/kernel/random/boot_id", "utf8").trim();
  for (const name of readdirSync(data, { recursive: true, encoding: "utf8" })) {
    const path = join(data, name);
    if (name.endsWith("/reserve")) rmSync(path, { recursive: true });
    else if (name.endsWith(".json"))
      writeFileSync(
        path,
        readFileSync(path, "utf8").replaceAll(bootId, "00000000-0000-4000-8000-00000000000f"),
      );
  }
}

const topology = process.argv[2] as Topology;
if (!(topology in serverCounts)) throw new Error("Usage: node record-data.ts cluster|single|etcd");
const release = unpackRelease();
const directory = mkdtempSync(join(tmpdir(), "ringrift-recording-"));
const receiver = await startReceiver();
const receiverPort = Number(new URL(receiver.url).port);
const etcd = topology === "etcd" ? await startEtcd(1) : null;
const run = new FailingRun(8);
const hosts: TrainingHost[] = [];
const cluster = await startCluster({
  ...fixturePlan(directory, { topology, receiverPort }, etcd),
  agents: 3,
  programs: () => release.programs,
  hostOf: (name, root) => {
    const plan = name === "agent-1" ? { jobs: [{ id: 1, name: "llama", run }] } : { gpus: 2, freeGpus: 2 };
    const host = new TrainingHost(root, { name, processes: 0, ...plan });
    hosts.push(host);
    return host;
  },
});
const [server] = cluster.servers as [Member];
const [worker, rebooted, retired] = cluster.agents as [Member, Member, Member];
const [workerHost, rebootedHost, retiredHost] = hosts as [TrainingHost, TrainingHost, TrainingHost];

try {
  await agreedLeader([...cluster.servers, ...cluster.agents], cluster.servers);
  await sleep(10_000);
  const from = Math.floor(Date.now() / 3_600_000) * 3600 - 3600;
  const month = 30 * 86_400;
  await post(server, "/v1/receivers", { type: "webhook", name: "on-call", target: receiver.url });
  await post(server, "/v1/silences", {
    node: "agent-*",
    kind: "kernel_fault",
    reason: "new racks",
    durationSeconds: month,
  });
  const { token } = await post(server, "/v1/tokens", {
    name: "grafana",
    role: "viewer",
    expiresInSeconds: month,
  });
  await post(worker, "/v1/daemons/idle/stop");
  await Promise.all([
    failJobs(workerHost),
    rebootAndFreeze(rebooted, rebootedHost),
    retire(retired, retiredHost),
  ]);
  await post(server, "/v1/automation/pause", { reason: "firmware rollout" });
  // Metrics and usage are stored by the minute.
  await sleep(70_000);

  const to = Math.floor(Date.now() / 60_000) * 60 - 60;
  const paths = [
    ..."nodes servers alerts alerts?since=0 silences receivers tokens automation".split(" "),
    ..."audit pipeline past-jobs validations usage?by=node usage?by=job".split(" "),
    "events?limit=1000",
    "events?name=JOB_OUTCOME",
    `history?from=${from}&to=${to}`,
    `history?from=${from}&to=${to}&node=agent-1`,
  ].map((path) => `/v1/${path}`);
  const responses: Record<string, Responses> = {};
  for (const member of cluster.servers) responses[member.id] = await read(member, paths);
  await Promise.all(cluster.servers.map(({ program }) => program.kill("SIGTERM")));
  // No server receives the events of this restart.
  await post(worker, "/v1/daemons/sync/restart");
  await sleep(2000);
  responses[worker.id] = await read(worker, ["/v1/events?limit=1000", "/v1/daemons"]);
  await worker.program.kill("SIGTERM");

  const everyKey = { key: "AA==", range_end: "AA==" };
  type Key = Recording["etcdKeys"][number] & { readonly lease?: string };
  const keys = etcd === null ? [] : (await callEtcd<{ kvs: Key[] }>(etcd, "range", everyKey)).kvs;
  const recording: Recording = {
    topology,
    stoppedAtMs: Date.now(),
    receiverPort,
    namedToken: String(token),
    etcdKeys: keys.flatMap(({ key, value, lease }) => (lease === undefined ? { key, value } : [])),
    responses,
  };
  writeFileSync(join(directory, "recording.json"), JSON.stringify(recording));
  scrub(join(directory, "data"));
  mkdirSync(fixtureDirectory, { recursive: true });
  execFileSync("tar", [
    ...["-czf", join(fixtureDirectory, `${releasedVersion}-${topology}.tar.gz`), "-C", directory],
    ...["--owner=0", "--group=0", "--numeric-owner", "recording.json"],
    ...Object.keys(responses).map((id) => `data/${id}`),
  ]);
} finally {
  await worker.program.kill("SIGTERM");
  await cluster.stop();
  await etcd?.stop();
  receiver.close();
  release.remove();
  rmSync(directory, { recursive: true });
}
