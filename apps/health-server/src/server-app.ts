import { setTimeout as sleep } from "node:timers/promises";
import { addLiveRoute, addReadingRoutes, type Responses } from "@ringrift/api/internal";
import { type ClusterState, electionOf } from "@ringrift/cluster-state/internal";
import type { HealthServerConfig } from "@ringrift/config";
import { serverEntries } from "@ringrift/config/internal";
import {
  createEndpoints,
  createLoopWatchdog,
  type EndpointsApp,
  type LoopWatchdog,
  type ReadinessCheck,
} from "@ringrift/endpoints";
import type { LastHour } from "@ringrift/history";
import type { MeshStatus } from "@ringrift/mesh";
import { asServerMesh } from "@ringrift/mesh/internal";
import { MetricsPage, ReadingsExporter } from "@ringrift/metrics";
import { ProcessMetrics } from "@ringrift/metrics/internal";
import type { AlertMessages } from "@ringrift/notify";
import type { ProgramContext } from "@ringrift/program";
import { faultCatalog, HealthCheckResult } from "@ringrift/protocol";
import { hostAndPort } from "@ringrift/protocol/internal";
import type { AlertRules } from "@ringrift/rules/internal";
import type { ServerAccess } from "./access/server-access.ts";
import { addApiRoutes } from "./api/api-routes.ts";
import type { ServerConnection } from "./connect-server.ts";
import { addDashboardRoute } from "./dashboard/dashboard-route.ts";
import { addOperatorDecisions } from "./decisions/operator-decisions.ts";
import { addForgetRoute } from "./departures/forget-route.ts";
import { addFaultHistoryRoute } from "./history/fault-history-route.ts";
import { addHistoryRoute } from "./history/history-route.ts";
import { addJoinRoutes } from "./join/join-routes.ts";
import { addManualRoutes } from "./manual/manual-route.ts";
import { exportedReadings } from "./metrics/exported-readings.ts";
import { addHttpSdRoute } from "./metrics/http-sd-route.ts";
import { addBaselineRoute } from "./nodes/baseline-requests.ts";
import { addDaemonRoutes } from "./nodes/daemon-routes.ts";
import { addRetireRoutes } from "./nodes/retire-routes.ts";
import type { ServerRecovery } from "./recovery/server-recovery.ts";
import type { ServerRequeues } from "./requeue/server-requeues.ts";
import { NodeRevocations } from "./revocation/node-revocations.ts";
import { addRevocationRoutes } from "./revocation/revocation-routes.ts";
import { addRuleTest } from "./rules/rule-test-route.ts";
import { addRunbookRoutes } from "./runbooks/runbook-route.ts";
import { addServerRoutes } from "./servers/server-routes.ts";
import { addRasRoute } from "./stacks/ras-route.ts";
import { addStacksRoute } from "./stacks/stacks-route.ts";
import { budgetFamilies } from "./storage/budget-status.ts";
import type { DiskBudget } from "./storage/disk-budget.ts";
import type { ServerStorage } from "./storage/server-storage.ts";
import { taskFamilies } from "./tasks/task-metrics.ts";
import type { TaskRunner } from "./tasks/task-runner.ts";
import type { ServerUsage } from "./usage/server-usage.ts";

/** Ticks that may be missed before /livez says that the main loop has stalled. */
const beatStaleMs = 5000;

interface AppParts {
  readonly access: ServerAccess;
  readonly connection: ServerConnection;
  readonly storage: ServerStorage;
  readonly cluster: ClusterState;
  readonly responses: Responses;
  readonly rules: () => AlertRules;
  readonly notifier: AlertMessages;
  readonly requeues: ServerRequeues;
  readonly recovery: ServerRecovery;
  readonly lastHour: LastHour;
  readonly usage: ServerUsage;
  readonly budget: DiskBudget;
  readonly tasks: TaskRunner;
}

export interface ServerApp {
  readonly app: EndpointsApp;
  readonly watchdog: LoopWatchdog;
  stop(): void;
}

/** The server's HTTP routes, without a listener. */
export function createServerApp(
  config: HealthServerConfig,
  { log, version, clock }: ProgramContext,
  parts: AppParts,
): ServerApp {
  const { access, connection, storage, cluster, responses, rules, notifier, recovery, usage, budget, tasks } =
    parts;
  const { clusterId, dataDir, host, port, publicUrl } = config;
  const mesh = asServerMesh(connection.mesh);
  const { given, credentials } = connection;
  const { store, events } = storage;
  const { wallSeconds } = clock;
  const beat = createLoopWatchdog(() => performance.now(), beatStaleMs);
  const processMetrics = new ProcessMetrics("health-server", version);
  const page = new MetricsPage({
    families: [
      responses.families,
      () => usage.families(),
      () => recovery.automation.families(),
      () => budgetFamilies(budget.status),
      () => taskFamilies(tasks.stats()),
      () => processMetrics.families(),
    ],
    exporter: new ReadingsExporter({ keepLines: true }),
    readings: () => exportedReadings(cluster.orchestrator.getNodes()),
  });
  cluster.onDecision(() => page.clear());
  const app = createEndpoints({
    health: () => new HealthCheckResult({ status: "healthy", timestamp: wallSeconds() }),
    gates: () => gates(mesh.statusOfServers()),
    parts: { mesh, history: events, messages: notifier },
    metrics: (accept, withReadings) => page.read(accept, withReadings),
    status: () => responses.status(),
    beat,
    host,
    servers: () => [
      ...mesh.servers(),
      ...given,
      ...config.tlsNames.map((name) => ({ url: `https://${hostAndPort(name, port)}` })),
    ],
    publicUrl,
    access: access.policy,
    onError: (error, path) => log.error({ err: error, path }, "request failed"),
  });
  const overview = { ...cluster, ...responses };
  addDashboardRoute(app, mesh);
  access.addRoutes(app);
  addReadingRoutes(app, overview);
  addLiveRoute(app, overview);
  addApiRoutes(app, { version, publicUrl });
  addRunbookRoutes(app);
  addManualRoutes(app);
  addHttpSdRoute(app, mesh, cluster);
  const revocations = new NodeRevocations({ mesh, cluster, credentials });
  mesh.enforceRevocations(() => revocations.all());
  addRevocationRoutes(app, revocations);
  addJoinRoutes(app, {
    clusterId,
    dataDir,
    revocations,
    servers: () => serverEntries(mesh.servers()),
    credentials,
    links: () => mesh.status().links,
    isRetired: (id) => cluster.orchestrator.getNodeHealth(id)?.retired != null,
    wallSeconds,
  });
  addHistoryRoute(app, { store, lastHour: parts.lastHour, budget, wallSeconds });
  addFaultHistoryRoute(app, cluster, responses.node, storage.usage);
  addDaemonRoutes(app, { mesh, cluster });
  addStacksRoute(app, mesh, responses.job);
  addRasRoute(app, mesh, cluster, responses.job);
  addOperatorDecisions(app, tasks, { mesh, cluster, notifier, rules });
  addRuleTest(app, { store, events, alerts: cluster.alerts, nodes: cluster.fleet }, rules, wallSeconds);
  addRetireRoutes(app, { mesh, cluster });
  addForgetRoute(app, {
    mesh,
    cluster,
    save: async () => {
      storage.cluster.save(cluster.toSave());
      // A hung disk has its own alert.
      await Promise.race([storage.cluster.flushed(), sleep(1000)]);
    },
  });
  addServerRoutes(app, {
    mesh,
    election: () => electionOf(mesh.statusOfServers()),
    onChange: (change) => log.info({ change }, "server list changed by an operator"),
  });
  addBaselineRoute(app, { mesh, cluster });
  recovery.addRoutes(app);
  parts.requeues.addRoutes(app);
  usage.addRoutes(app, {
    price: config.gpuHourPrice,
    findArray: async (name, signal) => (await responses.pastJobs({ name, limit: 1, signal })).array,
  });

  return { app, watchdog: beat, stop: () => processMetrics.stop() };
}

function gates(mesh: MeshStatus): ReadinessCheck[] {
  const { quorum, leaderId, epoch, elector } = mesh;
  const { detail, problem } = electionOf(mesh);
  // `ringrift up` prints these reasons while the other servers are not installed yet, so they give no advice on quorum loss.
  const explanation =
    problem?.cause == null ? "" : `: ${problem.cause}. ${detail} ${problem.impact} ${problem.action}`;
  const why =
    elector?.cannotSave === true
      ? `. ${elector.detail} ${faultCatalog.server_cannot_save.action}`
      : explanation;
  const leader = leaderId === null ? `no leader${why}` : `${leaderId} is the leader in epoch ${epoch}`;
  return [
    { name: "quorum", ok: quorum.held, reason: elector?.detail ?? "" },
    { name: "leader", ok: leaderId !== null, reason: leader },
  ];
}
