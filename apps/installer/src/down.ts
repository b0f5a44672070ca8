import { existsSync, lstatSync, readdirSync } from "node:fs";
import { dirname, join } from "node:path";
import { loadConfig, type NodeAgentConfig } from "@ringrift/config";
import { learntServers } from "@ringrift/config/internal";
import { RingRiftError } from "@ringrift/protocol";
import { shellWord } from "@ringrift/protocol/internal";
import { debianInstallDir, linksInto, npmInstallDirs } from "./distribution/installed-builds.ts";
import { etcdCopies } from "./etcd/etcd-options.ts";
import { Changes, entryExists } from "./host/changes.ts";
import { type InstallPaths, isRoot, legacyInstallDir, systemPaths, userPaths } from "./host/install-paths.ts";
import { lockHost } from "./host/lock.ts";
import { run, tryToRun } from "./host/run-command.ts";
import { isInstallerUser, user } from "./host/service-user.ts";
import { isOwnEntry } from "./plan/server-list.ts";
import { configOf } from "./plan/service-config.ts";
import { readSettingsText, valuesIn } from "./plan/settings-text.ts";
import { readinessProblems, runningDaemons } from "./status/service-status.ts";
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

/** Uninstalls the services. Without `data`, it keeps everything that `up` needs to restore the host. */
export async function down({ data = false, dryRun = false, json = false }: DownOptions): Promise<void> {
  const paths = pathsFor(dryRun);
  if (!dryRun) await lockHost();
  const all = paths === systemPaths && hasSystemd() ? services() : [];
  const agent = agentOf(paths);
  await assertNothingRunning(agent, all);
  const changes = new Changes(dryRun, json ? () => {} : console.log);
  const forCluster = all.some(isInUse) ? clusterNotes(agent, all, paths) : [];
  // The agent stops first, so that it can notify a server that is still listening.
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
  if (data) removeData(paths, units, changes);
  // No reload: it can revoke GPUs from containers, and a stopped unit that systemd still remembers is harmless.
  if (!dryRun && all.length > 0) tryToRun("systemctl", "reset-failed", "ringrift-*");
  const notes = [
    ...(changes.made.length === 0 ? ["Nothing to remove on this host."] : []),
    ...(data ? packageNotes() : keptNotes(paths)),
    ...forCluster,
  ];
  if (json) console.log(JSON.stringify({ schema: "ringrift.down/1", changes: changes.made, notes }, null, 2));
  else for (const note of notes) console.log(note);
}

/** The commands that remove this host from the cluster permanently. */
function clusterNotes(
  agent: NodeAgentConfig | null,
  all: readonly Service[],
  paths: InstallPaths,
): readonly string[] {
  if (agent === null) return [];
  const servers = learntServers({ dataDir: paths.data, servers: agent.servers });
  const isServer = all.some((each) => each.app === "health-server" && isInUse(each));
  const name = isServer ? listedServer(servers, paths) : null;
  if (name !== null && servers.length === 1) return [];
  const steps = [
    ...(name === null ? [] : [`servers remove ${shellWord(name)}`]),
    `forget ${shellWord(agent.nodeId)}`,
  ];
  return steps.map((step) => `To remove this host from the cluster, run on a server: sudo ringrift ${step}`);
}

/** The name of this host's server; null if it is not in the server list. */
function listedServer(servers: readonly string[], paths: InstallPaths): string | null {
  try {
    const settings = readSettingsText(paths.settings) ?? "";
    const { nodeId, port } = configOf("health-server", { settings }, paths, {
      only: ["nodeId", "healthServerPort"],
    });
    const { healthServerHost: host = "0.0.0.0" } = valuesIn(settings);
    return servers.some((entry) => isOwnEntry(entry, { host, port, nodeId })) ? nodeId : null;
  } catch {
    return null;
  }
}

function pathsFor(dryRun: boolean): InstallPaths {
  if (isRoot()) return systemPaths;
  if (entryExists(userPaths().settings)) return userPaths();
  if (dryRun) return systemPaths;
  throw new RingRiftError("Removing services requires root.", {
    code: "SERVER_DENIED",
    nextStep: "Use sudo.",
  });
}

/** Null without a valid configuration, which must not prevent uninstalling. */
function agentOf({ settings }: InstallPaths): NodeAgentConfig | null {
  const only = ["nodeId", "servers", "agentHost", "agentPort", "apiTokenFile"];
  try {
    return loadConfig("node-agent", { flags: { config: settings }, env: {}, only, withoutCredentials: true });
  } catch {
    return null;
  }
}

/** Daemons are user workloads, and a foreground service would recreate its files. */
async function assertNothingRunning(agent: NodeAgentConfig | null, all: readonly Service[]): Promise<void> {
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
  if (!all.some(({ startedAtMs }) => startedAtMs !== null) && (await readinessProblems(agent)) !== null)
    throw new RingRiftError(
      `An agent is running outside systemd on port ${agent.port}. Nothing was removed.`,
      {
        code: "RUNS_IN_FOREGROUND",
        nextStep: "Stop it with Ctrl-C, or with: pkill -f ringrift/dist/ringrift",
      },
    );
}

function removeData(paths: InstallPaths, all: readonly Unit[], changes: Changes): void {
  const isSystemWide = paths === systemPaths;
  const { settings, keys, apiToken, serverName, downloads, data, prefix } = paths;
  // A symlinked directory may also hold unrelated files.
  const installed = [
    settings,
    keys,
    apiToken,
    paths.ca,
    paths.caKey,
    ...Object.values(etcdCopies).map((name) => join(paths.configDirectory, name)),
    serverName,
    downloads,
    join(data, "health-server"),
    join(data, "node-agent"),
    join(data, "evidence"),
  ];
  changes.remove(
    ...installed.filter((path) => entryExists(path) && lstatSync(dirname(path)).isSymbolicLink()),
  );
  changes.remove(
    paths.configDirectory,
    paths.data,
    ...(isSystemWide ? ["/run/ringrift"] : []),
    ...all.map((each) => `${unitFile(each)}.d`),
  );
  if (isSystemWide && isInstallerUser()) changes.make(`remove the user ${user}`, () => run("userdel", user));
  // Left behind by an interrupted install.sh.
  const lib = join(prefix, "lib");
  const unpacked = (existsSync(lib) ? readdirSync(lib) : []).filter((name) =>
    /^\.ringrift-\w{6}$/.test(name),
  );
  const copies = [...(isSystemWide ? [legacyInstallDir] : []), paths.installDir];
  changes.remove(
    ...copies.flatMap((copy) => [...linksInto(copy, paths), copy]),
    ...unpacked.map((name) => join(lib, name)),
  );
}

function keptNotes({ configDirectory, data }: InstallPaths): readonly string[] {
  if (!entryExists(configDirectory)) return [];
  return [
    `Kept the binaries, ${configDirectory} and ${data}. Run \`ringrift up\` to reuse them, or \`ringrift down --data\` to remove them.`,
  ];
}

function packageNotes(): readonly string[] {
  if (existsSync(join(debianInstallDir, "bin")))
    return ["The Debian package is still installed. To remove it: sudo apt purge ringrift"];
  return npmInstallDirs.some(entryExists)
    ? ["The npm package is still installed. To remove it: sudo npm uninstall --global ringrift"]
    : [];
}
