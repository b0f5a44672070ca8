import { join } from "node:path";
import { createMesh, parseServers } from "@ringrift/mesh";
import type { CheckReport, NodeReport, Reading } from "@ringrift/protocol";

// Real mesh agents, many in one process. Prints "ready" whenever all have a link to every server again, "lost" once one has not.
interface Load {
  readonly servers: string;
  readonly agents: number;
  readonly directory: string;
  /** Measurements in each report; they are those of eight GPUs. */
  readonly readings?: number;
  readonly reportSeconds?: number;
}
const {
  servers,
  agents,
  directory,
  readings = 0,
  reportSeconds = 20,
} = JSON.parse(process.argv[2] ?? "{}") as Load;
const addresses = parseServers(servers);
const wanted = agents * addresses.length;
let open = 0;
let whole = false;
// Counted from what each agent logs: asking a thousand for their links again and again would be most of the load.
function noteLink(change: 1 | -1): void {
  open += change;
  if (whole === (open === wanted)) return;
  whole = open === wanted;
  console.log(whole ? "ready" : "lost");
}
let reports = 0;
const startedAt = Date.now() / 1000;
function measured(nodeId: string, index: number, observedAt: number): Reading {
  const gpu = index % 8;
  return {
    name: `bench_${Math.floor(index / 8)}_celsius`,
    labels: { gpu: `${gpu}`, uuid: `GPU-${nodeId}-${gpu}` },
    source: "bench",
    observedAt,
    value: Math.random() * 100,
  };
}
/** The report of a host on which all is well. */
function healthyReport(nodeId: string): NodeReport {
  reports += 1;
  const sentAt = Date.now() / 1000;
  const check: CheckReport = {
    check: "cpu",
    state: "healthy",
    reason: nodeId,
    details: {},
    readings: Array.from({ length: readings }, (_, index) => measured(nodeId, index, sentAt)),
    observedAt: sentAt,
    durationSeconds: 0,
  };
  const header = { full: true, seq: reports, sentAt, version: "bench", startedAt };
  return { ...header, checks: [check], state: "healthy", faults: [] };
}
for (let index = 0; index < agents; index += 1) {
  const nodeId = `gpu-${index}`;
  const mesh = createMesh({
    clusterId: "ringrift",
    nodeId,
    role: "agent",
    version: "bench",
    servers: addresses,
    self: null,
    dataDir: join(directory, nodeId),
    keyring: null,
    heartbeatIntervalMs: 1_000,
    fullReport: () => healthyReport(nodeId),
    log: (_level, message) => {
      if (message === "connection opened") noteLink(1);
      if (message === "connection closed") noteLink(-1);
    },
  });
  await mesh.start();
  // An older report than a minute says nothing of how a host is now. Each agent has its own moment, as real ones do.
  setTimeout(
    () =>
      setInterval(() => mesh.sendReport({ ...healthyReport(nodeId), full: false }), reportSeconds * 1_000),
    Math.random() * reportSeconds * 1_000,
  );
}
