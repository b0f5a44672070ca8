import { addReadingRoutes } from "@ringrift/api/internal";
import type { NodeAgentConfig } from "@ringrift/config";
import {
  createEndpoints,
  createLoopWatchdog,
  type EndpointSources,
  type LoopWatchdog,
  type ReadinessCheck,
} from "@ringrift/endpoints";
import { addAgentRoutes, createPolledRoutes, listenOnceThere } from "@ringrift/endpoints/internal";
import { readTrainerModule } from "@ringrift/job-watch";
import { hostUserName } from "@ringrift/job-watch/internal";
import { MetricsPage, ReadingsExporter } from "@ringrift/metrics";
import { ProcessMetrics } from "@ringrift/metrics/internal";
import type { Overview } from "@ringrift/overview";
import type { ProgramContext } from "@ringrift/program";
import type { ReloadedFiles } from "@ringrift/program/internal";
import { createFault, HealthCheckResult } from "@ringrift/protocol";
import { agentAccess } from "./agent-access.ts";
import type { AgentMemory } from "./agent-memory.ts";
import { loadAgentTls } from "./agent-tls.ts";
import type { AgentConnection } from "./connect-agent.ts";
import type { Host } from "./host.ts";
import type { HostChecks } from "./host-checks.ts";
import type { OwnEndpointOptions } from "./own-endpoint.ts";
import { addOwnPage } from "./own-page.ts";
import { createReportingJobs } from "./reporting-jobs.ts";

const beatStaleMs = 5000;

interface ServingParts {
  readonly memory: AgentMemory;
  readonly host: Host;
  readonly connection: AgentConnection;
  readonly checks: HostChecks;
}

export interface Serving {
  readonly address: OwnEndpointOptions;
  readonly beat: LoopWatchdog;
  readonly tokens: ReloadedFiles;
  /** Reads the certificate again. */
  reloadTls(): void;
  stop(): Promise<void>;
}

/** Answers on the agent's own port. */
export async function serveAgent(
  config: NodeAgentConfig,
  { log, version, clock }: ProgramContext,
  { memory, host, connection, checks }: ServingParts,
): Promise<Serving> {
  const { nodeId, publicUrl, tokenToRead } = config;
  const { mesh, overview, lag } = connection;
  const servers = () => mesh.servers();
  const processMetrics = new ProcessMetrics("node-agent", version, lag);
  const page = new MetricsPage({
    families: [overview.families, () => checks.families(), () => processMetrics.families()],
    exporter: new ReadingsExporter({ keepLines: true }),
    readings: () => [{ node: nodeId, readings: host.report.checks().flatMap((check) => check.readings) }],
  });
  overview.onDecision(() => page.clear());
  host.on("change", () => page.clear());
  const beat = createLoopWatchdog(() => performance.now(), beatStaleMs);
  const access = agentAccess(config, log, mesh);
  const sources = {
    health: () => new HealthCheckResult({ status: "healthy", timestamp: clock.wallSeconds() }),
    gates: () => gates(overview, host, checks),
    parts: { mesh, history: memory.events, supervisor: host.daemons, checks },
    metrics: async (accept, withReadings) => {
      await checks.refreshCounts();
      return page.read(accept, withReadings);
    },
    status: () => overview.status(),
    beat,
    host: config.host,
    servers,
    publicUrl,
    access: access.policy,
    onError: (error, path) => log.error({ err: error, path }, "request failed"),
  } satisfies EndpointSources;
  const app = createEndpoints(sources);
  addOwnPage(app, { status: () => overview.status(), servers, isClosed: tokenToRead });
  addReadingRoutes(app, overview);
  addAgentRoutes(app, {
    daemons: host.daemons,
    drills: host.drills,
    stages: memory.stages,
    jobOf: createReportingJobs({
      hostRoot: config.hostRoot,
      jobOfPod: host.jobOfPod,
      gpuJobs: () => host.report.jobs(),
      nowSeconds: clock.nowSeconds,
    }),
    userName: (uid) => hostUserName(config.hostRoot, uid),
    readTrainerModule,
    // The access policy supplies the tokens.
    token: null,
    onStageReport: (stage, ok) => host.noteStage(stage, ok),
    clock,
  });
  const polledRoutes = createPolledRoutes(sources);
  const options = { app, polledRoutes, host: config.host, port: config.port, tls: loadAgentTls(config) };
  const listening = await listenOnceThere({ ...options, isPlainOnLoopback: true }, (problem) => {
    if (problem !== null) log.error(problem);
    const summary = "The agent failed to bind its listen address";
    const fault =
      problem === null ? [] : [createFault("address_missing", "node", summary, { evidence: problem })];
    // The first report follows once the daemons have started.
    host.report.setFaults("address", fault, clock.nowSeconds());
  });
  return {
    address: { host: config.host, port: listening.port, servers },
    beat,
    tokens: access.tokens,
    reloadTls: () => {
      const tls = loadAgentTls(config);
      if (tls !== null) listening.renewTls(tls);
    },
    stop: async () => {
      access.stop();
      await listening.close();
      processMetrics.stop();
    },
  };
}

function gates(overview: Overview, { daemons, report }: Host, checks: HostChecks): ReadinessCheck[] {
  const { ageSeconds, leaderId } = overview.cluster();
  const isConnected = ageSeconds !== null && ageSeconds <= 5;
  const done = report.checks().length;
  const unready = daemons.unready().slice(0, 10).join(", ");
  return [
    { name: "checks", ok: done >= checks.count, reason: `${done} of ${checks.count} checks have run` },
    {
      name: "mesh",
      ok: isConnected,
      reason: isConnected ? `leader ${leaderId ?? "none"}` : "no server has responded for 5 s",
    },
    {
      name: "daemons",
      ok: daemons.readinessProbe(),
      reason: daemons.readinessProbe()
        ? "all daemons are ready"
        : `not ready: ${unready || "the supervisor is not running"}`,
    },
  ];
}
