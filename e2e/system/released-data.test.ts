import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type {
  AlertList,
  DaemonList,
  EventList,
  PipelineAnswer,
  ReceiverList,
  SilenceList,
} from "@ringrift/protocol/internal";
import { afterEach, expect, it, vi } from "vitest";
import { type Sink, startSink } from "../harness/alerts/sink.ts";
import { agreedLeader } from "../harness/cluster/agreement.ts";
import { type Cluster, type Member, startCluster } from "../harness/cluster/cluster.ts";
import { startProgram, todaysPrograms, waitFor } from "../harness/cluster/program.ts";
import { type UnpackedRelease, unpackRelease } from "../harness/releases/released.ts";

let release: UnpackedRelease;
let folder: string;
let receiver: Sink;
let cluster: Cluster;
/** Has daemons and a training stage. */
let worker: Member;

async function startRelease(): Promise<void> {
  release = unpackRelease();
  folder = mkdtempSync(join(tmpdir(), "ringrift-kept-"));
  const crashed = join(folder, "crashed");
  const daemons = [
    {
      name: "sync",
      command: ["sh", "-c", `test -e ${crashed} && exec sleep 1000; touch ${crashed}; exit 3`],
    },
    { name: "idle", command: ["sleep", "1000"] },
  ];
  writeFileSync(join(folder, "daemons.yaml"), JSON.stringify({ daemons }));
  const workerEnv = { RINGRIFT_DAEMONS_FILE: join(folder, "daemons.yaml"), RINGRIFT_KEEP_DAEMONS: "true" };
  receiver = await startSink();
  cluster = await startCluster({
    servers: 3,
    agents: 3,
    named: true,
    programs: () => release.programs,
    serverEnv: { RINGRIFT_ELECTOR: "mesh" },
    ownEnv: (id) => (id === "agent-1" ? workerEnv : {}),
  });
  [worker] = cluster.agents as [Member];
  await agreedLeader([...cluster.servers, ...cluster.agents], cluster.servers);
}
afterEach(async () => {
  await worker?.program.kill("SIGTERM");
  await cluster?.stop();
  receiver?.close();
  release.remove();
  rmSync(folder, { recursive: true });
});

async function ringrift(member: Member, ...args: string[]): Promise<void> {
  const program = startProgram("cli", [...args, "--server", member.url], {}, release.programs);
  expect(await program.exited, program.output()).toBe(0);
}

async function ask<Answer>({ url }: Member, path: string): Promise<Answer> {
  return (await (await fetch(`${url}${path}`)).json()) as Answer;
}

/** What people and programs have told the cluster, as one server and the worker answer it. */
async function toldTo(server: Member): Promise<object> {
  const { nodes } = await server.status();
  const { alerts } = await ask<AlertList>(server, "/v1/alerts");
  const { silences } = await ask<SilenceList>(server, "/v1/silences");
  const { receivers } = await ask<ReceiverList>(server, "/v1/receivers");
  const { stages } = await ask<PipelineAnswer>(server, "/v1/pipeline");
  const { daemons } = await ask<DaemonList>(worker, "/v1/daemons");
  return {
    retired: nodes.flatMap(({ id, retired }) => (retired === null ? [] : { id, ...retired })),
    // Versions word the same alert differently.
    alerts: alerts
      .filter(({ kind }) => kind === "node_down")
      .map(({ summary, action, evidence, ...alert }) => alert),
    silences: silences.map(({ alerts: count, ...silence }) => silence),
    receivers: receivers.map(({ state, answer, ...rest }) => rest),
    // Their ages keep growing.
    stages: stages.map(({ node, stage, state, reason }) => ({ node, stage, state, reason })),
    daemons: daemons.map(({ name, state, pid, restarts }) => ({ name, state, pid, restarts })),
  };
}

async function eventsOf(server: Member): Promise<EventList["events"]> {
  return (await ask<EventList>(server, "/v1/events?limit=1000")).events;
}

async function everyServerKnows(told: object): Promise<void> {
  // A newer version may tell more of each.
  for (const server of cluster.servers)
    await vi.waitFor(async () => expect(await toldTo(server)).toMatchObject(told));
}

it("the data directories of the last release survive an upgrade and a rollback", async () => {
  await startRelease();
  const [server] = cluster.servers as [Member];
  const [, frozen, moved] = cluster.agents as [Member, Member, Member];
  // Frozen, because a killed agent on a reachable host is reported as agent_stopped.
  frozen.program.process.kill("SIGSTOP");
  await ringrift(server, "notify", "add", "webhook", receiver.url);
  await ringrift(server, "silence", "--node", "agent-*", "--for", "30d", "--reason", "new racks");
  await ringrift(server, "retire", moved.id, "--reason", "moved");
  await ringrift(worker, "daemon", "stop", "idle");
  const step = { method: "POST", body: JSON.stringify({ step: 1200 }) };
  expect((await fetch(`${worker.url}/v1/pipeline/training`, step)).status).toBe(200);
  await waitFor("an alert", async () => {
    const { alerts } = await ask<AlertList>(server, "/v1/alerts");
    return alerts.some(({ kind, state }) => kind === "node_down" && state === "firing") ? true : null;
  });
  await ringrift(server, "ack", frozen.id, "--reason", "power supply ordered");

  const told = await toldTo(server);
  expect(told).toMatchObject({
    retired: [{ id: moved.id }],
    alerts: [{ node: frozen.id, acknowledged: { reason: "power supply ordered" } }],
    silences: [{ reason: "new racks" }],
    receivers: [{ type: "webhook" }],
    stages: [{ stage: "training" }],
    daemons: [
      { name: "sync", restarts: 1 },
      { name: "idle", pid: null },
    ],
  });
  await everyServerKnows(told);
  const events = await Promise.all(cluster.servers.map(eventsOf));

  const running = [...cluster.servers, worker, moved];
  for (const programs of [todaysPrograms, release.programs]) {
    const codes = await Promise.all(running.map(({ program }) => program.kill("SIGTERM")));
    expect(codes).toEqual(running.map(() => 0));
    for (const member of running) {
      member.programs = programs;
      // After the last restart, the daemons stop with their agent.
      member.start(programs === todaysPrograms ? {} : { RINGRIFT_KEEP_DAEMONS: undefined });
    }
    await agreedLeader(running, cluster.servers);
    await everyServerKnows(told);
    for (const [index, before] of events.entries()) {
      const after = await eventsOf(cluster.servers[index] as Member);
      expect(after.slice(0, before.length)).toEqual(before);
      const fired = after.filter(
        ({ name, data }) => name === "ALERT_FIRING" && "nodeId" in data && data.nodeId === frozen.id,
      );
      expect(fired).toHaveLength(1);
    }
  }
});
