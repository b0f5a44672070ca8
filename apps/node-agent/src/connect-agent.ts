import type { NodeAgentConfig } from "@ringrift/config";
import { answerQuestion } from "@ringrift/endpoints/internal";
import { EventExchange } from "@ringrift/history";
import { noStacks } from "@ringrift/job-watch/internal";
import { loadCredentials, type Mesh, parseServers } from "@ringrift/mesh";
import { createAgentMesh } from "@ringrift/mesh/internal";
import { LagRecord } from "@ringrift/metrics/internal";
import { createOverview, type Overview } from "@ringrift/overview";
import type { ProgramContext } from "@ringrift/program";
import { RegularWork } from "@ringrift/program/internal";
import { createFault, type Fault } from "@ringrift/protocol";
import { shareJobQueries } from "@ringrift/scheduler/internal/job-ends";
import { type AgentMaintenance, createAgentMaintenance } from "./agent-maintenance.ts";
import type { AgentMemory } from "./agent-memory.ts";
import type { Host } from "./host.ts";

export interface AgentConnection {
  readonly mesh: Mesh;
  readonly overview: Overview;
  /** Done whenever the mesh wakes this program up. */
  readonly work: RegularWork;
  readonly maintenance: AgentMaintenance;
  readonly lag: LagRecord;
  readonly trustFiles: Parameters<typeof loadCredentials>[0];
  /** Sends what changed since the last time, to the servers and to this agent's own pages. */
  publish(): void;
}

/** Joins what an agent knows of its host to the mesh, and to the answers that it gives itself. */
export function connectAgent(
  config: NodeAgentConfig,
  { log, version, clock, startedAtSeconds }: ProgramContext,
  memory: AgentMemory,
  host: Host,
): AgentConnection {
  const { clusterId, nodeId } = config;
  const { dataDir, events, saveCondition } = memory;
  const { nowSeconds, wallSeconds } = clock;
  const lag = new LagRecord();
  const work = new RegularWork();
  const servers = parseServers(config.servers.join(","));
  const trustFiles = { keyFile: config.meshKeyFile, tls: config.meshTls, caFile: config.meshTlsCaFile };
  const mesh = createAgentMesh({
    clusterId,
    nodeId,
    role: "agent",
    version,
    servers,
    self: null,
    dataDir,
    ...loadCredentials(trustFiles, "taken"),
    heartbeatIntervalMs: config.heartbeatIntervalSeconds * 1000,
    fullReport: () => host.report.full(nowSeconds()),
    answerQuestion: async (question) => {
      switch (question.type) {
        case "drill":
          return host.drills.begin(question.order);
        case "dump_stacks":
          return await host.stacks.dump(question.job);
        case "sample_stacks":
          void host.stacks.sample(question.job);
          return noStacks;
        case "query_ras":
          return { ras: await host.ras.query(question.job, question.isExplicit) };
        case "maintenance":
          return await maintenance.answer(question.order);
        default:
          return await answerQuestion(host.daemons, question);
      }
    },
    onWake: (lagMs) => {
      lag.add(lagMs);
      host.delay.wake(nowSeconds(), lagMs / 1000);
      work.run(performance.now());
    },
    log: (level, message, fields) => log[level](fields ?? {}, message),
  });
  shareJobQueries(mesh.queryJob?.bind(mesh));
  host.on("event", (event) => events.record(event, wallSeconds(), mesh.status().epoch));
  const maintenance = createAgentMaintenance(config, clock, memory, host);
  const overview = createOverview({
    identity: {
      id: nodeId,
      role: "agent",
      version,
      startedAtSeconds,
      clusterId,
      get elector() {
        return mesh.servers().length > 1 ? "mesh" : "standalone";
      },
    },
    mesh: () => mesh.status(),
    expectedNodes: 0,
    thresholds: config.thresholds,
    eventLog: events,
    nowSeconds,
    wallSeconds,
  });
  const exchange = new EventExchange({
    log: events,
    send: (message, to) => mesh.sendHistory(message, to),
    wallSeconds,
  });
  mesh.onEvent((event) => {
    overview.onMeshEvent(event);
    if (event.type === "connected") void exchange.greet(event.nodeId);
    else if (event.type === "history") void exchange.receive(event.nodeId, event.role, event.message);
    else if (event.type === "report_cut") host.setFaults("report", reportCutFaults(event.names));
  });

  let isFirst = true;
  function publish(): void {
    const now = nowSeconds();
    host.renew(now);
    const delta = host.report.takeDelta(now);
    if (delta === null) return;
    const { remembered, rememberedEnds } = host.runs;
    saveCondition({ ...host.report.toSave(), ranks: remembered(), endedRuns: rememberedEnds() });
    // The first report holds all that is known, and this program gets each of its own.
    overview.applyReport(nodeId, isFirst ? { ...delta, full: true } : delta);
    isFirst = false;
    mesh.sendReport(delta);
  }
  host.on("change", onceSoon(publish));
  return { mesh, overview, work, maintenance, lag, trustFiles, publish };
}

/** One run for all that happens in the same moment. */
function onceSoon(work: () => void): () => void {
  let isPlanned = false;
  return () => {
    if (isPlanned) return;
    isPlanned = true;
    setImmediate(() => {
      isPlanned = false;
      work();
    });
  };
}

function reportCutFaults(names: readonly string[]): readonly Fault[] {
  if (names.length === 0) return [];
  const summary = "Node report truncated: size limit exceeded";
  return [
    createFault("report_cut", "node", summary, { evidence: `Oversized sections: ${names.join(", ")}.` }),
  ];
}
