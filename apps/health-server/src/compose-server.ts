import { setTimeout as sleep } from "node:timers/promises";
import { createResponses, type Responses } from "@ringrift/api/internal";
import { type ClusterState, createClusterState, type SavedOverview } from "@ringrift/cluster-state/internal";
import type { HealthServerConfig } from "@ringrift/config";
import { serverEntries } from "@ringrift/config/internal";
import type { EndpointsApp } from "@ringrift/endpoints";
import type { MeshStatus } from "@ringrift/mesh";
import { asServerMesh } from "@ringrift/mesh/internal";
import type { ProgramContext } from "@ringrift/program";
import type { NodeHealth } from "@ringrift/protocol";
import type { RecoveryLimits } from "@ringrift/recovery";
import { stalledFaults } from "@ringrift/recovery/internal";
import type { WorkScheduler } from "@ringrift/scheduler/internal";
import { ServerAccess } from "./access/server-access.ts";
import type { ServerConnection } from "./connect-server.ts";
import { NodeDepartures } from "./departures/node-departures.ts";
import { historyDamage } from "./history/history-damage.ts";
import { startHistory } from "./history/server-history.ts";
import { hostSetup } from "./join/host-setup.ts";
import { addLeaderTasks } from "./leader/leader-tasks.ts";
import { Leadership } from "./leader/leadership.ts";
import { HostReachability } from "./nodes/host-reachability.ts";
import { OwnerNotifications } from "./notifications/owner-notifications.ts";
import { ServerNotifications } from "./notifications/server-notifications.ts";
import { liveLimits } from "./recovery/live-limits.ts";
import { SchedulerMonitor } from "./recovery/scheduler-monitor.ts";
import { ServerRecovery } from "./recovery/server-recovery.ts";
import { connectSchedulers } from "./recovery/server-schedulers.ts";
import { ServerRequeues } from "./requeue/server-requeues.ts";
import { ServerRules } from "./rules/server-rules.ts";
import { createServerApp } from "./server-app.ts";
import { ServerReport } from "./servers/server-report.ts";
import { budgetCheck } from "./storage/budget-status.ts";
import { DiskBudget } from "./storage/disk-budget.ts";
import { createClusterSaver, type ServerStorage } from "./storage/server-storage.ts";
import { StorageHandover } from "./storage/storage-handover.ts";
import { WriteProbe } from "./storage/write-probe.ts";
import { TaskRunner, tickMs } from "./tasks/task-runner.ts";
import { ServerUsage } from "./usage/server-usage.ts";

/** A larger cluster is reevaluated every other tick. New faults and disconnections still trigger an evaluation. */
const largeClusterNodes = 1000;
/** A leader that cannot evaluate raises no alerts, so it exits and another server takes over. */
const maxEvaluationErrors = 5;
const reachabilityMs = 4000;
const slurmDetectionMs = 60_000;
/** The mesh's whole status is long in a large cluster. */
const selfCheckMs = 3000;
const diskBudgetMs = 10_000;
const maxStopDelayMs = 2000;
const stopPollMs = 50;

/** The parts that the cluster simulation replaces, besides the clock and the notification receivers. */
export interface ServerPorts {
  readonly storage: ServerStorage;
  /** @param savedViewAt When the previous run received its last leader view. */
  readonly connect: (report: ServerReport, savedViewAt: number | undefined) => Promise<ServerConnection>;
  /** By default, the schedulers that are detected on this host. */
  readonly schedulerAdapters?: readonly WorkScheduler[];
  /** The safety limits that the rules file does not set. Only tests and the demo change them. */
  readonly limits?: RecoveryLimits | undefined;
}

export interface ComposedServer {
  readonly app: EndpointsApp;
  readonly connection: ServerConnection;
  readonly cluster: ClusterState;
  readonly responses: Responses;
  readonly report: ServerReport;
  readonly tasks: TaskRunner;
  readonly rules: ServerRules;
  readonly access: ServerAccess;
  /** Joins the mesh and starts the tasks. */
  start(): Promise<void>;
  recheckCredentials(): void;
  /** `closeListener` runs before the audit log is flushed, so that no request goes unrecorded. */
  stop(closeListener?: () => Promise<void>): Promise<void>;
}

/** Wires a server from node reports to alerts, notifications, repairs and API responses. */
export async function composeServer(
  config: HealthServerConfig,
  context: ProgramContext,
  { storage, connect, schedulerAdapters: adapters, limits: baseLimits }: ServerPorts,
): Promise<ComposedServer> {
  const { log, version, clock, startedAtSeconds } = context;
  const { nodeId, clusterId, elector, thresholds, forgetOfflineSeconds } = config;
  const { schedulerPollSeconds: pollSeconds, diskBudgetBytes: settingBytes } = config;
  const { nowSeconds, wallSeconds } = clock;
  const tasks = new TaskRunner(log);
  const warn = (text: string): void => log.warn(text);
  const { cluster: clusterFile, events, store, outage, scheduledNodes, damaged } = storage;
  const bootId = clock.read().boot;
  const report = new ServerReport({ version, startedAt: startedAtSeconds, bootId, thresholds, clock });
  const budget = new DiskBudget({ disk: storage.disk, settingBytes, wallSeconds, log });
  const lateLoad = Promise.withResolvers<SavedOverview>();
  const saved = clusterFile.load(lateLoad.resolve);
  const connection = await connect(report, saved?.decided?.at);
  const { ownUrl, serverTls } = connection;
  const mesh = asServerMesh(connection.mesh);
  const withExpiry = (status: MeshStatus): MeshStatus => serverTls?.withExpiry(status) ?? status;
  const notifications = new ServerNotifications({ config, clock, meshUrl: ownUrl, mesh, file: outage, warn });
  const reachability = new HostReachability();
  const departures = new NodeDepartures({
    mesh,
    file: scheduledNodes,
    forgetOfflineSeconds,
    nowSeconds,
    warn,
  });
  const cluster = createClusterState({
    jobErrors: config.jobErrors,
    nowSeconds,
    wallSeconds,
    identity: {
      id: nodeId,
      role: "server",
      version,
      startedAtSeconds,
      clusterId,
      get elector() {
        if (elector === "etcd") return elector;
        return mesh.servers().length > 1 ? "mesh" : "standalone";
      },
    },
    mesh: () => departures.holdAll(reachability.addTo(withExpiry(mesh.status()))),
    isHostReachable: (node) => reachability.isReachable(node),
    isWaking: () => mesh.isWaking(),
    expectedNodes: config.expectedNodes,
    thresholds,
    eventLog: events,
    jobIndex: storage.jobs,
    publishView: (view) => mesh.publishView(view),
    publishRetired: (retired) => mesh.publishRetired(retired),
    saved,
    receivers: notifications.receivers,
    hasAlertmanager: notifications.hasAlertmanager,
    ownHost: () => hostSetup(config, serverEntries(mesh.servers()), process.env),
    deadlines: notifications.deadlines,
    receiverFacts: notifications.receiverFacts,
  });
  const leader = new Leadership({ nodeId, mesh, cluster, tasks, nowSeconds });
  cluster.addFaultSource(() => notifications.faults());
  cluster.addFaultSource(() => leader.faults());
  cluster.addFaultSource(() => stalledFaults(cluster.operatorDecisions().requeues ?? [], wallSeconds()));
  mesh.syncNodes(cluster.nodeTable);
  mesh.onEvent((event) => {
    cluster.onMeshEvent(
      event.type === "member" ? { ...event, member: departures.hold(event.member) } : event,
    );
    if (event.type === "agreed") mesh.publishAccepts(cluster.operatorDecisions().accepts);
  });
  const { orchestrator } = cluster;
  const serverRules = new ServerRules({ file: config.rulesFile, orchestrator, events, clock, warn });
  const rules = () => serverRules.current;
  const reservedIds = () => departures.reservedIds();
  const schedulers = await connectSchedulers(config, { adapters, mesh, cluster, reservedIds, nowSeconds });
  const { inventory } = schedulers;
  const isInUse = departures.isInUse.bind(departures);
  const schedulerMonitor = new SchedulerMonitor({ cluster, inventory, isInUse, pollSeconds, nowSeconds });
  const access = new ServerAccess(config, context, { mesh, cluster, tasks, dataDir: storage.dataDir });
  const limits = liveLimits(rules, baseLimits);
  const recovery = new ServerRecovery({
    mesh,
    cluster,
    leader,
    rules,
    context,
    schedulers,
    limits,
    pollSeconds,
    isStateUnreadable: () => clusterFile.readProblem() !== null,
    kubernetesConditions: config.kubernetesConditions,
  });
  const requeues = new ServerRequeues({
    mesh,
    cluster,
    leader,
    rules,
    context,
    inventory,
    graceSeconds: limits.hangGraceSeconds,
    audit: (record) => access.audit.record(record),
    canSaveHistory: () => store.problem() === null,
  });
  const roomBytes = (): number => budget.roomBytes;
  const usage = new ServerUsage({ store: storage.usage, mesh, cluster, context, schedulers, roomBytes });
  const notifier = notifications.start(cluster, rules);
  const isBusy = (): boolean => notifier.isSending || tasks.isRunning("repairs");
  const historyProblem = (): string | null => store.problem() ?? access.audit.problem() ?? usage.problem();
  const hasProblem = (): boolean => (clusterFile.problem() ?? historyProblem()) !== null;
  const probe = new WriteProbe(storage.disk, nowSeconds);
  const file = storage.handover;
  const handover = new StorageHandover({ mesh, leader, probe, file, context, hasProblem, isBusy });
  // The following tasks read the results of these two.
  tasks.every("server_report", tickMs, () => {
    report.gateAsked = cluster.wasGateQueried();
    const full = report.full();
    cluster.applyReport(nodeId, full);
    mesh.sendReport({ ...full, storage: handover.report() });
  });
  addEvaluationTask(tasks, cluster);
  // It runs only after each evaluation, and the next evaluation reports its decisions.
  const decisions = tasks.every("automation_steps", Number.POSITIVE_INFINITY, () => {
    if (!leader.term?.mayAct()) return;
    requeues.publishRestarts();
    recovery.decide();
  });
  cluster.onDecision(decisions.runNow);
  const lastHour = startHistory({ storage, mesh, cluster, budget, tasks });
  const responses = createResponses(cluster);
  const http = createServerApp(config, context, {
    access,
    connection,
    storage,
    cluster,
    responses,
    rules,
    notifier,
    requeues,
    recovery,
    lastHour,
    usage,
    budget,
    tasks,
  });
  const selfCheck = (): void =>
    report.update(withExpiry(mesh.statusOfServers()), {
      files: clusterFile.problem() ?? outage.problem() ?? scheduledNodes.problem(),
      history: historyProblem(),
      damaged,
      lostHistory: store.replica && historyDamage(store.replica, wallSeconds()),
    });
  tasks.every("self_check", selfCheckMs, () => {
    selfCheck();
    serverRules.checkHistory();
  });
  tasks.every("slurm_detection", slurmDetectionMs, () => schedulers.detectSlurm());
  departures.addTasks(tasks, cluster, inventory);
  usage.addTasks(tasks);
  // Before the repairs, which count as running for the rest of their tick.
  handover.addTasks(tasks);
  const hasReceiver = notifications.hasOwnerReceiver;
  const owners = new OwnerNotifications({ cluster, tokenToRead: config.tokenToRead, hasReceiver });
  addLeaderTasks(leader, {
    mesh,
    cluster,
    inventory,
    nowSeconds,
    warn,
    departures,
    owners,
    recovery,
    requeues,
    schedulerMonitor,
    usage,
  });
  // The databases report their own problems.
  tasks.every("disk_budget", diskBudgetMs, async (task) => {
    await budget.enforce().catch(task.reportFailure);
    report.diskBudget = budget.status && budgetCheck(budget.status);
  });
  tasks.every("host_reachability", reachabilityMs, () =>
    reachability.probe(agentsDown(orchestrator, nowSeconds())),
  );

  return {
    app: http.app,
    connection,
    cluster,
    responses,
    report,
    tasks,
    rules: serverRules,
    access,
    start: async () => {
      // Not awaited: a disk that hangs must not keep the server from starting.
      void events.open();
      selfCheck();
      void lateLoad.promise.then((late) => {
        cluster.restore(late);
        clusterFile.save(cluster.toSave());
      });
      await mesh.start();
      // Each tick ends in a decision, and so does a new alert between two ticks.
      cluster.onDecision(createClusterSaver(clusterFile, cluster, clock));
      tasks.every("watchdog", tickMs, () => http.watchdog.renew());
      tasks.start();
    },
    recheckCredentials: () => {
      report.recheckCredentials();
      selfCheck();
    },
    stop: async (closeListener) => {
      tasks.stop();
      budget.stop();
      // Otherwise the next leader would repeat the notification, or lose an approved reboot.
      for (let waited = 0; waited < maxStopDelayMs && isBusy(); waited += stopPollMs) await sleep(stopPollMs);
      schedulers.close();
      clusterFile.save(cluster.toSave());
      await clusterFile.flushed();
      await mesh.stop();
      await Promise.all([events.close(), usage.stop()]);
      await closeListener?.();
      http.stop();
      await access.stop();
    },
  };
}

function addEvaluationTask(tasks: TaskRunner, cluster: Pick<ClusterState, "tick" | "nodeTable">): void {
  let skipsTick = false;
  const evaluate = (): void => {
    if (!skipsTick) cluster.tick();
    skipsTick = !skipsTick && cluster.nodeTable.ids().length > largeClusterNodes;
  };
  tasks.every("evaluation", tickMs, evaluate, { fatalAfterErrors: maxEvaluationErrors });
}

/** Composing only these nodes costs little in a large cluster. */
function agentsDown(orchestrator: ClusterState["orchestrator"], nowSeconds: number): readonly NodeHealth[] {
  return orchestrator.agents
    .disconnected(nowSeconds)
    .filter(({ link }) => link === "down")
    .flatMap(({ id }) => orchestrator.getNodeHealth(id) ?? [])
    .filter(({ retired }) => retired === null);
}
