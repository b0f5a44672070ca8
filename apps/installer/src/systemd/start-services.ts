import { existsSync } from "node:fs";
import { join } from "node:path";
import { learntServers } from "@ringrift/config/internal";
import { RingRiftError } from "@ringrift/protocol";
import { keepCommand, npmInstallDirs, removeOtherCopies } from "../distribution/installed-builds.ts";
import type { Changes } from "../host/changes.ts";
import { systemPaths } from "../host/install-paths.ts";
import { run } from "../host/run-command.ts";
import { chownDataDirectory, isDeniedToUser, prepareUser, user } from "../host/service-user.ts";
import { configsOf, type Plan } from "../plan/plan.ts";
import type { ServiceConfig } from "../plan/service-config.ts";
import {
  isWaitingToBeAdded,
  migrationProblem,
  readinessProblems,
  runningDaemons,
  serviceUrl,
  usesEtcd,
} from "../status/service-status.ts";
import { responseTimeoutMs, waitForStartup } from "../status/startup-wait.ts";
import {
  driveUnits,
  dropInsOf,
  hasExited,
  isOlderThan,
  maintenanceUnits,
  propertiesOf,
  recentLog,
  runsOtherThan,
  type Service,
  serviceOf,
  services,
  setBootStart,
  unitFile,
  unitWithDaemons,
} from "./services.ts";
import { type InstalledUnits, installUnits } from "./unit-files.ts";

/** From the first response. The slowest first checks take 20 s, or longer during training. */
const readyTimeoutMs = 60_000;

interface Start {
  readonly config: ServiceConfig;
  readonly service: Service;
  /** The installation to run. */
  readonly installDir: string;
  /** Whether this run has changed any of its files. */
  readonly isChanged: boolean;
  /** Not being ready is acceptable, unless it was ready before. */
  readonly mayWait: boolean;
}

/** Starts the planned services with systemd. @returns notes for the operator */
export async function startServices(
  plan: Plan,
  units: readonly Service[],
  { installDir, isChanged }: Pick<Start, "installDir" | "isChanged">,
  changes: Changes,
): Promise<readonly string[]> {
  const configs = configsOf(plan);
  const notes = [...prepareUser(configs.flatMap(secretsOf), changes)];
  // Before the start, since systemd may find their commands first.
  removeOtherCopies(installDir, changes);
  const installed = prepareUnits(plan, units, installDir, changes);
  notes.push(...installed.notes);
  // Enable all before starting any: a start may fail, and the next run derives the host's role from the enabled units.
  const fresh = configs
    .map(({ program }) => serviceOf(program, units))
    .flatMap(({ name, isEnabled }) => (isEnabled ? [] : [name]));
  if (fresh.length > 0)
    changes.make(`enable ${fresh.join(" and ")} at boot`, () => setBootStart("enable", ...fresh));
  // The first of several servers waits for the others, and they are started after it.
  const mayWait =
    plan.server !== null &&
    [plan.server.servers, learntServers(plan.server)].some(({ length }) => length > 1);
  for (const config of configs) {
    const service = serviceOf(config.program, units);
    notes.push(
      ...(await startService(
        { config, service, installDir, mayWait, isChanged: isChanged || installed.needsRestart },
        changes,
      )),
    );
  }
  const daemons = join(systemPaths.configDirectory, "daemons.yaml");
  if (
    plan.agent?.daemonsFile === null &&
    existsSync(daemons) &&
    serviceOf("node-agent", units).name !== unitWithDaemons
  )
    notes.push(
      `This agent does not run the daemons defined in ${daemons}. To run them, enable ${unitWithDaemons}. See \`ringrift manual daemons\`.`,
    );
  return notes;
}

function prepareUnits(
  plan: Plan,
  units: readonly Service[],
  installDir: string,
  changes: Changes,
): InstalledUnits {
  const drives = driveUnits();
  const maintenance = maintenanceUnits();
  const isSandboxed = plan.agent !== null && serviceOf("node-agent", units).name !== unitWithDaemons;
  const helpers = [drives, maintenance].filter(
    (pair) => isSandboxed && !pair.some(({ isMasked }) => isMasked),
  );
  const apps = configsOf(plan).map((config) => config.program);
  // systemd reads a template again for each instance, so a change to it needs no reload.
  const used = [
    ...units.filter(({ app }) => apps.includes(app)),
    ...helpers.flat().filter(({ name }) => !name.endsWith("@")),
  ];
  const installed = installUnits({ all: [...units, ...drives, ...maintenance], used }, installDir, changes);
  for (const { name } of used) {
    const [, command] = /\bpath=(\S+)/.exec(propertiesOf(name, "ExecStart").ExecStart ?? "") ?? [];
    if (command !== undefined) keepCommand(command, installDir, changes);
  }
  // The agent's unit starts them too, but not while a reload is deferred. A restart applies a new build at once.
  const hasChanges = changes.made.length > 0;
  for (const [{ name, isActive }] of helpers)
    if (!isActive || hasChanges)
      changes.make(`${isActive ? "restart" : "start"} ${name}`, () => run("systemctl", "restart", name));
  return installed;
}

/**
 * Starts a service, or restarts it if its build, unit, configuration or keys have changed. Then waits until it is ready.
 *
 * @returns notes for the operator
 * @throws RingRiftError if it fails to start
 */
async function startService(
  { config, service, installDir, isChanged, mayWait }: Start,
  changes: Changes,
): Promise<readonly string[]> {
  const { name } = service;
  const files = [
    join(installDir, "dist/build-id"),
    unitFile(service),
    ...dropInsOf(service),
    systemPaths.settings,
    systemPaths.ca,
    ...secretsOf(config).filter((path) => !certificateFilesOf(config).includes(path)),
  ];
  const isRunning = service.startedAtMs !== null;
  const wasReady = isRunning && (await readinessProblems(config))?.length === 0;
  const node = npmInstallDirs.includes(installDir) ? process.execPath : join(installDir, "bin/node");
  if (!isRunning || isChanged || isOlderThan(service, files) || runsOtherThan(service, node)) {
    const daemons =
      isRunning && config.program === "node-agent" && name !== unitWithDaemons
        ? await runningDaemons(config)
        : [];
    if (daemons.length > 0)
      return [
        `${name} was not restarted because that would terminate its daemons: ${daemons.join(", ")}. When it is safe to do so, run: sudo systemctl restart ${name}`,
      ];
    if (name !== unitWithDaemons) chownDataDirectory(config.program, changes);
    changes.make(`${isRunning ? "restart" : "start"} ${name}`, () => run("systemctl", "restart", name));
  }
  if (changes.isDryRun) return [];
  // An etcd outage must not block an upgrade, even of a single server.
  return await waitForService(config, !wasReady && (mayWait || (isRunning && usesEtcd(config))), mayWait);
}

/** @throws RingRiftError for a file that the sandbox of the server hides */
export function assertSecretsReadable({ server }: Plan, units: readonly Service[]): void {
  // A drop-in may have relaxed the sandbox.
  if (server === null || dropInsOf(serviceOf(server.program, units)).length > 0) return;
  const files = [
    ...secretsOf(server),
    ...etcdFilesOf(server),
    ...certificateFilesOf(server),
    ...Object.values(server.meshTls ?? {}),
  ];
  const hidden = files.find((path) => /^\/(?:root|home|tmp)\//.test(path));
  if (hidden !== undefined)
    throw new RingRiftError(`${hidden} is not accessible from the server's systemd sandbox.`, {
      code: "FILE_HIDDEN",
      nextStep: `Move the file to ${systemPaths.configDirectory} and update its path in the configuration.`,
    });
  const denied = certificateFilesOf(server).find((path) => !isManaged(path) && isDeniedToUser(path));
  if (denied !== undefined)
    throw new RingRiftError(`The service user ${user} cannot read ${denied}.`, {
      code: "FILE_HIDDEN",
      nextStep: `Grant that user read access, or put the file in ${systemPaths.configDirectory}.`,
    });
}

function secretsOf(config: ServiceConfig): readonly string[] {
  const { meshKeyFile, apiTokenFile, meshTls } = config;
  const caKey = config.program === "health-server" ? config.tlsCaKeyFile : null;
  const shared = [...etcdFilesOf(config), ...certificateFilesOf(config)].filter(isManaged);
  return [meshKeyFile, apiTokenFile, meshTls?.keyFile, caKey, ...shared].filter((path) => path != null);
}

/** Files elsewhere may belong to other software, so their owner must not change. */
function isManaged(path: string): boolean {
  return path.startsWith(`${systemPaths.configDirectory}/`);
}

/** The server reloads them without a restart. */
function certificateFilesOf(config: ServiceConfig): readonly string[] {
  if (config.program !== "health-server") return [];
  return [config.tlsCertFile, config.tlsKeyFile].filter((path) => path !== null);
}

function etcdFilesOf(config: ServiceConfig): readonly string[] {
  if (config.program !== "health-server") return [];
  const { passwordFile, tls } = config.etcdAccess;
  return [passwordFile, ...Object.values(tls)].filter((path) => path !== null);
}

async function waitForService(
  config: ServiceConfig,
  mayWait: boolean,
  hasPeers: boolean,
): Promise<readonly string[]> {
  const service = serviceOf(config.program, services());
  const problems = await waitForStartup({
    readProblems: () => readinessProblems(config),
    hasExited: () => hasExited(service),
    isWaitOver: async (respondingMs) =>
      respondingMs > readyTimeoutMs ||
      (await isWaitingToBeAdded(config)) ||
      (respondingMs > 8000 && (mayWait || (await migrationProblem(config)) !== null)),
  });
  if (typeof problems === "string")
    throw new RingRiftError(
      `${service.name} is not responding at ${serviceUrl(config)}. Recent log output:\n${recentLog(service)}`,
      {
        code: "SERVICE_FAILED",
        nextStep:
          problems === "exited"
            ? "Fix the error, then rerun this command."
            : `It is still running after ${responseTimeoutMs / 60_000} minutes. If the host is overloaded, rerun this command to keep waiting.`,
      },
    );
  if (problems.length === 0 || (await isWaitingToBeAdded(config))) return [];
  const migration = await migrationProblem(config);
  if (migration === null) return [notReadyNote(config, service, problems, mayWait)];
  // The other servers come next, which the final report explains.
  if (hasPeers) return [];
  throw new RingRiftError(`${migration.summary}.`, { code: "SERVICE_NOT_READY", nextStep: migration.action });
}

/** @throws RingRiftError unless the service may wait */
function notReadyNote(
  config: ServiceConfig,
  service: Service,
  problems: readonly string[],
  mayWait: boolean,
): string {
  const problem = `${service.name} is running but not ready: ${problems.join("; ")}.`;
  const condition = usesEtcd(config) ? "it can use etcd" : "a majority of servers are running";
  if (mayWait) return `${problem} It recovers automatically once ${condition}.`;
  const nextStep =
    config.program === "node-agent"
      ? "For details, run: sudo ringrift doctor"
      : "For details, run: ringrift leader";
  throw new RingRiftError(problem, { code: "SERVICE_NOT_READY", nextStep });
}
