import { addLiveRoute, addReadingRoutes } from "@ringrift/api/internal";
import { readPage } from "@ringrift/dashboard";
import { createEndpoints, createLoopWatchdog, type Listening, listen } from "@ringrift/endpoints";
import { EventLog, LastHour, MemoryStore } from "@ringrift/history";
import type { MeshStatus } from "@ringrift/mesh";
import { createOverview, type Overview } from "@ringrift/overview";
import { HealthCheckResult, HealthThresholds, type NodeReport, type OpenFault } from "@ringrift/protocol";
import { quietMember, quietMesh } from "../cluster/quiet-mesh.ts";
import { gpuRun } from "../hosts/gpu-run.ts";

const gpusOfEach = 8;
const nodesPerJob = 16;
/** So often each node reports. */
const reportSeconds = 10;

/** The page and the stream of a server that knows thousands of nodes, without their connections. */
export interface LargeFleet {
  readonly url: string;
  readonly overview: Overview;
  /** One node reports now. */
  report(index: number): void;
  /** Gives one node a fault, which stays. */
  fail(index: number, fault: OpenFault): void;
  close(): Promise<void>;
}

export async function startLargeFleet(nodes: number, nodesPerRack = 40): Promise<LargeFleet> {
  const nowSeconds = (): number => Date.now() / 1000;
  const ids = Array.from({ length: nodes }, (_, index) => `gpu-${index + 1}`);
  const eventLog = new EventLog({
    emitter: "coord-1",
    start: 1,
    store: new MemoryStore(),
    wallSeconds: nowSeconds,
  });
  await eventLog.open();
  const mesh = leadingMesh(ids);
  const overview = createOverview({
    identity: {
      id: "coord-1",
      role: "server",
      version: "test",
      startedAtSeconds: nowSeconds() - 3600,
      clusterId: "large",
      elector: "mesh",
    },
    mesh: () => mesh,
    expectedNodes: 0,
    thresholds: HealthThresholds,
    eventLog,
    nowSeconds,
  });
  const app = createEndpoints({
    health: () => new HealthCheckResult({ status: "healthy" }),
    gates: () => [],
    metrics: async () => ({ contentType: "text/plain", blocks: [] }),
    status: () => overview.status(),
    beat: createLoopWatchdog(() => performance.now(), 5000),
    onError: (error) => console.error(error),
  });
  const page = readPage([]);
  app.get("/", (context) =>
    context.html(page.html, 200, { "content-security-policy": page.contentSecurityPolicy }),
  );
  app.get("/v1/history", (context) => context.json({ from: 0, to: 0, stepSeconds: 60, series: [] }));
  const lastHour = new LastHour();
  app.get("/v1/nodes/:id/hour", ({ req, json }) =>
    json({
      schema: "ringrift.node-hour/1",
      ...lastHour.of(req.param("id"), nowSeconds(), Number(req.query("since") ?? 0)),
    }),
  );
  app.get("/v1/alerts", (context) => context.json({ alerts: overview.alerts() ?? [] }));
  addReadingRoutes(app, overview);
  addLiveRoute(app, overview);
  const listening: Listening = await listen({ app, host: "127.0.0.1", port: 0 });
  let seq = 0;
  const faults = new Map<number, readonly OpenFault[]>();
  const report = (index: number): void => {
    seq += 1;
    const next = {
      ...reportOf(index, seq, faults.get(index) ?? []),
      labels: { rack: `r${Math.floor(index / nodesPerRack) + 1}` },
    };
    overview.applyReport(ids[index] ?? "", next);
    lastHour.take(
      ids[index] ?? "",
      { ...next, checks: [gpuRun(next.gpus ?? [], next.sentAt)] },
      nowSeconds(),
    );
  };
  for (const index of ids.keys()) report(index);
  overview.tick();
  let next = 0;
  const timer = setInterval(() => {
    for (let count = 0; count < nodes / reportSeconds; count += 1) report(next++ % nodes);
    overview.tick();
  }, 1000);
  return {
    url: `http://127.0.0.1:${listening.port}/`,
    overview,
    report,
    fail: (index, fault) => {
      faults.set(index, [fault]);
      report(index);
    },
    close: async () => {
      clearInterval(timer);
      await listening.close();
    },
  };
}

function reportOf(index: number, seq: number, faults: readonly OpenFault[]): NodeReport {
  const now = Date.now() / 1000;
  const busy = Math.random();
  const job = 1 + Math.floor(index / nodesPerJob);
  const check = { check: "gpu", reason: "", details: {}, readings: [], observedAt: now, durationSeconds: 0 };
  return {
    full: true,
    seq,
    sentAt: now,
    version: "test",
    startedAt: now,
    state: faults.length === 0 ? "healthy" : "evicted",
    faults,
    jobs: [
      {
        ...{
          kind: "slurm",
          id: String(job),
          name: `sweep-${job}`,
          user: "ada",
          startedAt: null,
          omittedProcesses: 0,
        },
        processes: [{ pid: 1000, gpu: "0000:10:00.0", memoryBytes: 70e9, command: "python3 train.py" }],
      },
    ],
    checks: [{ ...check, state: "healthy" }],
    gpus: Array.from({ length: gpusOfEach }, (_, gpu) => ({
      index: gpu,
      uuid: `GPU-${gpu}`,
      busId: `0000:${gpu + 10}:00.0`,
      name: "NVIDIA H100 80GB HBM3",
      state: "healthy",
      reason: "",
      utilizationRatio: busy,
      memoryUsedBytes: busy * 80e9,
      memoryTotalBytes: 80e9,
      temperatureCelsius: 40 + busy * 35,
      powerWatts: 80 + busy * 600,
    })),
  };
}

function leadingMesh(ids: readonly string[]): MeshStatus {
  return quietMesh({
    leaderId: "coord-1",
    isLeader: true,
    quorum: { configured: true, held: true, have: 1, need: 1, voters: [{ id: "coord-1", reachable: true }] },
    members: ids.map((id) => quietMember(id, "agent")),
  });
}
