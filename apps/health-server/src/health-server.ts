import type { HealthServerConfig } from "@ringrift/config";
import { learntServersWriter } from "@ringrift/config/internal";
import { listenOnceThere } from "@ringrift/endpoints/internal";
import { type ProgramContext, type Running, WatchedFiles } from "@ringrift/program";
import { Reloads } from "@ringrift/program/internal";
import { hostAndPort } from "@ringrift/protocol/internal";
import type { RecoveryLimits } from "@ringrift/recovery";
import { composeServer } from "./compose-server.ts";
import { configFiles } from "./config-files.ts";
import { connectServer } from "./connect-server.ts";
import { openServerStorage } from "./storage/server-storage.ts";

/** A new address or a clock step also requires a new certificate. */
const certificateCheckMs = 5000;
const rulesPollMs = 30_000;
/** A removed key or token must stop working within 10 s, and a change needs two polls. */
const credentialPollMs = 2000;

/**
 * Runs a server on this host: HTTP and mesh on one port, the data directory, and reloads of its files.
 *
 * @param limits The limits of automatic recovery; only tests change them.
 * @throws RingRiftError when the port, the list of servers or the vote file is unusable.
 */
export async function startHealthServer(
  config: HealthServerConfig,
  context: ProgramContext,
  limits?: RecoveryLimits,
): Promise<Running> {
  const { log } = context;
  const { host, port, nodeId } = config;
  const credentialFiles = new WatchedFiles(credentialPaths(config));
  const rulesFile = new WatchedFiles([config.rulesFile]);
  const storage = openServerStorage(config, context);
  const server = await composeServer(config, context, {
    storage,
    connect: (report, savedViewAt) => connectServer(config, context, storage.dataDir, report, savedViewAt),
    limits,
  });
  const { app, connection, report, tasks, rules, access } = server;
  const { mesh, tls, serverTls } = connection;
  const saveServerList = learntServersWriter(config, (err) =>
    log.warn({ err }, "failed to save the server list for the CLI on this host"),
  );
  mesh.onEvent((event) => {
    if (event.type === "servers") void saveServerList(event.servers);
  });

  // Requests wait until the mesh has started, because a single server checks for others before it leads.
  const { promise: opened, resolve: open } = Promise.withResolvers<void>();
  const onUpgrade = mesh.handleUpgrade.bind(mesh);
  const listening = await listenOnceThere(
    { app, opened, host, port, tls, onUpgrade, requestsClientCert: config.proxyCertFile !== null },
    (problem) => {
      report.addressProblem = problem;
      if (problem !== null) log.error(problem);
    },
  );
  const certificateRenewal = tasks.every("certificate_renewal", certificateCheckMs, async () => {
    if (serverTls === null || !(await serverTls.renew())) return;
    listening.renewTls(serverTls.current());
    log.info("renewed the TLS certificate");
  });
  function reloadCredentials(): void {
    const renewed = connection.reload();
    // After the keys, so that a mismatched certificate does not delay the removal of a key.
    serverTls?.reload();
    certificateRenewal.runNow();
    server.recheckCredentials();
    if (renewed.tls !== null) listening.renewTls(renewed.tls);
  }
  const reloaded = [
    { name: "credentials", pollMs: credentialPollMs, files: credentialFiles, reload: reloadCredentials },
    { name: "tokens", pollMs: credentialPollMs, files: access.watchedFiles, reload: () => access.reload() },
    { name: "rules", pollMs: rulesPollMs, files: rulesFile, reload: () => rules.load() },
  ];
  const reloads = new Reloads(reloaded, configFiles(config, {}), (faults) =>
    report.setRejectedReloads(faults),
  );
  for (const { name, pollMs, files, reload } of reloaded)
    tasks.every(`${name}_reload`, pollMs, async (task) => {
      if (!(await files.poll(reload, log))) task.reportFailure();
    });

  await server.start();
  void saveServerList(mesh.servers());
  open();
  const url = `${tls === null ? "http" : "https"}://${hostAndPort(host, listening.port)}/`;
  log.info({ url, nodeId }, "health-server is up");

  return {
    stop: async () => {
      credentialFiles.stop();
      rulesFile.stop();
      await server.stop(() => listening.close());
      log.info("health-server stopped");
    },
    reload: () => reloads.reloadAll(),
  };
}

function credentialPaths(config: HealthServerConfig): readonly (string | null)[] {
  const { meshKeyFile, elector, etcdAccess } = config;
  const ofEtcd = elector === "etcd" ? [etcdAccess.passwordFile, ...Object.values(etcdAccess.tls)] : [];
  const ofMesh = [config.meshTlsCaFile, config.meshTlsCertFile, config.meshTlsKeyFile];
  return [meshKeyFile, ...ofMesh, config.tlsCaKeyFile, config.tlsCertFile, config.tlsKeyFile, ...ofEtcd];
}
