import { setTimeout as sleep } from "node:timers/promises";
import type { NodeAgentConfig } from "@ringrift/config";
import { learntServersWriter } from "@ringrift/config/internal";
import { loadDaemonsFile } from "@ringrift/daemon-supervisor";
import { loadCredentials } from "@ringrift/mesh";
import { loadStages } from "@ringrift/pipeline";
import { type ProgramContext, type Running, type StopCause, WatchedFiles } from "@ringrift/program";
import { Reloads } from "@ringrift/program/internal";
import { hostAndPort } from "@ringrift/protocol/internal";
import { createAcceptOrder } from "./accept-order.ts";
import { openAgentMemory } from "./agent-memory.ts";
import { configFiles } from "./config-files.ts";
import { connectAgent } from "./connect-agent.ts";
import { Host } from "./host.ts";
import { createHostChecks } from "./host-checks.ts";
import { watchOwnEndpoint } from "./own-endpoint.ts";
import { serveAgent } from "./serve-agent.ts";

const tickMs = 1000;
/** So late at most an error in the kernel log is seen. */
const askChecksMs = 500;
const threadMs = 5000;
const runsMs = 5000;
const firstLookMs = 2000;
/**
 * Part of the 10 s that a program has to stop. The rest is for leaving the mesh and the last look
 * at the processes.
 */
const daemonsStopMs = 6000;
/** Who starts an agent with a wrong address shall read it. */
const noServerMs = 10_000;

/**
 * Starts checks, daemons, mesh and HTTP of one host.
 *
 * @throws RingRiftError when the port or a file is unusable.
 */
export async function startNodeAgent(config: NodeAgentConfig, context: ProgramContext): Promise<Running> {
  const { log, clock } = context;
  // Open.
  // The other files wait for SIGHUP: one that is saved half edited would stop daemons or checks.
  const credentialFiles = new WatchedFiles([
    config.meshKeyFile,
    config.meshTlsCaFile,
    config.meshTlsCertFile,
    config.meshTlsKeyFile,
    config.agentTlsCertFile,
    config.agentTlsKeyFile,
  ]);
  const memory = openAgentMemory(config, context);
  const host = new Host(config, context, memory);
  // Connect.
  const connection = connectAgent(config, context, memory, host);
  const { mesh, overview, work, maintenance, trustFiles, publish } = connection;
  const { report, wasLateSince, jobOfPod } = host;
  const checks = createHostChecks({
    clock,
    log,
    dataDir: memory.dataDir,
    damaged: memory.damaged,
    files: memory.files,
    config,
    mesh,
    report,
    wasLateSince,
    jobOfPod,
    hasStartingJob: host.runs.hasStartingJob,
    onChange: () => host.emit("change"),
  });
  const accepts = createAcceptOrder({
    files: memory.files,
    seesParts: () => report.checks().length >= checks.count,
    acceptParts: () => checks.acceptParts().then(maintenance.acceptFailure),
    confirm: (order) => host.set({ acceptedOrder: order }),
  });
  const showServers = learntServersWriter(config, (err) =>
    log.warn({ err }, "failed to publish the server list for CLI commands on this host"),
  );
  mesh.onEvent((event) => {
    if (event.type === "servers") void showServers(event.servers);
    if (event.type === "accept") accepts.take(event.order);
  });
  const serving = await serveAgent(config, context, { memory, host, connection, checks });
  // Run.
  // Not awaited: a disk that hangs must not keep the agent from starting.
  void memory.events.open();
  // A report without the runs of before would end what is known of them.
  await Promise.race([host.runs.look(), sleep(firstLookMs, undefined, { ref: false })]);
  await mesh.start();
  void showServers(mesh.servers());
  await host.daemons.start();
  const endpoint = watchOwnEndpoint(serving.address, (found) => report.set({ endpoint: found }));
  function tick(): void {
    host.tick();
    accepts.tick();
    maintenance.tick();
    report.set({ gateAsked: overview.wasGateQueried() });
    publish();
    overview.tick();
    serving.beat.renew();
  }
  tick();
  checks.start();
  host.watchStages(loadStages(config.stagesFile));
  work.every(tickMs, tick);
  work.every(askChecksMs, checks.poll);
  work.every(threadMs, host.askThread);
  work.every(runsMs, host.runs.look);
  const reloadCredentials = (): void => {
    mesh.reload(loadCredentials(trustFiles));
    serving.reloadTls();
  };
  const { checksFile, daemonsFile, stagesFile } = config;
  const reloadDaemons = (): unknown =>
    daemonsFile !== null && host.daemons.reload(loadDaemonsFile(daemonsFile));
  const reloads = new Reloads(
    [
      { name: "credentials", files: credentialFiles, reload: reloadCredentials },
      serving.tokens,
      { name: "checks", files: [checksFile], reload: () => checks.reload() },
      { name: "daemons", files: [daemonsFile], reload: reloadDaemons },
      { name: "stages", files: [stagesFile], reload: () => host.watchStages(loadStages(stagesFile)) },
    ],
    configFiles(config),
    (faults) => report.setFaults("reloads", faults, clock.nowSeconds()),
  );
  credentialFiles.start(reloadCredentials, log);
  log.info(
    { url: `http://${hostAndPort(config.host, serving.address.port)}/`, nodeId: config.nodeId },
    "node-agent is up",
  );
  const noServerTimer = setTimeout(() => {
    if (overview.cluster().ageSeconds !== null) return;
    const { refused } = mesh.status();
    const urls = mesh.servers().map(({ url }) => url);
    // The mesh has logged the cause.
    if (refused.version !== undefined || (refused.certificate !== undefined && config.meshTls === null))
      return;
    if (refused.refused_by_peer === undefined && refused.key === undefined)
      log.warn(`No server has responded yet: ${urls.join(", ")}. Check the address and port.`);
    else
      log.warn(
        "The servers rejected this agent. Run `ringrift doctor` with the agent's settings to find the cause.",
      );
  }, noServerMs);

  /**
   * Whether the daemons run on without this agent. A fault of the agent is no reason to end
   * somebody's training.
   */
  const outlive = (cause: StopCause): boolean => config.keepDaemons || cause === "fault";
  return {
    stop: async (cause) => {
      clearTimeout(noServerTimer);
      credentialFiles.stop();
      checks.stop();
      host.stopStages();
      endpoint.stop();
      // Leaves the mesh first, since the rest may take longer than the servers wait for a
      // heartbeat. The servers get the last events of the daemons from the event log when the agent
      // is back.
      const testsStopped = maintenance.stop();
      await mesh.stop();
      await (outlive(cause) ? host.daemons.leave() : host.daemons.stop(daemonsStopMs));
      await testsStopped;
      await Promise.all([accepts.flushed(), memory.close()]);
      await serving.stop();
      log.info("node-agent stopped");
    },
    abandon: (cause) => {
      if (!outlive(cause)) host.daemons.abandon();
    },
    reload: () => reloads.reloadAll(),
  };
}
