import { type HealthServerConfig, learntServersWriter, serverEntries } from "@ringrift/config";
import type { MeshStatus } from "@ringrift/mesh";
import { asServerMesh } from "@ringrift/mesh/internal";
import { createOverview, type Overview, type SavedOverview } from "@ringrift/overview";
import { type ProgramContext, type Running, WatchedFiles } from "@ringrift/program";
import type { NodeHealth } from "@ringrift/protocol";
import { hostAndPort } from "@ringrift/protocol/internal";
import type { RecoveryLimits } from "@ringrift/recovery";
import { ServerAccess } from "./access/server-access.ts";
import { connectServer, type ServerConnection } from "./connect-server.ts";
import { NodeDepartures } from "./departures/node-departures.ts";
import { startHistory } from "./history/server-history.ts";
import { hostSetup } from "./join/host-setup.ts";
import { BaselineRequests } from "./nodes/baseline-requests.ts";
import { HostReachability } from "./nodes/host-reachability.ts";
import { ServerNotifications } from "./notifications/server-notifications.ts";
import { ServerRecovery } from "./recovery/server-recovery.ts";
import { connectSchedulers } from "./recovery/server-schedulers.ts";
import { ServerRules } from "./rules/server-rules.ts";
import { serveServer } from "./serve-server.ts";
import { ServerReport } from "./servers/server-report.ts";
import { createClusterSaver, openServerStorage } from "./storage/server-storage.ts";
import { TaskRunner, tickMs } from "./tasks/task-runner.ts";
import { ServerUsage } from "./usage/server-usage.ts";

/** A larger cluster is reevaluated every other tick. New faults and disconnections still trigger an evaluation. */
const largeClusterNodes = 1000;
/** A leader that cannot evaluate raises no alerts, so it exits and another server takes over. */
const maxEvaluationErrors = 5;
const reachabilityMs = 4000;
/** A new address or a clock step also requires a new certificate. */
const certificateCheckMs = 5000;
const slurmDetectionMs = 60_000;
const rulesPollMs = 30_000;
/** A removed key or token must stop working within 10 s, and a change needs two polls. */
const credentialPollMs = 2000;
/** The mesh's whole status is long in a large cluster. */
const selfCheckMs = 3000;

/**
 * Starts HTTP and mesh on one port.
 *
 * @param limits The limits of automatic recovery; only tests change them.
 * @throws RingRiftError when the port, the list of servers or the vote file is unusable.
 */
export async function startHealthServer(
  config: HealthServerConfig,
  context: ProgramContext,
  limits?: RecoveryLimits,
): Promise<Running> {
  const { log, version, clock, startedAtSeconds } = context;
  const { nodeId, clusterId, elector, thresholds } = config;
  const tasks = new TaskRunner(log);
  // Open.
  const credentialFiles = new WatchedFiles(credentialPaths(config));
  const rulesFile = new WatchedFiles([config.rulesFile]);
  const storage = openServerStorage(config, context);
  const { cluster, events, store, outage, damaged } = storage;
  // Connect.
  const report = new ServerReport({
    version,
    startedAt: startedAtSeconds,
    bootId: clock.read().boot,
    thresholds,
    clock,
  });
  const lateLoad = Promise.withResolvers<SavedOverview>();
  const saved = cluster.load(lateLoad.resolve);
  const connection = await connectServer(config, context, storage.dataDir, report, saved?.decided?.at);
  const { mesh, ownUrl, tls, serverTls } = connection;
  const meshStatus = (): MeshStatus => serverTls?.withExpiry(mesh.status()) ?? mesh.status();
  const notifications = new ServerNotifications({ config, clock, meshUrl: ownUrl, mesh, file: outage });
  const reachability = new HostReachability();
  const schedulers = await connectSchedulers(config, { ...clock, mesh, overview: (): Overview => overview });
  const departures: NodeDepartures = new NodeDepartures({
    ...config,
    mesh,
    overview: () => overview,
    inventory: schedulers.inventory,
    file: storage.scheduledNodes,
    nowSeconds: clock.nowSeconds,
    warn: (text) => log.warn(text),
  });
  const overview = createOverview({
    jobErrors: config.jobErrors,
    ...clock,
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
    mesh: () => departures.holdAll(reachability.addTo(meshStatus())),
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
    ownHost: () => hostSetup({ ...config, servers: serverEntries(mesh.servers()) }, process.env),
    moreFaults: () => [...notifications.faults(), ...recovery.faults()],
  });
  mesh.syncNodes(overview.nodeTable);
  const baselines = new BaselineRequests({ mesh, overview });
  const saveServerList = learntServersWriter(config, (err) =>
    log.warn({ err }, "failed to save the server list for the CLI on this host"),
  );
  mesh.onEvent((event) => {
    overview.onMeshEvent(
      event.type === "member" ? { ...event, member: departures.hold(event.member) } : event,
    );
    if (event.type === "servers") void saveServerList(event.servers);
    if (event.type === "agreed") baselines.setPending(overview.operatorDecisions().accepts);
  });
  const rules = new ServerRules({
    file: config.rulesFile,
    orchestrator: overview.orchestrator,
    events,
    clock,
    warn: (text) => log.warn(text),
  });
  const recovery: ServerRecovery = new ServerRecovery({
    nodeId,
    mesh: asServerMesh(mesh),
    overview,
    rules: () => rules.current,
    context,
    limits,
    schedulers,
    isStateUnreadable: () => cluster.readProblem() !== null,
    pollSeconds: config.schedulerPollSeconds,
    kubernetesConditions: config.kubernetesConditions,
  });
  const notifier = notifications.start(overview, () => rules.current);
  // These two come first, because the other tasks read their results.
  tasks.every("server_report", tickMs, () => {
    report.gateAsked = overview.wasGateAsked();
    const full = report.full();
    overview.applyReport(nodeId, full);
    mesh.sendReport(full);
  });
  addEvaluationTask(tasks, overview);
  const lastHour = startHistory({ storage, mesh, overview, tasks });
  const access = new ServerAccess(config, context, {
    mesh: asServerMesh(mesh),
    overview,
    tasks,
    dataDir: storage.dataDir,
  });
  const usage = new ServerUsage({
    store: storage.usage,
    schedulers,
    mesh: asServerMesh(mesh),
    overview,
    context,
    config,
  });
  const parts = {
    access,
    connection,
    storage,
    overview,
    rules,
    notifier,
    baselines,
    recovery,
    lastHour,
    tasks,
  };
  const serving = await serveServer(config, context, { ...parts, usage });
  // Run.
  // Not awaited: a disk that hangs must not keep the server from starting.
  void events.open();
  const selfCheck = (): void =>
    report.update(meshStatus(), {
      address: serving.addressProblem(),
      files: cluster.problem() ?? outage.problem() ?? storage.scheduledNodes.problem(),
      history: store.problem() ?? access.problem() ?? usage.problem(),
      damaged,
    });
  selfCheck();
  void lateLoad.promise.then((late) => {
    overview.restore(late);
    cluster.save(overview.toSave());
  });
  await mesh.start();
  void saveServerList(mesh.servers());
  // Each tick ends in a decision, and so does a new alert between two ticks.
  overview.onDecision(createClusterSaver(cluster, overview, clock));
  tasks.every("self_check", selfCheckMs, selfCheck);
  baselines.addTasks(tasks);
  tasks.every("slurm_detection", slurmDetectionMs, () => schedulers.detectSlurm());
  departures.addTasks(tasks);
  usage.addTasks(tasks);
  recovery.addTasks(tasks);
  tasks.every("host_reachability", reachabilityMs, () =>
    reachability.probe(agentsDown(connection, overview)),
  );
  const certificateRenewal = tasks.every("certificate_renewal", certificateCheckMs, async () => {
    if (serverTls === null || !(await serverTls.renew())) return;
    serving.listening.renewTls(serverTls.current());
    log.info("renewed the TLS certificate");
  });
  function reloadCredentials(): void {
    const renewed = connection.reload();
    // After the keys, so that a mismatched certificate does not delay the removal of a key.
    serverTls?.reload();
    certificateRenewal.runNow();
    report.recheckCredentials();
    selfCheck();
    if (renewed.tls !== null) serving.listening.renewTls(renewed.tls);
  }
  function watch(name: string, intervalMs: number, files: WatchedFiles, reload: () => void): void {
    tasks.every(name, intervalMs, async (task) => {
      if (!(await files.poll(reload, log))) task.reportFailure();
    });
  }
  watch("credentials_reload", credentialPollMs, credentialFiles, reloadCredentials);
  watch("tokens_reload", credentialPollMs, access.watchedFiles, () => access.reload());
  watch("rules_reload", rulesPollMs, rulesFile, () => rules.load());
  tasks.every("watchdog", tickMs, () => serving.beat.renew());
  tasks.start();
  serving.open();
  const url = `${tls === null ? "http" : "https"}://${hostAndPort(config.host, serving.listening.port)}/`;
  log.info({ url, nodeId }, "health-server is up");

  return {
    stop: async () => {
      tasks.stop();
      schedulers.close();
      credentialFiles.stop();
      rulesFile.stop();
      cluster.save(overview.toSave());
      await cluster.flushed();
      await mesh.stop();
      await Promise.all([events.close(), usage.stop()]);
      await serving.stop();
      await access.stop();
      log.info("health-server stopped");
    },
    reload: async () => {
      credentialFiles.markRead();
      reloadCredentials();
      rulesFile.markRead();
      rules.load();
      access.reload();
    },
  };
}

function addEvaluationTask(tasks: TaskRunner, overview: Overview): void {
  let skipsTick = false;
  const evaluate = (): void => {
    if (!skipsTick) overview.tick();
    skipsTick = !skipsTick && overview.nodeTable.ids().length > largeClusterNodes;
  };
  tasks.every("evaluation", tickMs, evaluate, { fatalAfterErrors: maxEvaluationErrors });
}

function credentialPaths(config: HealthServerConfig): readonly (string | null)[] {
  const { meshKeyFile, elector, etcdAccess } = config;
  const ofEtcd = elector === "etcd" ? [etcdAccess.passwordFile, ...Object.values(etcdAccess.tls)] : [];
  const ofMesh = [config.meshTlsCaFile, config.meshTlsCertFile, config.meshTlsKeyFile];
  return [meshKeyFile, ...ofMesh, config.tlsCaKeyFile, config.tlsCertFile, config.tlsKeyFile, ...ofEtcd];
}

/** Composing only these nodes costs little in a large cluster. */
function agentsDown({ mesh }: ServerConnection, { orchestrator }: Overview): readonly NodeHealth[] {
  return mesh
    .status()
    .members.filter(({ role, link }) => role === "agent" && link === "down")
    .flatMap(({ id }) => orchestrator.getNodeHealth(id) ?? [])
    .filter(({ retired }) => retired === null);
}
