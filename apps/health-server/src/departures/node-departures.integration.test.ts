import { setImmediate } from "node:timers/promises";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { createClusterState } from "@ringrift/cluster-state/internal";
import { EventLog, MemoryStore } from "@ringrift/history";
import { createMesh, type MemberView, type MeshStatus } from "@ringrift/mesh";
import { HealthThresholds } from "@ringrift/protocol";
import type { WorkScheduler } from "@ringrift/recovery";
import { expect, it } from "vitest";
import { leadWith } from "../leader/leadership.test.kit.ts";
import { createTestRunner } from "../tasks/task-runner.test.kit.ts";
import { NodeDepartures } from "./node-departures.ts";

function heapBytes(): number {
  setFlagsFromString("--expose-gc");
  runInNewContext("gc")();
  return process.memoryUsage().heapUsed;
}

it("20,000 planned departures beside 100 live nodes raise no alert, cost no points and free their memory", async () => {
  let now = 1_800_000_000;
  const nowSeconds = (): number => now;
  const members = new Map<string, MemberView>();
  const identity = {
    id: "server",
    role: "server",
    version: "1",
    startedAtSeconds: 0,
    clusterId: "c",
    elector: "standalone",
  } as const;
  // Never started: it only provides the fields that this test does not vary.
  const idle = createMesh({
    clusterId: "c",
    version: "1",
    nodeId: "idle",
    role: "agent",
    servers: [{ voter: "server", url: "ws://server.invalid/mesh" }],
    self: null,
    dataDir: "/nonexistent",
    keyring: null,
    heartbeatIntervalMs: 1000,
    log: () => undefined,
  }).status();
  const status = (): MeshStatus => ({
    ...idle,
    isLeader: true,
    leaderId: "server",
    members: [...members.values()],
  });
  const eventLog = new EventLog({
    emitter: "server",
    start: 1,
    store: new MemoryStore(),
    wallSeconds: nowSeconds,
  });
  await eventLog.open();
  const events = new Map<string, number>();
  eventLog.onRecorded(({ name }) => events.set(name, (events.get(name) ?? 0) + 1));
  const scores = new Set<number | null>();
  const cluster = createClusterState({
    identity,
    mesh: status,
    expectedNodes: 0,
    thresholds: { ...HealthThresholds, REPORT_STALE_SECONDS: Number.MAX_SAFE_INTEGER },
    eventLog,
    nowSeconds,
    publishView: ({ score }) => scores.add(score.score),
  });
  const scheduler: Partial<WorkScheduler> = {
    scheduler: "kubernetes",
    nodeNames: async () => [...members.keys()].filter((id) => id.startsWith("scaled")),
    presence: async (names) => new Map(names.slice(0, 100).map((name) => [name, "leaving"])),
  };
  const departures = new NodeDepartures({
    mesh: {
      onEvent: () => () => undefined,
      forgetNodes: async (nodes) => {
        for (const id of nodes.keys()) members.delete(id);
        cluster.nodeTable.remove([...nodes.keys()], { origin: "", number: now }, nodes);
      },
    },
    file: { load: () => null, save: () => undefined },
    forgetOfflineSeconds: null,
    nowSeconds,
    warn: (text) => expect.fail(text),
  });
  const tasks = createTestRunner();
  departures.addTasks(tasks, cluster, { allSchedulers: [scheduler as WorkScheduler] });
  leadWith(tasks, {
    queries: (term, task) => departures.startQueries(cluster, "kubernetes", term, task),
    expiry: (_, task) => ({ tick: () => departures.forgetExpired(cluster, task) }),
  });
  const named = (prefix: string, length: number): string[] =>
    Array.from({ length }, (_, index) => `${prefix}-${index}`);
  function setLinks(ids: readonly string[], link: MemberView["link"]): void {
    for (const id of ids)
      members.set(id, {
        id,
        role: "agent",
        link,
        lastSeenSeconds: link === "alive" ? 0 : null,
        reason: "",
        unreachableFrom: [],
        version: "1",
      });
  }
  function join(ids: readonly string[], ephemeral: boolean): void {
    setLinks(ids, "alive");
    for (const id of ids)
      cluster.applyReport(id, {
        full: true,
        seq: 1,
        sentAt: now,
        version: "1",
        startedAt: now,
        checks: [],
        state: "healthy",
        ephemeral,
      });
  }
  async function advance(seconds: number): Promise<void> {
    now += seconds;
    cluster.tick();
    tasks.tick();
    await setImmediate();
  }

  join(named("live", 100), false);
  await advance(1);
  const before = heapBytes();
  for (let wave = 0; wave < 50; wave += 1) {
    const [scaled, spot] = [named(`scaled-${wave}`, 200), named(`spot-${wave}`, 200)];
    join(scaled, false);
    join(spot, true);
    await advance(3600);
    setLinks(scaled, "suspect");
    setLinks(spot, "left");
    await advance(3);
    setLinks(
      scaled.filter((id) => members.has(id)),
      "down",
    );
    await advance(30);
  }
  await advance(3600);
  const growthMb = (heapBytes() - before) / 1e6;
  console.log(`heap growth: ${growthMb.toFixed(1)} MB`);
  expect(events.get("NODE_FORGOTTEN")).toBe(20_000);
  expect(events.get("ALERT_FIRING")).toBeUndefined();
  expect([...scores]).toEqual([100]);
  expect(cluster.toSave().nodes).toHaveLength(100);
  expect(growthMb).toBeLessThanOrEqual(20);
});
