import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { RingRiftError } from "@ringrift/protocol";
import { npmInstallDirs, runningInstallDir } from "../distribution/installed-builds.ts";
import { type Changes, fileExists, textOf } from "../host/changes.ts";
import { run } from "../host/run-command.ts";
import { reloadRisk } from "./gpu-containers.ts";
import { dropInsOf, isOlderThan, propertiesOf, type Unit, unitFile } from "./services.ts";
import { hasSameDirectives, unitText } from "./unit-text.ts";

/** Exists while services run with outdated unit definitions. A reboot loads the new ones and clears /run. */
const pendingMarker = "/run/ringrift/reload-pending";

export interface InstalledUnits {
  /** systemd has definitions that the running services do not use yet. */
  readonly needsRestart: boolean;
  readonly notes: readonly string[];
}

/**
 * Writes the unit files. systemd loads a new unit on demand, so it is reloaded only if it holds an outdated definition, and never
 * while that could revoke GPUs from containers.
 *
 * @param used Those of `all` that this host runs, or can switch to.
 */
export function installUnits(
  { all, used }: { readonly all: readonly Unit[]; readonly used: readonly Unit[] },
  installDir: string,
  changes: Changes,
): InstalledUnits {
  const wasPending = fileExists(pendingMarker);
  const written = writeUnits(all, installDir, changes);
  if (!used.some((unit) => isOutdated(unit, written.includes(unit), wasPending, changes.isDryRun)))
    return finishReload(wasPending, changes);
  if (!changes.isDryRun) {
    mkdirSync(dirname(pendingMarker), { recursive: true });
    writeFileSync(pendingMarker, "");
  }
  const risk = reloadRisk();
  if (risk !== null) return deferReload(risk, used, changes);
  changes.make("reload systemd to apply the changed units", () => run("systemctl", "daemon-reload"));
  return finishReload(true, changes);
}

function finishReload(needsRestart: boolean, { isDryRun }: Changes): InstalledUnits {
  if (!isDryRun) rmSync(pendingMarker, { force: true });
  return { needsRestart, notes: [] };
}

function deferReload(risk: string, used: readonly Unit[], { isDryRun }: Changes): InstalledUnits {
  const problem = `The systemd reload ${isDryRun ? "would be" : "is"} deferred: ${risk}, and a reload can revoke GPUs from running containers.`;
  const nextStep =
    "Run `sudo ringrift up` again when no container uses GPUs. The next reboot also applies the units.";
  const missing = isDryRun ? undefined : used.find(isCachedAsMissing);
  if (missing !== undefined)
    throw new RingRiftError(`${problem} systemd cannot start ${missing.name} without it.`, {
      code: "SERVICE_FAILED",
      nextStep: "Run `sudo ringrift up` again when no container uses GPUs.",
    });
  return {
    needsRestart: false,
    notes: [`${problem} The services keep their previous unit settings. ${nextStep}`],
  };
}

/** @returns the units whose files changed */
function writeUnits(all: readonly Unit[], installDir: string, changes: Changes): readonly Unit[] {
  const systemdVersion = Number(/\d+/.exec(run("systemctl", "--version"))?.[0]);
  const host = { systemdVersion, isNpm: npmInstallDirs.includes(installDir) };
  return all.filter((unit) => {
    const shipped = readFileSync(join(runningInstallDir, "deploy/systemd", basename(unitFile(unit))), "utf8");
    const text = unitText(shipped, host);
    // Any write makes systemd require a reload, which a changed comment does not justify.
    if (unit.isMasked || hasSameDirectives(textOf(unitFile(unit)) ?? "", text)) return false;
    return changes.write(unitFile(unit), text, 0o644);
  });
}

function isOutdated(unit: Unit, isWritten: boolean, wasPending: boolean, isDryRun: boolean): boolean {
  if (unit.isMasked) return false;
  if (!unit.isLoaded) return !isDryRun && isCachedAsMissing(unit);
  if (isWritten) return true;
  const { NeedDaemonReload, DropInPaths = "" } = propertiesOf(unit.name, "NeedDaemonReload", "DropInPaths");
  const dropIns = dropInsOf(unit);
  // NeedDaemonReload misses a new drop-in directory.
  if (dropIns.some((path) => textOf(path) && !DropInPaths.includes(`/${basename(path)}`))) return true;
  if (NeedDaemonReload !== "yes") return false;
  // Recent versions set it for every unit after anyone's `enable --no-reload`.
  if (propertiesOf("init.scope", "NeedDaemonReload").NeedDaemonReload !== "yes") return true;
  const files = [unitFile(unit), `${unitFile(unit)}.d`, ...dropIns];
  return wasPending || (unit.startedAtMs !== null && isOlderThan(unit, files));
}

/** Older versions do not look again for a unit that another unit referred to before it existed. */
function isCachedAsMissing({ name }: Unit): boolean {
  return propertiesOf(name, "LoadState").LoadState === "not-found";
}
