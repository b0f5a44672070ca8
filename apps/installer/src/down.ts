import { existsSync, lstatSync, readdirSync } from "node:fs";
import { dirname, join } from "node:path";
import { learntServers, loadConfig, type NodeAgentConfig } from "@ringrift/config";
import { RingRiftError } from "@ringrift/protocol";
import { shellWord } from "@ringrift/protocol/internal";
import { linksInto, ofDebian, ofNpm } from "./distribution/installed-builds.ts";
import { etcdCopies } from "./etcd/etcd-options.ts";
import { Changes, isThere } from "./host/changes.ts";
import { isRoot, legacyProgram, type Places, systemPlaces, userPlaces } from "./host/install-paths.ts";
import { lockHost } from "./host/lock.ts";
import { run, tryToRun } from "./host/run-command.ts";
import { isOurUser, user } from "./host/service-user.ts";
import { isOwnEntry } from "./plan/server-list.ts";
import { configOf } from "./plan/service-config.ts";
import { readSettingsText, valuesIn } from "./plan/settings-text.ts";
import { runningDaemons, whatIsMissing } from "./status/service-status.ts";
import {
  driveUnits,
  hasSystemd,
  isInUse,
  maintenanceUnits,
  processesOf,
  type Service,
  services,
  setBootStart,
  type Unit,
  unitFile,
  unitWithDaemons,
} from "./systemd/services.ts";

interface DownOptions {
  readonly data?: boolean;
  readonly dryRun?: boolean;
  readonly json?: boolean;
}

/** Takes away what `up` has made. Without `data`, all that `up` needs to bring the host back as it was stays. */
export async function down({ data = false, dryRun = false, json = false }: DownOptions): Promise<void> {
  const places = placesFor(dryRun);
  if (!dryRun) await lockHost();
  const all = places === systemPlaces && hasSystemd() ? services() : [];
  const agent = agentOf(places);
  await needNoWork(agent, all);
  const changes = new Changes(dryRun, json ? () => {} : console.log);
  const forCluster = all.some(isInUse) ? clusterNotes(agent, all, places) : [];
  // The agent first, so that it can say goodbye to a server that still listens.
  for (const { name, isEnabled } of all.filter(isInUse).toReversed())
    changes.make(`stop ${name}`, () => {
      if (isEnabled) setBootStart("disable", name);
      run("systemctl", "stop", name);
    });
  const helpers = all.length > 0 ? [...driveUnits(), ...maintenanceUnits()] : [];
  for (const { name } of helpers.filter(({ isActive }) => isActive))
    changes.make(`stop ${name}`, () => run("systemctl", "stop", name));
  // Workers exit by themselves once the agent is gone. This waits for their tests to stop.
  if (!dryRun && all.length > 0) tryToRun("systemctl", "stop", "ringrift-maintenance@*");
  const units = [...all, ...helpers];
  changes.remove(...units.filter(({ isMasked }) => !isMasked).map(unitFile));
  if (data) removeData(places, units, changes);
  // No reload: it can revoke GPUs from containers, and a stopped unit that systemd still remembers is harmless.
  if (!dryRun && all.length > 0) tryToRun("systemctl", "reset-failed", "ringrift-*");
  const notes = [
    ...(changes.made.length === 0 ? ["Nothing to remove on this host."] : []),
    ...(data ? packageNotes() : keptNotes(places)),
    ...forCluster,
  ];
  if (json) console.log(JSON.stringify({ schema: "ringrift.down/1", changes: changes.made, notes }, null, 2));
  else for (const note of notes) console.log(note);
}

/** What the cluster must be told if this host does not come back. */
function clusterNotes(
  agent: NodeAgentConfig | null,
  all: readonly Service[],
  places: Places,
): readonly string[] {
  if (agent === null) return [];
  const servers = learntServers({ dataDir: places.data, servers: agent.servers });
  const isServer = all.some((each) => each.app === "health-server" && isInUse(each));
  const name = isServer ? listedServer(servers, places) : null;
  if (name !== null && servers.length === 1) return [];
  const steps = [
    ...(name === null ? [] : [`servers remove ${shellWord(name)}`]),
    `forget ${shellWord(agent.nodeId)}`,
  ];
  return steps.map((step) => `To remove this host from the cluster, run on a server: sudo ringrift ${step}`);
}

/** The name of this host's server; null where the list does not have it. */
function listedServer(servers: readonly string[], places: Places): string | null {
  try {
    const settings = readSettingsText(places.settings) ?? "";
    const { nodeId, port } = configOf("health-server", { settings }, places, {
      only: ["nodeId", "healthServerPort"],
    });
    const { healthServerHost: host = "0.0.0.0" } = valuesIn(settings);
    return servers.some((entry) => isOwnEntry(entry, { host, port, nodeId })) ? nodeId : null;
  } catch {
    return null;
  }
}

function placesFor(dryRun: boolean): Places {
  if (isRoot()) return systemPlaces;
  if (isThere(userPlaces().settings)) return userPlaces();
  if (dryRun) return systemPlaces;
  throw new RingRiftError("Removing services requires root.", {
    code: "SERVER_DENIED",
    nextStep: "Use sudo.",
  });
}

/** Null without settings. A mistake in them must not keep people from removing all. */
function agentOf({ settings }: Places): NodeAgentConfig | null {
  const only = ["nodeId", "servers", "agentHost", "agentPort", "apiTokenFile"];
  try {
    return loadConfig("node-agent", { flags: { config: settings }, env: {}, only, withoutCredentials: true });
  } catch {
    return null;
  }
}

/** Daemons are people's work, and a program in the foreground would write its files again. */
async function needNoWork(agent: NodeAgentConfig | null, all: readonly Service[]): Promise<void> {
  const stopped = all.find(({ name, pid }) => name === unitWithDaemons && pid === 0);
  if (stopped !== undefined && processesOf(stopped).length > 0)
    throw new RingRiftError("The agent is stopped, but its daemons are still running. Nothing was removed.", {
      code: "DAEMONS_RUN",
      nextStep: `When it is safe to terminate them, run: sudo systemctl kill ${unitWithDaemons}`,
    });
  if (agent === null) return;
  const daemons = await runningDaemons(agent);
  if (daemons.length > 0)
    throw new RingRiftError(
      `Supervised daemons are still running: ${daemons.join(", ")}. Nothing was removed.`,
      {
        code: "DAEMONS_RUN",
        nextStep: `When it is safe to do so, stop each daemon: sudo ringrift daemon stop ${shellWord(daemons[0] ?? "NAME")}`,
      },
    );
  if (!all.some(({ startedAtMs }) => startedAtMs !== null) && (await whatIsMissing(agent)) !== null)
    throw new RingRiftError(
      `An agent is running outside systemd on port ${agent.port}. Nothing was removed.`,
      {
        code: "RUNS_IN_FOREGROUND",
        nextStep: "Stop it with Ctrl-C, or with: pkill -f ringrift/dist/ringrift",
      },
    );
}

function removeData(places: Places, all: readonly Unit[], changes: Changes): void {
  const ofSystem = places === systemPlaces;
  const { settings, keys, apiToken, serverName, downloads, data, prefix } = places;
  // A folder that is a link may hold more than our files.
  const ours = [
    settings,
    keys,
    apiToken,
    places.ca,
    places.caKey,
    ...Object.values(etcdCopies).map((name) => join(places.settingsFolder, name)),
    serverName,
    downloads,
    join(data, "health-server"),
    join(data, "node-agent"),
    join(data, "evidence"),
  ];
  changes.remove(...ours.filter((path) => isThere(path) && lstatSync(dirname(path)).isSymbolicLink()));
  changes.remove(
    places.settingsFolder,
    places.data,
    ...(ofSystem ? ["/run/ringrift"] : []),
    ...all.map((each) => `${unitFile(each)}.d`),
  );
  if (ofSystem && isOurUser()) changes.make(`remove the user ${user}`, () => run("userdel", user));
  // Of an install.sh that was killed.
  const lib = join(prefix, "lib");
  const unpacked = (existsSync(lib) ? readdirSync(lib) : []).filter((name) =>
    /^\.ringrift-\w{6}$/.test(name),
  );
  const copies = [...(ofSystem ? [legacyProgram] : []), places.program];
  changes.remove(
    ...copies.flatMap((copy) => [...linksInto(copy, places), copy]),
    ...unpacked.map((name) => join(lib, name)),
  );
}

function keptNotes({ settingsFolder, data }: Places): readonly string[] {
  if (!isThere(settingsFolder)) return [];
  return [
    `Kept the binaries, ${settingsFolder} and ${data}. Run \`ringrift up\` to reuse them, or \`ringrift down --data\` to remove them.`,
  ];
}

function packageNotes(): readonly string[] {
  if (existsSync(join(ofDebian, "bin")))
    return ["The Debian package is still installed. To remove it: sudo apt purge ringrift"];
  return ofNpm.some(isThere)
    ? ["The npm package is still installed. To remove it: sudo npm uninstall --global ringrift"]
    : [];
}
