import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { deflateRawSync } from "node:zlib";
import type { NodeReport } from "@ringrift/protocol";
import { encodeFrame, nextReportChain, toReportUpdate } from "@ringrift/protocol/internal";
import { connectInTime, type LoadConnection, sendHeartbeat } from "./load-connection.ts";
import { faultOf, personalizer } from "./mixed-nodes.ts";
import { nodeIdOf, reportTemplate } from "./report-template.ts";

// Simulates many GPU nodes by replaying the reports of a real agent in a loop. Like an agent, each node
// connects to every server and sends it one heartbeat and three pings per second.
// Arguments: a JSON file with a list of recordings, the number of nodes, the comma-separated mesh URLs of the
// servers, and optionally the URL of another server, which only gets heartbeats and empty reports.

export interface Recording {
  readonly full: NodeReport;
  /** The partial reports of one period. */
  readonly reports: readonly NodeReport[];
  readonly periodSeconds: number;
  readonly nodesPerJob: number;
  /** The share of the nodes that replay it. Several recordings make a mixed fleet, and the last gets the rest. */
  readonly share: number;
}

interface SimulatedNode {
  readonly index: number;
  readonly replay: ReturnType<typeof prepare>;
  readonly personalize: (report: string) => string;
  readonly connections: (LoadConnection & { chain: number })[];
  idleConnection?: LoadConnection;
  ticks: number;
  seq: number;
  /** Index of the next report, which is due `laterSeconds` after it was recorded. */
  next: number;
  laterSeconds: number;
}

type Scheduled = SimulatedNode["replay"]["schedule"][number];

const heartbeatMs = 1_000;
const ticksPerHeartbeat = 4;
const ticksPerEmptyReport = 80;
/** Nodes take turns, so that their messages are spread over the interval. */
const slices = 25;
const sliceMs = heartbeatMs / ticksPerHeartbeat / slices;
/** The rate at which a restarted server lets its agents reconnect. */
const connectionsPerSecond = 160;
/** A server accepts this many handshakes from one address. */
const connectingAtOnce = 64;
const wantReport = Buffer.from(encodeFrame({ type: "want_report" }));

const [file = "", countText = "0", urls = "", idleUrl] = process.argv.slice(2);
const recordings = JSON.parse(readFileSync(file, "utf8")) as readonly Recording[];
const isMixed = recordings.length > 1;
const nodes: SimulatedNode[] = [];

function prepare({ full, reports, periodSeconds, nodesPerJob }: Recording) {
  const lastRuns = new Map(full.checks.map((check) => [check.check, check]));
  const schedule = reports.map((report) => {
    const update = toReportUpdate(report, lastRuns);
    for (const check of report.checks) lastRuns.set(check.check, check);
    return {
      at: report.sentAt,
      template: reportTemplate(report, nodesPerJob),
      updateTemplate: update && reportTemplate(report, nodesPerJob, update),
    };
  });
  return { full, periodSeconds, nodesPerJob, schedule, fullTemplate: reportTemplate(full, nodesPerJob) };
}

function encode(
  node: SimulatedNode,
  template: ReturnType<typeof reportTemplate>,
  laterSeconds: number,
): Buffer {
  node.seq += 1;
  const text = node.personalize(template({ node: node.index, seq: node.seq, laterSeconds }));
  return deflateRawSync(text, { level: 1, memLevel: 5, chunkSize: 2048 });
}

function sendFault(node: SimulatedNode): void {
  const fault = faultOf(node.index);
  if (fault === undefined) return;
  const { version, startedAt } = node.replay.full;
  const state = fault.severity === "critical" ? "unhealthy" : "degraded";
  const header = { full: false, sentAt: Date.now() / 1000, version, startedAt, checks: [] };
  const updateTemplate: Scheduled["template"] = ({ seq }) =>
    JSON.stringify({ ...header, seq, state, faults: [{ ...fault, ageSeconds: 0 }] });
  sendPartial({ ...node, personalize: (text) => text }, { at: 0, template: updateTemplate, updateTemplate });
  node.seq += 1;
}

function sendEmptyReport(node: SimulatedNode, fields: Partial<NodeReport>): void {
  const { version, startedAt } = node.replay.full;
  const report = {
    full: false,
    seq: node.seq,
    sentAt: Date.now() / 1000,
    version,
    startedAt,
    checks: [],
    ...fields,
  };
  node.idleConnection?.socket.send(encodeFrame({ type: "report", nodeId: nodeIdOf(node.index), report }));
}

/** Like an agent, it omits unchanged series while it is connected to all servers. */
function sendPartial(node: SimulatedNode, { template, updateTemplate }: Scheduled): void {
  const { connections, index, laterSeconds } = node;
  if (updateTemplate !== null && connections.length === urls.split(",").length) {
    node.seq += 1;
    const update = node.personalize(updateTemplate({ node: index, seq: node.seq, laterSeconds }));
    for (const { socket, chain } of connections)
      socket.send(`{"type":"report_update","chain":${chain},"update":${update}}`);
  } else {
    const message = encode(node, template, laterSeconds);
    for (const { socket } of connections) socket.send(message);
  }
  for (const each of connections) each.chain = nextReportChain(each.chain, { full: false, seq: node.seq });
}

function tick(node: SimulatedNode): void {
  node.ticks += 1;
  for (const connection of node.connections) {
    if (node.ticks % ticksPerHeartbeat === 0) sendHeartbeat(connection);
    else connection.socket.ping();
  }
  if (node.idleConnection && node.ticks % ticksPerHeartbeat === 0) sendHeartbeat(node.idleConnection);
  if (node.ticks % ticksPerEmptyReport === 0) sendEmptyReport(node, {});
  const { schedule, periodSeconds } = node.replay;
  const report = schedule[node.next];
  if (report === undefined || report.at + node.laterSeconds > Date.now() / 1000) return;
  sendPartial(node, report);
  node.next = (node.next + 1) % schedule.length;
  if (node.next === 0) node.laterSeconds += periodSeconds;
}

async function connect(node: SimulatedNode, url: string): Promise<void> {
  const connection = { ...(await connectInTime(url, nodeIdOf(node.index), 1, heartbeatMs)), chain: 0 };
  const { socket } = connection;
  const { full, fullTemplate } = node.replay;
  const sendFull = (): void => {
    socket.send(encode(node, fullTemplate, Date.now() / 1000 - full.sentAt));
    connection.chain = nextReportChain(0, { full: true, seq: node.seq });
  };
  socket.on("message", (data: Buffer) => {
    if (wantReport.equals(data)) sendFull();
  });
  socket.on("close", () => console.log(`${connection.nodeId} lost its connection`));
  sendHeartbeat(connection);
  sendFull();
  node.connections.push(connection);
}

async function connectAll(node: SimulatedNode): Promise<void> {
  if (idleUrl !== undefined) {
    node.idleConnection = await connectInTime(idleUrl, nodeIdOf(node.index), 1, heartbeatMs);
    sendEmptyReport(node, { full: true, state: "healthy" });
  }
  await Promise.all(urls.split(",").map((url) => connect(node, url)));
}

// Late timers catch up, so a busy machine does not reduce the load.
let slice = Math.floor(performance.now() / sliceMs);
setInterval(() => {
  for (const due = performance.now() / sliceMs; slice < due; slice += 1)
    for (let index = slice % slices; index < nodes.length; index += slices)
      tick(nodes[index] as SimulatedNode);
}, sliceMs);

const connecting: Promise<unknown>[] = [];
const startMs = performance.now();
const count = Number(countText);
const replays = recordings.flatMap((recording, index) => {
  const { share, nodesPerJob } = recording;
  const length =
    index === recordings.length - 1 ? count : Math.round((share * count) / nodesPerJob) * nodesPerJob;
  return new Array<SimulatedNode["replay"]>(length).fill(prepare(recording));
});
for (const [index, replay] of replays.slice(0, count).entries()) {
  const { full, schedule, periodSeconds, nodesPerJob } = replay;
  const waitMs = startMs + (index * 1000) / connectionsPerSecond - performance.now();
  if (waitMs > 0) await sleep(waitMs);
  await connecting[index - connectingAtOnce];
  const position = full.sentAt - Math.random() * periodSeconds;
  const next = Math.max(
    0,
    schedule.findIndex(({ at }) => at >= position),
  );
  const node = {
    index,
    replay,
    personalize: isMixed ? personalizer(index, nodesPerJob) : (text: string) => text,
    connections: [],
    ticks: index,
    seq: 0,
    next,
    laterSeconds: Date.now() / 1000 - position,
  };
  nodes.push(node);
  connecting.push(connectAll(node));
}
await Promise.all(connecting);
if (isMixed) nodes.forEach(sendFault);
console.log("connected");
