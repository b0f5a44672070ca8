import { readFileSync } from "node:fs";
import { RingRiftError } from "@ringrift/protocol";
import { givenArchives, publishDownloads } from "./distribution/downloads.ts";
import { installBuild, replacesBuild, runningInstallDir } from "./distribution/installed-builds.ts";
import { upgradeNode } from "./distribution/node-upgrade.ts";
import { preflightUpgrade } from "./distribution/upgrade-preflight.ts";
import { withEtcdSource } from "./etcd/etcd-options.ts";
import { preflightEtcd } from "./etcd/etcd-preflight.ts";
import { runInForeground } from "./foreground/foreground.ts";
import { onShutdown } from "./foreground/shutdown.ts";
import { Changes } from "./host/changes.ts";
import { type InstallPaths, isRoot, systemPaths, userPaths } from "./host/install-paths.ts";
import { lockHost } from "./host/lock.ts";
import { assertPortsUsable } from "./network/service-ports.ts";
import {
  configsOf,
  invitingServer,
  makePlan,
  type Plan,
  type PlanOptions,
  switchesTls,
} from "./plan/plan.ts";
import { advertisedUrl, caOf } from "./plan/service-config.ts";
import { inspectKeptFiles, plannedFiles } from "./plan/service-files.ts";
import { withSource } from "./plan/settings-text.ts";
import { confirm } from "./secure/confirmation.ts";
import { preflightSecureMode } from "./secure/preflight.ts";
import { showJoinedNodes } from "./status/initial-status.ts";
import { type Outcome, type OutputOptions, report, reportChanges } from "./status/report.ts";
import { readinessProblems } from "./status/service-status.ts";
import { enabledServices, hasSystemd, type Service, services } from "./systemd/services.ts";
import { assertSecretsReadable, startServices } from "./systemd/start-services.ts";

interface UpOptions extends PlanOptions, OutputOptions {
  readonly archive?: readonly string[];
  readonly foreground?: boolean;
  readonly dryRun?: boolean;
  /** False: set up for the foreground, but do not run. */
  readonly run: boolean;
}

/** Installs this host as a server or a node. Nothing changes until the configuration and the join token are validated. */
export async function up(options: UpOptions): Promise<void> {
  // All users of the host may run the commands and read the settings.
  process.umask(0o022);
  const paths = pathsFor(options);
  const release = options.dryRun === true ? () => {} : await lockHost();
  const units = options.foreground === true || !hasSystemd() ? null : services();
  const plan = await planFor(options, paths, units ?? []);
  const changes = new Changes(options.dryRun === true, options.json === true ? () => {} : console.log);
  const isAlreadyRunning = units === null && (await runsInForeground(plan, options));
  const upgrade =
    units !== null && upgradesFromServers(options, plan) ? await upgradeNode(plan, changes, release) : [];
  if (upgrade === true) return changes.isDryRun ? reportChanges(changes, [], options) : undefined;
  const memberNotes = await checkMembers(plan, paths, units ?? [], options);
  if (!isAlreadyRunning) await assertPortsUsable(plan, units, options);
  if (units !== null) assertSecretsReadable(plan, units);
  const fileNotes = await checkFiles(plan, paths, units, options);
  const etcdNotes = await preflightEtcd(plan, options, paths);
  const secureNotes = await confirmSecureMode(plan, options, paths);

  const { script, isChanged, notes } = await setUp(plan, { paths, units, changes }, options.archive ?? []);
  release();
  const stale =
    isAlreadyRunning && isChanged
      ? ["RingRift is already running. Changes take effect after a restart."]
      : [];
  const outcome = {
    plan,
    paths,
    changes,
    script,
    isService: units !== null,
    notes: [
      ...plan.notes,
      ...memberNotes,
      ...fileNotes,
      ...etcdNotes,
      ...secureNotes,
      ...upgrade,
      ...notes,
      ...stale,
    ],
  };
  await finish(outcome, options, units === null && !isAlreadyRunning);
}

/** Only a new build can disconnect members, so a server that does not respond can still be reconfigured. */
async function checkMembers(
  plan: Plan,
  paths: InstallPaths,
  units: readonly Service[],
  { join }: UpOptions,
): Promise<readonly string[]> {
  if (!replacesBuild(paths, units)) return [];
  const isStopped = units.some(
    ({ app, isEnabled, pid }) => app === "health-server" && isEnabled && pid === 0,
  );
  // A dry run without root cannot read the token.
  const mayBeUnreadable = isStopped || (paths === systemPaths && !isRoot());
  return await preflightUpgrade(plan, { join, mayBeUnreadable });
}

/**
 * Runs the checks of `ringrift config check`, so that no service is restarted with a file that it rejects.
 *
 * @returns the problems that do not affect this run
 * @throws RingRiftError `CONFIG_INVALID`
 */
async function checkFiles(
  plan: Plan,
  paths: InstallPaths,
  units: readonly Service[] | null,
  { archive = [] }: UpOptions,
): Promise<readonly string[]> {
  const { problems, warnings } = inspectKeptFiles(await plannedFiles(plan, paths, units ?? []), plan, paths);
  const texts = problems.map(({ text }) => text);
  if (problems.some(({ blocksStart }) => blocksStart)) {
    // A run that only issues a join token is harmless.
    const changes = new Changes(true, () => {});
    await setUp(plan, { paths, units, changes }, archive);
    if (changes.made.length > 0)
      throw new RingRiftError(texts.join("\n\n"), {
        code: "CONFIG_INVALID",
        nextStep: "\nNothing was changed. Correct the configuration, then rerun this command.",
      });
  }
  return [...texts, ...warnings];
}

/** @returns the next steps */
async function confirmSecureMode(
  plan: Plan,
  options: UpOptions,
  paths: InstallPaths,
): Promise<readonly string[]> {
  const { warning, notes } = await preflightSecureMode(plan, options, paths);
  if (options.dryRun === true) return warning;
  if (warning.length > 0) await confirm(warning, options.yes === true);
  return notes;
}

/** @param needsForeground Neither systemd nor another `up` runs the services. */
async function finish(outcome: Outcome, options: UpOptions, needsForeground: boolean): Promise<void> {
  const { changes, notes } = outcome;
  // The next run prints the only JSON document.
  if (!options.run && options.json === true) return;
  if (changes.isDryRun || !options.run) reportChanges(changes, notes, options);
  else if (needsForeground) await runInForeground(outcome, options);
  else await reportAndWatch(outcome, options);
}

async function planFor(options: PlanOptions, paths: InstallPaths, units: readonly Service[]): Promise<Plan> {
  const token = options.token === "-" ? readFileSync(0, "utf8") : options.token;
  return await makePlan({ ...options, token }, paths, enabledServices(units)).catch((error: unknown) => {
    throw withEtcdSource(withSource(error, options.set ?? []), options);
  });
}

/** @param units Null without systemd. */
async function setUp(
  plan: Plan,
  {
    paths,
    units,
    changes,
  }: { readonly paths: InstallPaths; readonly units: readonly Service[] | null; readonly changes: Changes },
  archives: readonly string[],
): Promise<Pick<Outcome, "script" | "notes"> & { readonly isChanged: boolean }> {
  const server = invitingServer(plan);
  const given = server === null ? {} : givenArchives(archives, runningInstallDir);
  const installation = installBuild(paths, changes);
  // Secrets first: settings that name a missing file would stop the next run.
  const written = [
    ...[...plan.secrets].map(([path, text]) => changes.write(path, text, 0o600)),
    plan.ca !== undefined && changes.write(paths.ca, plan.ca, 0o644),
    changes.write(paths.settings, plan.settings, 0o644),
  ];
  if (plan.server !== null)
    changes.write(paths.serverName, `RINGRIFT_NODE_ID=${plan.server.nodeId}\n`, 0o644);
  const isChanged = installation.isNew || written.includes(true);
  const notes =
    units === null
      ? []
      : await startServices(plan, units, { installDir: installation.directory, isChanged }, changes);
  const downloads = {
    directory: paths.downloads,
    installDir: changes.isDryRun ? runningInstallDir : installation.directory,
    given,
  };
  const script =
    server === null
      ? null
      : publishDownloads(
          { ...downloads, server: advertisedUrl(server).origin, ca: plan.ca ?? caOf(server) },
          changes,
        );
  return { script, notes, isChanged };
}

function pathsFor({ foreground = false, dryRun = false, join, token, caHash }: UpOptions): InstallPaths {
  if ((token ?? caHash) !== undefined && join === undefined)
    throw new RingRiftError(
      `${token === undefined ? "--ca-hash" : "--token"} requires --join with a server address.`,
      { code: "ADDRESS_NEEDED" },
    );
  if (isRoot() || (dryRun && !foreground)) return systemPaths;
  if (foreground) return userPaths();
  if (!hasSystemd()) throw noSystemd();
  throw new RingRiftError("Installing services requires root.", {
    code: "SERVER_DENIED",
    nextStep: "Use sudo. Without root, add --foreground.",
  });
}

function noSystemd(): RingRiftError {
  return new RingRiftError("Cannot install services: systemd is not running on this host.", {
    code: "NO_SYSTEMD",
    nextStep: "Add --foreground to run without systemd.",
  });
}

/** @throws RingRiftError if the services are not running and `--foreground` is missing */
async function runsInForeground(plan: Plan, { foreground = false }: UpOptions): Promise<boolean> {
  const running = switchesTls(plan) ? { ...plan, server: plan.previousServer } : plan;
  const isRunning =
    plan.wasSetUp && !(await Promise.all(configsOf(running).map(readinessProblems))).includes(null);
  if (!isRunning && !foreground) throw noSystemd();
  return isRunning;
}

/** A package manager upgrades its own installation, and `install.sh` installs the build that it downloaded. */
function upgradesFromServers({ join, noSecure }: UpOptions, { server }: Plan): boolean {
  return (
    runningInstallDir === systemPaths.installDir && server === null && join === undefined && noSecure !== true
  );
}

async function reportAndWatch(outcome: Outcome, output: OutputOptions): Promise<void> {
  const invitation = await report(outcome, output);
  const { server } = outcome.plan;
  const isInteractive = process.stdout.isTTY && process.stdin.isTTY && output.json !== true;
  if (server === null || invitation === null || !isInteractive) return;
  console.log("\nWaiting for hosts to join. Press Ctrl-C to exit; RingRift keeps running.");
  const shutdown = new AbortController();
  onShutdown(() => shutdown.abort());
  const tokenExpiry = AbortSignal.timeout(Math.round(invitation.endsAt * 1000 - Date.now()));
  await showJoinedNodes(server, AbortSignal.any([shutdown.signal, tokenExpiry]));
}
