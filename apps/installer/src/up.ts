import { readFileSync } from "node:fs";
import { RingRiftError } from "@ringrift/protocol";
import { fillDownloads, givenArchives } from "./distribution/downloads.ts";
import { installProgram, thisProgram } from "./distribution/installed-builds.ts";
import { followServer } from "./distribution/node-upgrade.ts";
import { withEtcdSource } from "./etcd/etcd-options.ts";
import { preflightEtcd } from "./etcd/etcd-preflight.ts";
import { runInForeground } from "./foreground/foreground.ts";
import { onEnd } from "./foreground/shutdown.ts";
import { Changes } from "./host/changes.ts";
import { isRoot, type Places, systemPlaces, userPlaces } from "./host/install-paths.ts";
import { lockHost } from "./host/lock.ts";
import { needPorts } from "./network/service-ports.ts";
import { configsOf, invitingServer, makePlan, type Plan, switchesTls, type Wishes } from "./plan/plan.ts";
import { caOf, ownEntry } from "./plan/service-config.ts";
import { withSource } from "./plan/settings-text.ts";
import { confirm } from "./secure/confirmation.ts";
import { preflightSecureMode } from "./secure/preflight.ts";
import { showArrivals } from "./status/initial-status.ts";
import { type Manner, type Outcome, report, reportChanges } from "./status/report.ts";
import { whatIsMissing } from "./status/service-status.ts";
import { addedVariables, hasSystemd, isInUse, type Service, services } from "./systemd/services.ts";
import { needReadableSecrets, startServices } from "./systemd/start-services.ts";

interface UpOptions extends Wishes, Manner {
  readonly archive?: readonly string[];
  readonly foreground?: boolean;
  readonly dryRun?: boolean;
  /** False: set up for the foreground, but do not run. */
  readonly run: boolean;
}

/** Makes this host a server or a node. It changes nothing before it knows that the settings are good and the token is right. */
export async function up(options: UpOptions): Promise<void> {
  // All users of the host may run the commands and read the settings.
  process.umask(0o022);
  const places = placesFor(options);
  const release = options.dryRun === true ? () => {} : await lockHost();
  const units = options.foreground === true || !hasSystemd() ? null : services();
  const plan = await planFor(options, places, units ?? []);
  const changes = new Changes(options.dryRun === true, options.json === true ? () => {} : console.log);
  const runsAlready = units === null && (await runsInForeground(plan, options));
  const followed =
    units !== null && followsServer(options, plan) ? await followServer(plan, changes, release) : [];
  if (followed === true) return changes.isDry ? reportChanges(changes, [], options) : undefined;
  if (!runsAlready) await needPorts(plan, units, options);
  if (units !== null) needReadableSecrets(plan, units);
  const etcdNotes = await preflightEtcd(plan, options, places);
  const secureNotes = await confirmSecureMode(plan, options, places);

  const { script, isChanged, notes } = await setUp(plan, { places, units, changes }, options.archive ?? []);
  release();
  const stale =
    runsAlready && isChanged ? ["RingRift is already running. Changes take effect after a restart."] : [];
  const outcome = {
    plan,
    places,
    changes,
    script,
    isService: units !== null,
    notes: [...plan.notes, ...etcdNotes, ...secureNotes, ...followed, ...notes, ...stale],
  };
  await finish(outcome, options, units === null && !runsAlready);
}

/** @returns the next steps */
async function confirmSecureMode(plan: Plan, options: UpOptions, places: Places): Promise<readonly string[]> {
  const { warning, notes } = await preflightSecureMode(plan, options, places);
  if (options.dryRun === true) return warning;
  if (warning.length > 0) await confirm(warning, options.yes === true);
  return notes;
}

/** @param isToRun Nobody else runs the programs. */
async function finish(outcome: Outcome, options: UpOptions, isToRun: boolean): Promise<void> {
  const { changes, notes } = outcome;
  // The run that follows prints the one JSON text.
  if (!options.run && options.json === true) return;
  if (changes.isDry || !options.run) reportChanges(changes, notes, options);
  else if (isToRun) await runInForeground(outcome, options);
  else await reportAndWatch(outcome, options);
}

async function planFor(wishes: Wishes, places: Places, units: readonly Service[]): Promise<Plan> {
  const token = wishes.token === "-" ? readFileSync(0, "utf8") : wishes.token;
  const enabled = new Map(units.filter(isInUse).map((each) => [each.app, addedVariables(each)]));
  return await makePlan({ ...wishes, token }, places, enabled).catch((error: unknown) => {
    throw withEtcdSource(withSource(error, wishes.set ?? []), wishes);
  });
}

/** @param units Null where systemd is not to run the programs. */
async function setUp(
  plan: Plan,
  {
    places,
    units,
    changes,
  }: { readonly places: Places; readonly units: readonly Service[] | null; readonly changes: Changes },
  archives: readonly string[],
): Promise<Pick<Outcome, "script" | "notes"> & { readonly isChanged: boolean }> {
  const server = invitingServer(plan);
  const given = server === null ? {} : givenArchives(archives, thisProgram);
  const program = installProgram(places, changes);
  // Secrets first: settings that name a missing file would stop the next run.
  const written = [
    ...[...plan.secrets].map(([path, text]) => changes.write(path, text, 0o600)),
    plan.ca !== undefined && changes.write(places.ca, plan.ca, 0o644),
    changes.write(places.settings, plan.settings, 0o644),
  ];
  if (plan.server !== null)
    changes.write(places.serverName, `RINGRIFT_NODE_ID=${plan.server.nodeId}\n`, 0o644);
  const isChanged = program.isNew || written.includes(true);
  const notes =
    units === null ? [] : await startServices(plan, units, { program: program.folder, isChanged }, changes);
  const downloads = {
    folder: places.downloads,
    program: changes.isDry ? thisProgram : program.folder,
    given,
  };
  const script =
    server === null
      ? null
      : fillDownloads(
          { ...downloads, server: ownEntry(server).origin, ca: plan.ca ?? caOf(server) },
          changes,
        );
  return { script, notes, isChanged };
}

function placesFor({ foreground = false, dryRun = false, join, token, caHash }: UpOptions): Places {
  if ((token ?? caHash) !== undefined && join === undefined)
    throw new RingRiftError(
      `${token === undefined ? "--ca-hash" : "--token"} requires --join with a server address.`,
      { code: "ADDRESS_NEEDED" },
    );
  if (isRoot() || (dryRun && !foreground)) return systemPlaces;
  if (foreground) return userPlaces();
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

/** @throws RingRiftError where it does not, and is not to */
async function runsInForeground(plan: Plan, { foreground = false }: UpOptions): Promise<boolean> {
  const running = switchesTls(plan) ? { ...plan, server: plan.previousServer } : plan;
  const runs = plan.wasSetUp && !(await Promise.all(configsOf(running).map(whatIsMissing))).includes(null);
  if (!runs && !foreground) throw noSystemd();
  return runs;
}

/** A package manager upgrades its own copy, and `install.sh` brings the one that it has. */
function followsServer({ join, noSecure }: UpOptions, { server }: Plan): boolean {
  return thisProgram === systemPlaces.program && server === null && join === undefined && noSecure !== true;
}

async function reportAndWatch(outcome: Outcome, manner: Manner): Promise<void> {
  const invitation = await report(outcome, manner);
  const { server } = outcome.plan;
  const isPersonThere = process.stdout.isTTY && process.stdin.isTTY && manner.json !== true;
  if (server === null || invitation === null || !isPersonThere) return;
  console.log("\nWaiting for hosts to join. Press Ctrl-C to exit; RingRift keeps running.");
  const end = new AbortController();
  onEnd(() => end.abort());
  const tokenEnds = AbortSignal.timeout(Math.round(invitation.endsAt * 1000 - Date.now()));
  await showArrivals(server, AbortSignal.any([end.signal, tokenEnds]));
}
