import { resolve } from "node:path";
import { ConfigError, type ConfigInput, loadConfig } from "@ringrift/config";
import { settingsOf } from "@ringrift/config/internal";
import { type ConfigFile, inspectConfigFiles } from "@ringrift/program/internal";
import { RingRiftError } from "@ringrift/protocol";
import { errorText } from "@ringrift/protocol/internal";
import { isRoot, systemPaths } from "./host/install-paths.ts";
import { configsOf, makePlan } from "./plan/plan.ts";
import { type App, keyringIn, type ServiceConfig } from "./plan/service-config.ts";
import { filesOf, plannedFiles } from "./plan/service-files.ts";
import { enabledServices, hasSystemd, services } from "./systemd/services.ts";

interface Loaded {
  readonly configs: readonly ServiceConfig[];
  readonly files: readonly ConfigFile[];
}

/**
 * Loads every file that this host's services would load.
 *
 * @param file The configuration file; undefined if there is none.
 * @throws RingRiftError `CONFIG_INVALID` with all problems
 */
export async function checkConfig(
  file: string | undefined,
): Promise<{ readonly paths: readonly string[]; readonly warnings: readonly string[] }> {
  const { configs, files } = (await ofUnits(file)) ?? (await ofSettings(file));
  const { paths, warnings, problems } = inspectConfigFiles(files);
  if (problems.length > 0)
    throw new RingRiftError(problems.map(({ text }) => text).join("\n\n"), { code: "CONFIG_INVALID" });
  const tokens = configs.flatMap(({ apiTokenFile, viewerTokenFile }) => [apiTokenFile, viewerTokenFile]);
  return {
    paths: [...new Set([file, ...tokens, ...paths].filter((path) => path != null))],
    warnings: [...configs.flatMap((config) => config.warnings), ...warnings],
  };
}

/** The enabled units with their drop-ins, as `ringrift up` sees them. Null if no unit reads this file. */
async function ofUnits(file: string | undefined): Promise<Loaded | null> {
  if (file === undefined || resolve(file) !== systemPaths.settings || !isRoot() || !hasSystemd()) return null;
  const units = services();
  const enabled = enabledServices(units);
  if (enabled.size === 0) return null;
  const plan = await makePlan({}, systemPaths, enabled).catch((error: unknown) => {
    const nextStep = error instanceof RingRiftError ? error.nextStep : undefined;
    const message = error instanceof RingRiftError ? error.message : errorText(error);
    throw new RingRiftError(message, {
      code: "CONFIG_INVALID",
      ...(nextStep === undefined ? {} : { nextStep }),
    });
  });
  return { configs: configsOf(plan), files: await plannedFiles(plan, systemPaths, units) };
}

/** An agent, and a server if any of its own settings is present. A host with a node key cannot run one. */
async function ofSettings(file: string | undefined): Promise<Loaded> {
  const input = { flags: { config: file }, env: process.env, judgesTokens: true };
  const agent = loadPartial("node-agent", input);
  const isNode = keyringIn(agent.meshKeyFile)?.keys[0]?.kid.includes("/") === true;
  const configs =
    !isNode && hasServerSettings(input) ? [loadPartial("health-server", input), agent] : [agent];
  const files = (await Promise.all(configs.map((config) => filesOf(config, process.env)))).flat();
  // The CLI's own client certificate need not identify a node.
  const certificate = agent.meshTls?.certFile;
  const isOptional = ({ paths }: ConfigFile): boolean =>
    certificate !== undefined && paths.includes(certificate);
  return { configs, files: files.map((each) => (isOptional(each) ? asWarning(each) : each)) };
}

/** Flags may complete the file, or only the CLI may read it, so a setting that requires another is omitted with a warning. */
function loadPartial(app: App, input: ConfigInput): ServiceConfig {
  try {
    return loadConfig(app, input);
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    const given = settingsOf(app).filter(({ key }) => input.only?.includes(key) ?? true);
    const omitted = given.filter(({ key }) => error.problems.some((problem) => problem.key === key));
    if (
      omitted.length === 0 ||
      error.problems.some(({ kind }) => kind === "unreadable_secret" || kind === "unusable_file")
    )
      throw error;
    const only = given.filter((setting) => !omitted.includes(setting)).map(({ key }) => key);
    const config = loadPartial(app, { ...input, only });
    const warnings = error.problems.map(({ key, problem }) => `For ${app}, ${key} ${problem}`);
    return { ...config, warnings: [...warnings, ...config.warnings] };
  }
}

function asWarning(file: ConfigFile): ConfigFile {
  return {
    ...file,
    load: (warn) => {
      for (const { text } of inspectConfigFiles([file]).problems) warn(text);
    },
  };
}

function hasServerSettings(input: ConfigInput): boolean {
  const only = settingsOf("health-server").flatMap(({ key, programs }) =>
    programs.includes("node-agent") ? [] : key,
  );
  try {
    const { entries } = loadConfig("health-server", { ...input, only });
    return entries.some(({ setting, source }) => only.includes(setting.key) && source !== "default");
  } catch {
    // The defaults are valid.
    return true;
  }
}
