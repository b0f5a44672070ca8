import { once } from "node:events";
import { setTimeout as delay } from "node:timers/promises";
import { exitCodes } from "@ringrift/program/internal";
import type { InstallPaths } from "../host/install-paths.ts";
import { configsOf } from "../plan/plan.ts";
import type { ServiceConfig } from "../plan/service-config.ts";
import { serviceEnvironment, showJoinedNodes } from "../status/initial-status.ts";
import { type Outcome, type OutputOptions, report } from "../status/report.ts";
import { isWaitingToBeAdded, readinessProblems } from "../status/service-status.ts";
import { waitForStartup } from "../status/startup-wait.ts";
import { ServiceProcess } from "./service-process.ts";
import { onShutdown } from "./shutdown.ts";

const restartDelayMs = 2000;
const readyTimeoutMs = 15_000;

/** Replaces systemd: starts the services, and restarts any that exit, until a signal arrives. */
export async function runInForeground(outcome: Outcome, output: OutputOptions): Promise<void> {
  const services = configsOf(outcome.plan).map((config) => processFor(config, outcome.paths));
  const shutdown = new AbortController();
  const stopped = once(shutdown.signal, "abort");
  onShutdown(() => shutdown.abort());
  // A logout must not stop the services under nohup, which Node.js does not honor by itself.
  if (!process.stdout.isTTY)
    process.removeAllListeners("SIGHUP").on("SIGHUP", () => {
      for (const service of services) service.signal("SIGHUP");
    });
  const supervisors = services.map((service) => keepRunning(service, shutdown));
  try {
    await Promise.race([stopped, watch(outcome, output, shutdown.signal).then(() => stopped)]);
  } finally {
    shutdown.abort();
    // The agent stops first, so that it can notify a server that is still listening.
    for (const service of services.toReversed()) await service.stop();
    await Promise.all(supervisors);
  }
}

function processFor({ program, entries, nodeId }: ServiceConfig, paths: InstallPaths): ServiceProcess {
  const isLevelSet = entries.some(
    ({ setting, source }) => setting.key === "logLevel" && source !== "default",
  );
  return new ServiceProcess(program, program, {
    ...serviceEnvironment(),
    RINGRIFT_CONFIG: paths.settings,
    RINGRIFT_NODE_ID: nodeId,
    RINGRIFT_DATA_DIR: paths.data,
    RINGRIFT_LOG_LEVEL: isLevelSet ? undefined : "warn",
  });
}

async function watch(outcome: Outcome, output: OutputOptions, stopped: AbortSignal): Promise<void> {
  const { plan } = outcome;
  for (const config of configsOf(plan))
    await waitForStartup({
      readProblems: () => readinessProblems(config),
      hasExited: () => stopped.aborted,
      isWaitOver: async (respondingMs) =>
        stopped.aborted || respondingMs > readyTimeoutMs || (await isWaitingToBeAdded(config)),
    });
  if (stopped.aborted) return;
  await report(outcome, output);
  if (output.json === true) return;
  console.log("\nRunning. Press Ctrl-C to stop.");
  if (plan.server !== null) await showJoinedNodes(plan.server, stopped);
}

/** A configuration error stops all services, because a restart would not fix it. */
async function keepRunning(service: ServiceProcess, shutdown: AbortController): Promise<void> {
  const { signal } = shutdown;
  while (!signal.aborted) {
    service.start();
    const code = await service.exited;
    if (signal.aborted) return;
    if (code === exitCodes.configuration) {
      process.exitCode = code;
      return shutdown.abort();
    }
    console.error(`${service.name} exited; restarting.`);
    await delay(restartDelayMs, undefined, { signal }).catch(() => {});
  }
}
