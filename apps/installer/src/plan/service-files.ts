import { join } from "node:path";
import { type ConfigFile, type FileReport, inspectConfigFiles } from "@ringrift/program/internal";
import { fileExists, textOf } from "../host/changes.ts";
import { type InstallPaths, isRoot } from "../host/install-paths.ts";
import { dropInsOf, dropInVariables, isInUse, type Service, unitWithDaemons } from "../systemd/services.ts";
import { configsOf, type Plan } from "./plan.ts";
import type { ServiceConfig } from "./service-config.ts";

interface FilesModule {
  configFiles(config: ServiceConfig, env: NodeJS.ProcessEnv): ConfigFile[];
}

/** The service's own loaders, which are next to this file in the release bundle. */
export async function filesOf(config: ServiceConfig, env: NodeJS.ProcessEnv): Promise<ConfigFile[]> {
  const files: FilesModule = await import(new URL(`${config.program}-files.js`, import.meta.url).href);
  return files.configFiles(config, env);
}

/** The files that the planned services would load, with the settings of their units. */
export async function plannedFiles(
  plan: Plan,
  paths: InstallPaths,
  units: readonly Service[],
): Promise<ConfigFile[]> {
  const lists = configsOf(plan).map((config) => {
    const unit = units.find((each) => each.app === config.program && isInUse(each));
    if (unit === undefined) return filesOf(config, {});
    const daemons = passesDaemonsFile(unit)
      ? { daemonsFile: join(paths.configDirectory, "daemons.yaml") }
      : {};
    return filesOf({ ...config, ...daemons }, dropInVariables(unit));
  });
  return (await Promise.all(lists)).flat();
}

/** Omits the files that the plan replaces, which it has validated, and those that only root can read in a dry run. */
export function inspectKeptFiles(files: readonly ConfigFile[], plan: Plan, paths: InstallPaths): FileReport {
  const isSkipped = (path: string | null): boolean =>
    path !== null &&
    (plan.secrets.has(path) ||
      (path === paths.ca && plan.ca !== undefined) ||
      (!isRoot() && fileExists(path) && textOf(path) === null));
  return inspectConfigFiles(files.filter((file) => !file.paths.some(isSkipped)));
}

function passesDaemonsFile(unit: Service): boolean {
  return (
    unit.name === unitWithDaemons &&
    !dropInsOf(unit).some((file) => /^\s*ExecStart=/m.test(textOf(file) ?? ""))
  );
}
