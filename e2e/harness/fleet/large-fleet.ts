import { type EndpointsApp, listen } from "@ringrift/endpoints";
import {
  type MeshAgent,
  SimulatedDisk,
  SimulatedMesh,
  type SimulatedServer,
  startSimulatedServer,
} from "@ringrift/health-server/test-kit";
import type { Overview } from "@ringrift/overview";
import type { NodeReport, OpenFault } from "@ringrift/protocol";
import { waitFor } from "../cluster/program.ts";

const serverId = "coord-1";
const gpusOfEach = 8;
const nodesPerJob = 16;
const reportSeconds = 10;

/** A production server in real time, with thousands of simulated nodes that need no connections. */
export interface LargeFleet {
  readonly url: string;
  readonly overview: Overview;
  /** One node reports now. */
  report(index: number): void;
  /** Gives one node a permanent fault. */
  fail(index: number, fault: OpenFault): void;
  close(): Promise<void>;
}

export async function startLargeFleet(nodes: number, nodesPerRack = 40): Promise<LargeFleet> {
  const faults = new Map<number, readonly OpenFault[]>();
  let seq = 0;
  const agents = Array.from(
    { length: nodes },
    (_, index): MeshAgent => ({
      id: `gpu-${index + 1}`,
      report: () => ({
        ...reportOf(index, ++seq, faults.get(index) ?? []),
        labels: { rack: `r${Math.floor(index / nodesPerRack) + 1}` },
      }),
      respond: () => Promise.reject(new Error("This agent only reports.")),
    }),
  );
  const mesh = new SimulatedMesh([serverId], 0);
  for (const agent of agents) mesh.connectAgent(agent);
  const server = await startLeader(mesh);
  const listening = await listen({ app: appOf(server), host: "127.0.0.1", port: 0 });
  const report = (index: number): void => {
    const agent = agents[index];
    if (agent !== undefined) mesh.report(agent);
  };
  let next = 0;
  const timer = setInterval(() => {
    for (let count = 0; count < nodes / reportSeconds; count += 1) report(next++ % nodes);
  }, 1000);
  return {
    url: `http://127.0.0.1:${listening.port}/`,
    overview: server.overview,
    report,
    fail: (index, fault) => {
      faults.set(index, [fault]);
      report(index);
    },
    close: async () => {
      clearInterval(timer);
      await listening.close();
      await server.stop();
    },
  };
}

/** Returns when the server has evaluated a report of every agent. */
async function startLeader(mesh: SimulatedMesh): Promise<SimulatedServer> {
  const endpoint = mesh.endpoint(serverId);
  let status = endpoint.status();
  const server = await startSimulatedServer({
    id: serverId,
    mesh: {
      ...endpoint,
      // The members never change, and listing them at every call would distort the benchmarks.
      status: () => status,
      statusOfServers: () => status,
      // The dashboard would fail over to the simulated address.
      servers: () => [],
    },
    disk: new SimulatedDisk(),
    rules: "",
    env: { RINGRIFT_CLUSTER_ID: "large" },
    uptimeSeconds: 3600,
    schedulerAdapters: [],
    onError: (error) => console.error(error),
  });
  await waitFor("the agents to connect", async () => endpoint.status().members.length > 1 || null);
  mesh.elect(serverId);
  status = endpoint.status();
  server.overview.tick();
  return server;
}

/** Forwards the dashboard's reads. The simulated disk never responds to a query of the metric history. */
function appOf(server: SimulatedServer): EndpointsApp {
  const fetch = async ({ url }: Request): Promise<Response> => {
    const { pathname, search } = new URL(url);
    return pathname === "/v1/history"
      ? Response.json({ from: 0, to: 0, stepSeconds: 60, series: [] })
      : await server.request("GET", pathname + search);
  };
  return { fetch } as EndpointsApp;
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
