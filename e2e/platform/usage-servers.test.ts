import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { TrainingHost } from "@ringrift/local/training-host";
import { type Usage, usageSchema } from "@ringrift/protocol/internal";
import { afterAll, beforeAll, expect, it } from "vitest";
import { agreedLeader } from "../harness/cluster/agreement.ts";
import { type Cluster, type Member, startCluster } from "../harness/cluster/cluster.ts";
import { buildHastyPrograms } from "../harness/cluster/hasty-programs.ts";
import { startProgram, todaysPrograms, waitFor } from "../harness/cluster/program.ts";
import { unpackRelease } from "../harness/releases/released.ts";

const { programs: released, remove } = unpackRelease();
const hasty = await buildHastyPrograms({
  "apps/health-server/src/usage/leader-usage.ts": { minIntervalSeconds: 3, delaySeconds: 5 },
});
/** Longer than the sum of those periods, which is the longest gap that a sample covers. */
const outageSeconds = 10;
const hosts = new Map<string, TrainingHost>();
let cluster: Cluster;

/** Each node runs its own job on 6 of 8 GPUs. agent-2 is a released one. */
beforeAll(async () => {
  cluster = await startCluster({
    servers: 3,
    agents: 2,
    programs: (id) => (id === "agent-2" ? released : todaysPrograms),
    hostOf: (name, directory) => {
      const host = new TrainingHost(directory, {
        name,
        freeGpus: 2,
        jobs: [{ id: hosts.size + 1, name: "=cmd" }],
      });
      hosts.set(name, host);
      return host;
    },
  });
});
afterAll(async () => {
  await cluster.stop();
  remove();
  hasty.remove();
});

const usageOn = async ({ url }: Member): Promise<Usage> =>
  usageSchema.parse(await (await fetch(`${url}/v1/usage?by=node`)).json());

/** Waits until all servers report the same usage, up to now or later. */
function agreedUsage(isReady: (usage: Usage) => boolean = () => true): Promise<Usage> {
  const now = Date.now() / 1000;
  return waitFor("the servers to agree", async () => {
    await sleep(500);
    const all = await Promise.all(cluster.servers.map(usageOn));
    const isSame = new Set(all.map((usage) => JSON.stringify({ ...usage, timestamp: 0 }))).size === 1;
    return all.find((usage) => isSame && usage.total !== null && usage.to >= now && isReady(usage)) ?? null;
  });
}

/** Checks that every second between two reports was counted once. */
function expectCapacity(before: Usage, after: Usage, gpus: number): void {
  expect((after.total?.gpuHours ?? 0) - (before.total?.gpuHours ?? 0)).toBeCloseTo(
    (gpus * (after.to - before.to)) / 3600,
    3,
  );
  expect(after.total?.hours.inUse).toBeGreaterThanOrEqual(before.total?.hours.inUse ?? Number.NaN);
}

it("records new and released agents, and serves the same totals as JSON, CSV and metrics", async () => {
  const { notes } = await agreedUsage(({ rows }) => rows.filter(({ hours }) => hours.inUse > 0).length === 2);
  expect(notes.map(({ code }) => code)).toContain("no_scheduler");
  for (const server of cluster.servers) {
    expect(await (await fetch(`${server.url}/v1/usage.csv?by=job`)).text()).toContain("2,slurm,,'=cmd,");
    const difference = async (): Promise<number> => {
      const metrics = await (await fetch(`${server.url}/metrics?nodes=no`)).text();
      const seconds = Number(/^ringrift_usage_gpu_seconds_total\{class="in_use"\} (\S+)/m.exec(metrics)?.[1]);
      return seconds / 3600 - ((await usageOn(server)).total?.hours.inUse ?? 0);
    };
    await expect.poll(difference, { interval: 500 }).toBeCloseTo(0, 3);
  }
});

it.each(["by=rack", "price=-1", "price=", "from=9&to=8", "limit=0", "job=1&by=node"])(
  "rejects %s",
  async (query) => {
    expect((await fetch(`${cluster.servers[0]?.url}/v1/usage?${query}`)).status).toBe(400);
  },
);

it("keeps the totals when the leader is killed and returns with a corrupt database", async () => {
  const before = await agreedUsage();
  const { id } = await agreedLeader(cluster.servers, cluster.servers);
  const leader = cluster.servers.find((server) => server.id === id) as Member;
  await leader.program.kill("SIGKILL");
  const path = join(leader.dataDir, "health-server", id, "usage.db");
  rmSync(`${path}-wal`);
  writeFileSync(path, "not a database");
  leader.start();
  expectCapacity(before, await agreedUsage(), 16);
});

it("keeps the totals across a rollback and an upgrade", async () => {
  for (const programs of [released, hasty.programs]) {
    const before = await agreedUsage();
    for (const server of cluster.servers) {
      await server.program.kill("SIGTERM");
      server.programs = programs;
      server.start();
      await agreedLeader(cluster.servers, cluster.servers);
    }
    expectCapacity(before, await agreedUsage(), 16);
  }
});

it("counts an outage of all servers as unknown", async () => {
  const before = await agreedUsage();
  await Promise.all(cluster.servers.map(({ program }) => program.kill("SIGTERM")));
  await sleep(outageSeconds * 1000);
  for (const server of cluster.servers) server.start();
  const after = await agreedUsage();
  expectCapacity(before, after, 16);
  expect(after.total?.hours.unknown).toBeGreaterThan((16 * outageSeconds) / 3600);
});

it("charges a lost GPU and the failed job to the Xid", async () => {
  hosts.get("agent-1")?.begin("lost", [0, 1]);
  const { losses, lostWork } = await agreedUsage(
    (usage) => usage.lostWork.length > 0 && usage.losses.some(({ kind }) => kind === "fault"),
  );
  expect(losses.find(({ kind }) => kind === "fault")?.text).toMatch(/^agent-1 cost [\d.]+ GPU-hours: Xid 79/);
  expect(lostWork).toEqual([{ verdict: "node", gpuHours: null, failedJobs: 1, withoutCheckpoint: 1 }]);
});

it("keeps a departed node's hours, and adds no more", async () => {
  await cluster.agents[1]?.program.kill("SIGTERM");
  const forget = (): Promise<number | string> =>
    startProgram("cli", ["forget", "agent-2", "--server", cluster.servers[0]?.url ?? ""], {}).exited;
  await expect.poll(forget, { interval: 1000 }).toBe(0);
  const before = await agreedUsage();
  const after = await agreedUsage();
  expectCapacity(before, after, 8);
  expect(after.rows.find(({ name }) => name === "agent-2")?.hours.inUse).toBeGreaterThan(0);
});
