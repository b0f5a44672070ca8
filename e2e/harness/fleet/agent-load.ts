import { randomInt, randomUUID } from "node:crypto";
import { createProbes, runProbe } from "@ringrift/probes";
import { createFault, type GpuStatus, type NodeReport, type OpenFault } from "@ringrift/protocol";
import { encodeFrame } from "@ringrift/protocol/internal";
import { WebSocket } from "ws";
import { connectInTime, type LoadConnection, sendHeartbeat } from "./load-connection.ts";

// Many agents in one process as a server sees them: one link each, heartbeats, and the reports of a real host. They keep
// no timers and no memory of their own, so that the load costs far less than what it measures.
// Arguments: the mesh address of a server, how many agents, seconds between their heartbeats, how many GPUs each has, and
// how many faults. An agent with faults reports nothing else.

const [url = "", countText = "0", heartbeatText = "1", gpusText = "0", faultsText = "0"] =
  process.argv.slice(2);
const heartbeatMs = Number(heartbeatText) * 1_000;
const gpusOfEach = Number(gpusText);
const faultsOfEach = Number(faultsText);
const reportEveryHeartbeats = 10;
const slices = 100;
const dialsAtOnce = 50;

async function hostReport(): Promise<NodeReport> {
  const nowSeconds = (): number => Date.now() / 1000;
  const probes =
    faultsOfEach > 0 ? [] : createProbes({ nvidiaSmi: "nvidia-smi", expectedGpus: null, nowSeconds });
  const outcomes = await Promise.all(probes.map((probe) => runProbe(probe, nowSeconds)));
  const checks = outcomes.map(({ report }) => report);
  const header = { full: true, seq: 1, sentAt: nowSeconds(), version: "bench", startedAt: nowSeconds() };
  return { ...header, checks, state: "healthy", faults: [] };
}

function beat(agent: LoadConnection): void {
  sendHeartbeat(agent);
  if (agent.seq % reportEveryHeartbeats === 0) sendReport(agent, false);
}

function sendReport({ nodeId, socket, seq }: LoadConnection, full: boolean): void {
  const now = Date.now() / 1000;
  const checks = hostChecks.map((check) => ({
    ...check,
    observedAt: now,
    readings: check.readings.map((reading) => ({
      ...reading,
      ...measuredAnew(reading.value),
      observedAt: now,
    })),
  }));
  // As an agent does, it sends only what changed: the measurements.
  const { version, startedAt } = host;
  const rest = full ? { ...host, labels: labelsOf(nodeId), ...troubleOf(nodeId) } : { version, startedAt };
  const gpus = gpusOfEach === 0 ? {} : { gpus: gpusNow() };
  const report = { ...rest, full, seq, sentAt: now, checks, ...gpus };
  socket.send(encodeFrame({ type: "report", nodeId, report }));
}

const faultKinds = ["gpu_lost", "gpu_needs_reset", "gpu_broken"] as const;

/** No two faults have the same text. */
function troubleOf(nodeId: string): Partial<NodeReport> {
  const faults = Array.from({ length: faultsOfEach }, (): OpenFault => {
    const [kind = 0, gpu = 0, errors = 0] = [faultKinds.length, 8, 5000].map((below) => randomInt(below));
    const subject = `gpu:0000:${(gpu + 16).toString(16)}:00.0`;
    const evidence = `NVRM: Xid on ${nodeId}, pid=${randomInt(4_000_000)}, GPU-${randomUUID()}`;
    const summary = `GPU ${gpu} failed after ${errors} errors`;
    return {
      ...createFault(faultKinds[kind] ?? "gpu_lost", subject, summary, { evidence }),
      ageSeconds: 600 + errors,
    };
  });
  return faults.length === 0 ? {} : { state: "unhealthy", faults };
}

const nodesPerRack = 40;

function labelsOf(nodeId: string): Readonly<Record<string, string>> {
  return { rack: `r${Math.ceil(Number(nodeId.split("-")[1]) / nodesPerRack)}` };
}

function gpusNow(): readonly GpuStatus[] {
  const busy = Math.random();
  return Array.from({ length: gpusOfEach }, (_, index) => ({
    index,
    uuid: `GPU-${index}`,
    busId: `0000:${(index + 16).toString(16)}:00.0`,
    name: "NVIDIA H100 80GB HBM3",
    state: "healthy",
    reason: "",
    utilizationRatio: Math.min(1, busy + Math.random() / 10),
    memoryUsedBytes: busy * 80e9,
    memoryTotalBytes: 80e9,
    temperatureCelsius: 40 + busy * 35,
    powerWatts: 80 + busy * 600,
  }));
}

/** Every other value has changed since the last report, as on a host at work. */
function measuredAnew(value: number | null): { readonly value: number | null } {
  return { value: value === null || Math.random() < 0.5 ? value : value * (1 + Math.random() / 100) };
}

const host = await hostReport();
const hostChecks = host.checks;
const agents: LoadConnection[] = [];
let slice = 0;
// Each agent has a moment of its own within the interval, as real ones do.
setInterval(() => {
  for (let index = slice; index < agents.length; index += slices) {
    const agent = agents[index];
    if (agent?.socket.readyState === WebSocket.OPEN) beat(agent);
  }
  slice = (slice + 1) % slices;
}, heartbeatMs / slices);

const boot = Date.now();
while (agents.length < Number(countText)) {
  const first = agents.length;
  const names = Array.from({ length: dialsAtOnce }, (_, index) => `load-${first + index + 1}`);
  for (const agent of await Promise.all(names.map((name) => connectInTime(url, name, boot, heartbeatMs)))) {
    agents.push(agent);
    sendReport(agent, true);
    agent.seq = agents.length % reportEveryHeartbeats;
  }
}
console.log(`connected, ${JSON.stringify(host).length} bytes a report`);
