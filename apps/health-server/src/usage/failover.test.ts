import { setImmediate } from "node:timers/promises";
import { send } from "@ringrift/endpoints/test-kit";
import * as history from "@ringrift/history/internal";
import * as jobTracker from "@ringrift/job-tracker/internal";
import { type ClusterAllocations, type UsageMessage, usageSchema } from "@ringrift/protocol/internal";
import { UsageRecorder, UsageReplication, UsageStore } from "@ringrift/usage/internal";
import { createMemoryFile, reportedNode } from "@ringrift/usage/test-kit";
import { afterEach, expect, it, onTestFinished, vi } from "vitest";
import { createApp } from "../api/routes.test.kit.ts";
import { leadWith } from "../leader/leadership.test.kit.ts";
import { createTestRunner } from "../tasks/task-runner.test.kit.ts";
import type { TaskRunner } from "../tasks/task-runner.ts";
import { ServerUsage } from "./server-usage.ts";

const start = 1_800_000_000;
const noAllocations: ClusterAllocations = { nodes: new Map(), problem: null };
afterEach(() => void vi.restoreAllMocks());

/** Servers `a` and `b` and one idle node, in virtual time. The leader, `a`, takes samples at 5 s, 15 s and so on. */
function startCluster() {
  const state = {
    now: 0,
    leader: "a",
    isWaking: false,
    lost: [] as UsageMessage["kind"][],
    nodes: [reportedNode("gpu-1", 0)],
    drains: [] as object[],
    events: [{ time: start }],
    jobsRead: 0,
    pastJobs: { jobs: [] as object[], truncated: false },
  };
  const readAllocations = vi.fn(async (_: readonly string[]) => noAllocations);
  vi.spyOn(history, "createHistoryFile").mockImplementation(createMemoryFile);
  vi.spyOn(jobTracker, "scanPastJobs").mockImplementation(async (_sources, { since }, _isOpen, visit) => {
    if (since !== start) return true;
    state.jobsRead += (state.pastJobs.jobs as never[]).map(visit).length;
    return !state.pastJobs.truncated;
  });
  const receive = vi.spyOn(UsageReplication.prototype, "receive");
  const addSample = vi.spyOn(UsageRecorder.prototype, "addSample");
  const listeners = new Map<string, (event: object) => void>();
  const stores: UsageStore[] = [];
  const log = { error: vi.fn() };

  function startServer(id: string, peer: string) {
    const clock = { nowSeconds: () => 1000 + state.now, wallSeconds: () => start + state.now };
    const mesh = {
      onEvent: (listener: (event: object) => void) => listeners.set(id, listener),
      sendUsage: (message: UsageMessage) =>
        state.lost.includes(message.kind) || listeners.get(peer)?.({ type: "usage", nodeId: id, message }),
    };
    const cluster = {
      orchestrator: { getNodes: () => state.nodes, getNodeHealth: () => null },
      recovery: () => ({ drains: state.drains }),
      alerts: () => [],
      events: {
        query: async ({ names }: { readonly names?: unknown }) => (names ? [] : state.events),
        coverage: { incomplete: () => undefined },
      },
      jobTracker: { snapshot: () => ({}) },
    };
    const store = new UsageStore({ path: "", onReplaced: () => {} });
    stores.push(store);
    const context = { clock, log, startedAtSeconds: 1000 };
    const usage = new ServerUsage({
      store,
      mesh,
      cluster,
      context,
      schedulers: { allocations: (ids: readonly string[]) => readAllocations(ids) },
    } as never);
    onTestFinished(() => usage.stop());
    return usage;
  }
  const servers = [startServer("a", "b"), startServer("b", "a")] as const;
  const runners = servers.map(createTestRunner);
  const elections = servers.map((usage, index) =>
    leadWith(
      runners[index] as TaskRunner,
      { sampling: usage.startSampling.bind(usage) },
      () => state.isWaking,
    ),
  );
  let elected = "";
  function elect(): void {
    if (elected !== state.leader)
      for (const [index, set] of elections.entries()) set(state.leader === "ab"[index]);
    elected = state.leader;
  }

  async function settle(): Promise<void> {
    await setImmediate();
    const deliveries = receive.mock.results.map(({ value }) => value);
    receive.mockClear();
    if (deliveries.length > 0) await Promise.all(deliveries).then(settle);
  }
  return {
    state,
    stores,
    readAllocations,
    async runUntil(second: number, change: Partial<typeof state> = {}): Promise<void> {
      Object.assign(state, change);
      elect();
      while (state.now < second) {
        state.now += 1;
        for (const tasks of runners) tasks.tick();
        await settle();
      }
      expect(log.error).not.toHaveBeenCalled();
    },
    async reconnect(lost: typeof state.lost = []): Promise<void> {
      state.lost = lost;
      listeners.get("a")?.({ type: "connected", role: "server", nodeId: "b" });
      await settle();
    },
    sampleTimes: () => addSample.mock.calls.map(([{ at }]) => at - start),
    /** The nonzero counters of each server, in seconds of one node. */
    counters: () =>
      servers.map((server) => {
        const samples = server.families()[0]?.samples.filter(({ value }) => value !== 0) ?? [];
        return Object.fromEntries(samples.map(({ labels, value }) => [labels.class, value / 8]));
      }),
    async exportHeadersOfB() {
      const app = createApp();
      servers[1].addRoutes(app, null, async () => undefined);
      return Object.fromEntries((await send(app, "GET /v1/usage.csv")).headers);
    },
    async reportOfB() {
      const app = createApp();
      servers[1].addRoutes(app, null, async () => undefined);
      return usageSchema.parse(await (await send(app, "GET /v1/usage")).json());
    },
  };
}

it.each([
  [1, { free: 21 }],
  [35, { free: 55 }],
  [36, { free: 20, unknown: 36 }],
])("counts each second once on both servers after a failover of %i s", async (seconds, expected) => {
  const { runUntil, sampleTimes, counters } = startCluster();
  await runUntil(15);
  await runUntil(14 + seconds, { leader: "none" });
  await runUntil(26 + seconds, { leader: "b" });
  expect(sampleTimes()).toEqual([5, 15, 15 + seconds, 25 + seconds]);
  expect(counters()).toEqual([expected, expected]);
});

it("records nothing on a new leader until it has the better copy, or the download has timed out", async () => {
  const { runUntil, sampleTimes } = startCluster();
  await runUntil(14);
  await runUntil(15, { lost: ["part"] });
  await runUntil(26, { leader: "b" });
  expect(sampleTimes()).toEqual([5, 15, 26]);
});

it("catches up on reconnection, and continues without a gap", async () => {
  const { runUntil, reconnect, counters } = startCluster();
  await runUntil(55, { lost: ["blocks"] });
  await reconnect();
  await runUntil(57, { leader: "b" });
  expect(counters()).toEqual([{ free: 51 }, { free: 51 }]);
});

it("keeps the observed time of a partitioned leader, which announces it within 30 s", async () => {
  const { runUntil, counters } = startCluster();
  await runUntil(55, { lost: ["blocks"] });
  await runUntil(66, { leader: "b" });
  await runUntil(86, { leader: "none", lost: [] });
  expect(counters()).toEqual([{ free: 50 }, { free: 50 }]);
});

it("records nothing while the leader is resuming from a pause", async () => {
  const { runUntil, sampleTimes, readAllocations } = startCluster();
  await runUntil(7, { isWaking: true });
  await runUntil(8, { isWaking: false });
  expect(sampleTimes()).toEqual([8]);
  expect(readAllocations).toHaveBeenCalledExactlyOnceWith(["gpu-1"]);
});

it.each([
  ["a", [8]],
  ["none", []],
])("records a slow query's sample only if it is still the leader (leader: %s)", async (leader, times) => {
  const { runUntil, sampleTimes, readAllocations } = startCluster();
  const query = Promise.withResolvers<ClusterAllocations>();
  readAllocations.mockReturnValueOnce(query.promise);
  await runUntil(6);
  await runUntil(7, { leader });
  query.resolve(noAllocations);
  await runUntil(9);
  expect(sampleTimes()).toEqual(times);
});

it("samples a slow scheduler at least once a minute, without gaps", async () => {
  const { state, runUntil, sampleTimes, readAllocations, counters } = startCluster();
  const durations = [7, 7, 0];
  readAllocations.mockImplementation(async () => {
    state.now += durations.shift() ?? 0;
    return noAllocations;
  });
  await runUntil(85);
  expect([sampleTimes(), counters()[0]]).toEqual([[12, 22, 75, 85], { free: 73 }]);
});

it("accounts for drains, missing GPUs and failed scheduler queries", async () => {
  const { runUntil, readAllocations, counters } = startCluster();
  const nodes = [
    reportedNode("drained", 0),
    reportedNode("unlisted", 0),
    { ...reportedNode("broken", 0), gpus: [], expectedGpus: 8 },
    { ...reportedNode("cpu", 0), gpus: [] },
    { ...reportedNode("server", 0), role: "server" as const },
  ];
  readAllocations.mockResolvedValue({
    nodes: new Map([["unlisted", { jobs: [], isComplete: false, outage: null }]]),
    problem: "timeout",
  });
  await runUntil(15, { nodes, drains: [{ node: "drained" }] });
  expect(readAllocations).toHaveBeenLastCalledWith(["drained", "unlisted", "broken"]);
  expect(counters()[0]).toEqual({ unavailable: 20, unknown: 10 });
});

it("derives a completed day on every server, even without a leader", async () => {
  const { runUntil, stores } = startCluster();
  await runUntil(15);
  await runUntil(86_401, { now: 86_400, leader: "none" });
  for (const store of stores) expect(await store.headers()).toMatchObject([{ observed: 10 }, { id: start }]);
});

it("omits a node that joined during the scheduler query", async () => {
  const { state, runUntil, readAllocations, counters } = startCluster();
  await runUntil(14);
  readAllocations.mockImplementation(async () => {
    state.nodes.push(reportedNode("gpu-2", 0));
    return noAllocations;
  });
  await runUntil(15);
  expect(counters()[0]).toEqual({ free: 10 });
});

it("marks the totals of a server as stale while it is copying older hours", async () => {
  const { runUntil, reconnect, reportOfB, exportHeadersOfB, counters } = startCluster();
  const isStale = async (): Promise<boolean> =>
    (await reportOfB()).notes.some(({ text }) => text.includes("copying"));
  await runUntil(5);
  await runUntil(4 * 3600, { now: 4 * 3600 - 1, lost: ["blocks"] });
  await reconnect(["part"]);
  expect(await isStale()).toBe(true);
  expect(await exportHeadersOfB()).toMatchObject({
    "ringrift-incomplete": "true",
    "ringrift-period": "2027-01-15T08:00:05Z/2027-01-15T08:00:05Z",
  });
  await runUntil(4 * 3600 + 21, { lost: [] });
  expect([await isStale(), counters()[1]]).toEqual([false, { unknown: 4 * 3600 - 5, free: 20 }]);
});

it.each([
  ["complete", {}, 0],
  ["complete, an hour later", { now: 3600 }, 0],
  ["complete, three hours later", { now: 3 * 3600 }, 0],
  ["lost", { events: [] }, 1],
  ["newer than the hour", { events: [{ time: start + 3600 }] }, 1],
  ["being rebuilt", { pastJobs: { jobs: [], truncated: true } }, 1],
])("revises failed jobs only from a new leader's complete history: %s", async (_, change, failedJobs) => {
  const { state, runUntil, reportOfB } = startCluster();
  const job = {
    kind: "slurm",
    id: "1",
    name: "",
    user: "ada",
    nodes: ["gpu-1"],
    gpus: 8,
    endedAt: start,
    failed: true,
    lostGpuHours: 3,
  };
  await runUntil(5, { pastJobs: { jobs: [job], truncated: false } });
  Object.assign(state, { leader: "b", pastJobs: { jobs: [], truncated: false } }, change);
  await runUntil(state.now + 11);
  expect((await reportOfB()).total?.lostWork.failedJobs).toBe(failedJobs);
});

it("counts every failure of a large array, and rereads it at a constant average rate", async () => {
  const { state, runUntil, reportOfB } = startCluster();
  const task = {
    kind: "slurm",
    name: "",
    user: "ada",
    nodes: ["gpu-1"],
    gpus: 1,
    endedAt: start,
    lostGpuHours: 1,
  };
  const jobs = Array.from({ length: 25_000 }, (_, id) => ({ ...task, id: `${id}`, failed: id % 500 === 0 }));
  await runUntil(250, { pastJobs: { jobs, truncated: false } });
  expect([(await reportOfB()).total?.lostWork.failedJobs, state.jobsRead]).toEqual([50, 25_000]);
  await runUntil(260);
  expect(state.jobsRead).toBe(50_000);
});

it("counts new failures from an incomplete history", async () => {
  const { runUntil, reportOfB } = startCluster();
  const job = {
    kind: "slurm",
    id: "1",
    name: "",
    user: "ada",
    nodes: [],
    gpus: 1,
    endedAt: start,
    failed: true,
    lostGpuHours: 1,
  };
  await runUntil(6, { pastJobs: { jobs: [job], truncated: true } });
  expect((await reportOfB()).total?.lostWork.failedJobs).toBe(1);
});
