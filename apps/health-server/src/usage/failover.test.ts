import { promisify } from "node:util";
import { member, meshStatus } from "@ringrift/cluster-state/test-kit";
import * as history from "@ringrift/history/internal";
import * as jobTracker from "@ringrift/job-tracker/internal";
import type { MeshEvent } from "@ringrift/mesh";
import {
  type ClusterAllocations,
  noRecovery,
  type UsageMessage,
  usageSchema,
} from "@ringrift/protocol/internal";
import { SchedulerConnection } from "@ringrift/scheduler/internal";
import { UsageRecorder, UsageReplication, UsageStore } from "@ringrift/usage/internal";
import { createMemoryFile, reportedNode } from "@ringrift/usage/test-kit";
import { afterEach, expect, it, onTestFinished, vi } from "vitest";
import { now, SimulatedDisk, sleep, startSimulatedServer, VirtualClock } from "../../sim/index.ts";
import { stubMesh } from "../../sim/stub-mesh.ts";

const start = 1_800_000_000;
const realTurn = promisify(setImmediate);
const noAllocations: ClusterAllocations = { nodes: new Map(), problem: null };
afterEach(() => void vi.restoreAllMocks());

/** Servers `a` and `b` and one idle node, in virtual time. The leader, `a`, takes samples at 5 s, 15 s and so on. */
async function startCluster(nodes = [reportedNode("gpu-1", 0)]) {
  const state = {
    leader: "a",
    isWaking: false,
    lost: [] as UsageMessage["kind"][],
    nodes,
    /** The oldest event in the history, if any. */
    events: [{ time: start }],
    jobsRead: 0,
    pastJobs: { jobs: [] as object[], truncated: false },
  };
  const readAllocations = vi.fn(async (_: readonly string[]) => noAllocations);
  vi.spyOn(SchedulerConnection.prototype, "allocations").mockImplementation((ids) => readAllocations(ids));
  vi.spyOn(history, "createHistoryFile").mockImplementation(createMemoryFile);
  vi.spyOn(jobTracker, "scanPastJobs").mockImplementation(async (_sources, { since }, _isOpen, visit) => {
    if (since !== start) return true;
    state.jobsRead += (state.pastJobs.jobs as never[]).map(visit).length;
    return !state.pastJobs.truncated;
  });
  const receive = vi.spyOn(UsageReplication.prototype, "receive");
  const addSample = vi.spyOn(UsageRecorder.prototype, "addSample");
  const onError = vi.fn();
  const clock = new VirtualClock();
  const listeners: { readonly id: string; readonly listener: (event: MeshEvent) => void }[] = [];
  function emit(event: MeshEvent, to?: string): void {
    for (const { id, listener } of listeners) if (id === (to ?? id)) listener(event);
  }
  let leaderId: string | null = null;
  let seq = 0;
  function report(): void {
    for (const { id, gpus, expectedGpus, jobs } of state.nodes) {
      const header = { full: true, seq: ++seq, sentAt: now(), version: "1", startedAt: 0 };
      emit({
        type: "report",
        nodeId: id,
        report: { ...header, checks: [], state: "healthy", gpus, expectedGpus, jobs },
      });
    }
  }
  // It is older than the servers' timers, so it fires first.
  setInterval(report, 1000);

  async function startServer(id: string, peer: string) {
    const members = () => [
      ...["a", "b"].map((id) => member(id, { role: "server" })),
      ...state.nodes.map(({ id, role }) => member(id, { role })),
    ];
    const mesh = stubMesh({
      servers: () => ["a", "b"].map((voter) => ({ voter, url: `ws://${voter}.invalid/mesh` })),
      status: () => meshStatus({ leaderId, isLeader: leaderId === id, members: members() }),
      isWaking: () => state.isWaking,
      onEvent: (listener) => {
        listeners.push({ id, listener });
        return () => undefined;
      },
      sendUsage: (message) => {
        if (!state.lost.includes(message.kind)) emit({ type: "usage", nodeId: id, message }, peer);
      },
    });
    const usage = new UsageStore({ path: "", onReplaced: () => {} });
    const disk = new SimulatedDisk();
    const server = await startSimulatedServer({
      id,
      mesh,
      disk,
      usage,
      rules: "",
      schedulerAdapters: [],
      onError,
    });
    vi.spyOn(server.overview.events, "query").mockImplementation(
      async (query) => (query?.names ? [] : state.events) as never,
    );
    return { ...server, usage };
  }
  const servers = [await startServer("a", "b"), await startServer("b", "a")] as const;
  onTestFinished(async () => {
    const stops = servers.map((server) => server.stop());
    await clock.run(3);
    clock.uninstall();
    await Promise.all(stops);
  });

  /** Messages are compressed in real time. */
  async function settle(): Promise<void> {
    await clock.run(0);
    if (receive.mock.settledResults.some(({ type }) => type === "incomplete")) await realTurn().then(settle);
  }
  /** A report yields to the event loop, which is virtual. */
  async function getFromB(path: string): Promise<Response> {
    const response = servers[1].request("GET", path);
    await realTurn().then(settle);
    return await response;
  }
  async function counters(server: (typeof servers)[number]): Promise<object> {
    const text = await (await server.request("GET", "/metrics")).text();
    const samples = [...text.matchAll(/^ringrift_usage_gpu_seconds_total\{class="(\w+)"\} ([1-9].*)$/gm)];
    return Object.fromEntries(samples.map(([, name, value]) => [name, Number(value) / 8]));
  }
  return {
    state,
    servers,
    report,
    readAllocations,
    /** @param change With `skipTo`, the clock jumps to that second before the first tick. */
    async runUntil(
      second: number,
      { skipTo, ...change }: Partial<typeof state> & { readonly skipTo?: number } = {},
    ): Promise<void> {
      Object.assign(state, change);
      const previous = leaderId;
      leaderId = state.leader === "none" ? null : state.leader;
      if (leaderId !== previous) emit({ type: "leader", leaderId, previous, term: 1 });
      if (skipTo !== undefined) await clock.jump(start + skipTo + 1 - now()).then(settle);
      while (now() < start + second) await clock.jump(1).then(settle);
      expect(onError).not.toHaveBeenCalled();
    },
    async reconnect(lost: typeof state.lost = []): Promise<void> {
      state.lost = lost;
      emit({ type: "connected", role: "server", nodeId: "b" }, "a");
      await settle();
    },
    sampleTimes: () => addSample.mock.calls.map(([{ at }]) => at - start),
    /** The nonzero counters of each server, in seconds of one node. */
    counters: () => Promise.all(servers.map(counters)),
    exportHeadersOfB: async () => Object.fromEntries((await getFromB("/v1/usage.csv")).headers),
    reportOfB: async () => usageSchema.parse(await (await getFromB("/v1/usage")).json()),
  };
}

it.each([
  [1, { free: 21 }],
  [35, { free: 55 }],
  [36, { free: 20, unknown: 36 }],
])("counts each second once on both servers after a failover of %i s", async (seconds, expected) => {
  const { runUntil, sampleTimes, counters } = await startCluster();
  await runUntil(15);
  await runUntil(14 + seconds, { leader: "none" });
  await runUntil(26 + seconds, { leader: "b" });
  expect(sampleTimes()).toEqual([5, 15, 15 + seconds, 25 + seconds]);
  expect(await counters()).toEqual([expected, expected]);
});

it("records nothing on a new leader until it has the better copy, or the download has timed out", async () => {
  const { runUntil, sampleTimes } = await startCluster();
  await runUntil(14);
  await runUntil(15, { lost: ["part"] });
  await runUntil(26, { leader: "b" });
  expect(sampleTimes()).toEqual([5, 15, 26]);
});

it("catches up on reconnection, and continues without a gap", async () => {
  const { runUntil, reconnect, counters } = await startCluster();
  await runUntil(55, { lost: ["blocks"] });
  await reconnect();
  await runUntil(57, { leader: "b" });
  expect(await counters()).toEqual([{ free: 51 }, { free: 51 }]);
});

it("keeps the observed time of a partitioned leader, which announces it within 30 s", async () => {
  const { runUntil, counters } = await startCluster();
  await runUntil(55, { lost: ["blocks"] });
  await runUntil(66, { leader: "b" });
  await runUntil(86, { leader: "none", lost: [] });
  expect(await counters()).toEqual([{ free: 50 }, { free: 50 }]);
});

it("records nothing while the leader is resuming from a pause", async () => {
  const { runUntil, sampleTimes, readAllocations } = await startCluster();
  await runUntil(7, { isWaking: true });
  await runUntil(8, { isWaking: false });
  expect(sampleTimes()).toEqual([8]);
  expect(readAllocations).toHaveBeenCalledExactlyOnceWith(["gpu-1"]);
});

it.each([
  ["a", [8]],
  ["none", []],
])("records a slow query's sample only if it is still the leader (leader: %s)", async (leader, times) => {
  const { runUntil, sampleTimes, readAllocations } = await startCluster();
  const query = Promise.withResolvers<ClusterAllocations>();
  readAllocations.mockReturnValueOnce(query.promise);
  await runUntil(6);
  await runUntil(7, { leader });
  query.resolve(noAllocations);
  await runUntil(9);
  expect(sampleTimes()).toEqual(times);
});

it("samples a slow scheduler at least once a minute, without gaps", async () => {
  const { runUntil, sampleTimes, readAllocations, counters } = await startCluster();
  const durations = [7, 7];
  readAllocations.mockImplementation(async () => {
    const seconds = durations.shift();
    if (seconds !== undefined) await sleep(seconds);
    return noAllocations;
  });
  await runUntil(85);
  expect([sampleTimes(), (await counters())[0]]).toEqual([[12, 22, 75, 85], { free: 73 }]);
});

it("accounts for drains, missing GPUs and failed scheduler queries", async () => {
  const drain = {
    scheduler: "slurm",
    alert: null,
    by: "",
    reason: "",
    since: start,
    jobs: 0,
    jobIds: [],
  } as const;
  const nodes = [
    reportedNode("drained", 0),
    reportedNode("unlisted", 0),
    { ...reportedNode("broken", 0), gpus: [], expectedGpus: 8 },
    { ...reportedNode("cpu", 0), gpus: [] },
    { ...reportedNode("server", 0), role: "server" as const },
  ];
  const { servers, runUntil, readAllocations, counters } = await startCluster(nodes);
  readAllocations.mockResolvedValue({
    nodes: new Map([["unlisted", { jobs: [], isComplete: false, outage: null }]]),
    problem: "timeout",
  });
  servers[0].overview.setRecovery({ ...noRecovery, drains: [{ ...drain, node: "drained" }] }, []);
  await runUntil(15);
  expect(readAllocations).toHaveBeenLastCalledWith(["drained", "unlisted", "broken"]);
  expect((await counters())[0]).toEqual({ unavailable: 20, unknown: 10 });
});

it("derives a completed day on every server, even without a leader", async () => {
  const { runUntil, servers } = await startCluster();
  await runUntil(15);
  await runUntil(86_401, { skipTo: 86_400, leader: "none" });
  for (const { usage } of servers)
    expect(await usage.headers()).toMatchObject([{ observed: 10 }, { id: start }]);
});

it("omits a node that joined during the scheduler query", async () => {
  const { state, servers, report, runUntil, readAllocations, counters } = await startCluster();
  await runUntil(14);
  readAllocations.mockImplementation(async () => {
    state.nodes.push(reportedNode("gpu-2", 0));
    report();
    servers[0].overview.tick();
    return noAllocations;
  });
  await runUntil(15);
  expect((await counters())[0]).toEqual({ free: 10 });
});

it("marks the totals of a server as stale while it is copying older hours", async () => {
  const { runUntil, reconnect, reportOfB, exportHeadersOfB, counters } = await startCluster();
  const isStale = async (): Promise<boolean> =>
    (await reportOfB()).notes.some(({ text }) => text.includes("copying"));
  await runUntil(5);
  await runUntil(4 * 3600, { skipTo: 4 * 3600 - 1, lost: ["blocks"] });
  await reconnect(["part"]);
  expect(await isStale()).toBe(true);
  expect(await exportHeadersOfB()).toMatchObject({
    "ringrift-incomplete": "true",
    "ringrift-period": "2027-01-15T08:00:05Z/2027-01-15T08:00:05Z",
  });
  await runUntil(4 * 3600 + 21, { lost: [] });
  expect([await isStale(), (await counters())[1]]).toEqual([false, { unknown: 4 * 3600 - 5, free: 20 }]);
});

it.each([
  ["complete", {}, 0],
  ["complete, an hour later", { skipTo: 3600 }, 0],
  ["complete, three hours later", { skipTo: 3 * 3600 }, 0],
  ["lost", { events: [] }, 1],
  ["newer than the hour", { events: [{ time: start + 3600 }] }, 1],
  ["being rebuilt", { pastJobs: { jobs: [], truncated: true } }, 1],
])("revises failed jobs only from a new leader's complete history: %s", async (_, change, failedJobs) => {
  const { runUntil, reportOfB } = await startCluster();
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
  const next: Parameters<typeof runUntil>[1] = {
    leader: "b",
    pastJobs: { jobs: [], truncated: false },
    ...change,
  };
  await runUntil((next.skipTo ?? 5) + 11, next);
  expect((await reportOfB()).total?.lostWork.failedJobs).toBe(failedJobs);
});

it("counts every failure of a large array, and rereads it at a constant average rate", async () => {
  const { state, runUntil, reportOfB } = await startCluster();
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
  const { runUntil, reportOfB } = await startCluster();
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
