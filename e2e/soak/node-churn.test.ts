import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { createMesh, type Mesh, parseServers } from "@ringrift/mesh";
import { expect, it, onTestFinished } from "vitest";
import { agreedLeader } from "../harness/cluster/agreement.ts";
import { type Member, startCluster } from "../harness/cluster/cluster.ts";
import { MeshAgent } from "../harness/cluster/mesh-agent.ts";
import { waitFor } from "../harness/cluster/program.ts";
import { agentIds, nodeEvents } from "../harness/fleet/departures.ts";

const departures = 20_000;
/** 100 connections per second, half of what a server accepts. */
const wave = { nodes: 50, ms: 500 };

/** An ephemeral agent that connects, reports, records one event and shuts down. */
async function visit(nodeId: string, servers: string, dataDir: string): Promise<void> {
  const now = Date.now() / 1000;
  const mesh: Mesh = createMesh({
    clusterId: "ringrift",
    nodeId,
    role: "agent",
    version: "test",
    servers: parseServers(servers),
    self: null,
    dataDir,
    keyring: null,
    heartbeatIntervalMs: 1000,
    fullReport: () => ({
      full: true,
      seq: 1,
      sentAt: now,
      version: "test",
      startedAt: now,
      checks: [],
      state: "healthy",
      ephemeral: true,
    }),
    log: () => undefined,
  });
  const connected = Promise.withResolvers<void>();
  mesh.onEvent(({ type }) => type === "leader" && connected.resolve());
  await mesh.start();
  await connected.promise;
  const event = {
    number: 1,
    time: now,
    epoch: null,
    name: "DAEMON_STARTED",
    data: { nodeId, daemon: "d", reason: "" },
  };
  mesh.sendHistory(
    {
      type: "events",
      sentAt: now,
      emitter: nodeId,
      start: 1,
      after: 0,
      upTo: 1,
      events: [event],
      more: false,
    },
    null,
  );
  await mesh.stop();
}

async function heapMb({ program }: Member): Promise<number> {
  const { length } = program.output();
  program.process.kill("SIGUSR2");
  const [, bytes] = await waitFor("the heap size", async () =>
    /heap=(\d+)\n/.exec(program.output().slice(length)),
  );
  return Number(bytes) / 1e6;
}

it("a real server keeps at most 20 MB and raises no alert after 20,000 departures", async () => {
  const directory = mkdtempSync(join(tmpdir(), "ringrift-churn-"));
  const meter = join(directory, "heap.cjs");
  writeFileSync(
    meter,
    'process.on("SIGUSR2", () => (gc(), console.log("heap=" + process.memoryUsage().heapUsed)));',
  );
  const serverEnv = { NODE_OPTIONS: `--expose-gc --require ${meter}`, RINGRIFT_LOG_LEVEL: "warn" };
  const cluster = await startCluster({ servers: 1, agents: 0, serverEnv });
  const server = cluster.servers[0] as Member;
  const servers = `${server.url.replace("http", "ws")}/mesh`;
  const live = Array.from(
    { length: 100 },
    (_, index) => new MeshAgent({ id: `live-${index}`, servers, dataDir: directory }),
  );
  onTestFinished(async () => {
    await Promise.all(live.map((agent) => agent.stop()));
    await cluster.stop();
    rmSync(directory, { recursive: true, force: true });
  });
  await agreedLeader([server], [server]);
  for (const agent of live) await agent.start();
  await expect.poll(() => agentIds(server)).toHaveLength(100);
  const before = await heapMb(server);

  for (let first = 0; first < departures; first += wave.nodes) {
    const visits = Array.from({ length: wave.nodes }, (_, slot) =>
      visit(`spot-${first + slot}`, servers, join(directory, `${slot}`)),
    );
    await Promise.all([...visits, sleep(wave.ms)]);
  }
  await expect.poll(() => agentIds(server), { interval: 5000 }).toHaveLength(100);

  const growthMb = (await heapMb(server)) - before;
  console.log(`heap growth: ${growthMb.toFixed(1)} MB`);
  expect(growthMb).toBeLessThanOrEqual(20);
  expect(await (await fetch(`${server.url}/v1/events?name=ALERT_FIRING`)).json()).toMatchObject({
    events: [],
  });
  expect(await server.status()).toMatchObject({ score: 100, cluster: { counts: { alive: 101, left: 0 } } });
  expect(await nodeEvents(server, "spot-0", "NODE_FORGOTTEN")).toHaveLength(1);
});
