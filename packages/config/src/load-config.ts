import { join } from "node:path/posix";
import { HealthThresholds, type ThresholdName, type ThresholdValues } from "@ringrift/protocol";
import { errorText } from "@ringrift/protocol/internal";
import { judgeToken } from "./check-access.ts";
import { checkTogether } from "./check-together.ts";
import type { CliConfig, ConfigByProgram, ConfigEntry } from "./config.ts";
import { ConfigError, type ConfigProblem } from "./config-error.ts";
import { gatherValues } from "./gather-values.ts";
import { type Machine, thisMachine } from "./machine.ts";
import { withoutServiceVariables } from "./service-variables.ts";
import type { ProgramId } from "./setting.ts";

export interface ConfigInput {
  /** Options as given, by long name without dashes (`{ port: "0", config: "ringrift.yaml" }`). */
  readonly flags?: Readonly<Record<string, string | undefined>>;
  readonly env: Readonly<Record<string, string | undefined>>;
  /**
   * Judges also the values for the other programs, since they often share one file. A start does
   * not need it.
   */
  readonly judgesAll?: boolean;
  /** Also reads the token files, and reports empty or weak tokens. */
  readonly judgesTokens?: boolean;
  /** Keys of the settings that are needed. The others keep their default, and no mistake in them counts. */
  readonly only?: readonly string[];
  /** For a command of any user: the credentials that the YAML file names for the services need not be readable. */
  readonly withoutCredentials?: boolean;
  /** Default: the machine this runs on. */
  readonly machine?: Machine;
}

/**
 * The configuration of one program: flags before environment before YAML file before defaults.
 *
 * The file is a flat map. Its keys are the names of the variables in camel case, without `RINGRIFT_`.
 * Settings of other versions are refused by name.
 *
 * @throws ConfigError naming every unknown name and every bad value at once.
 *
 * @example
 * const config = loadConfig("health-server", { flags: { port: "0" }, env: process.env });
 * console.log(config.port, config.servers);
 */
export function loadConfig<P extends ProgramId>(program: P, input: ConfigInput): ConfigByProgram[P] {
  const machine = input.machine ?? thisMachine();
  const env = withoutServiceVariables(input.env);
  const gathered = gatherValues(program, input.flags ?? {}, env, machine, input.only);
  const problems = [...gathered.problems, ...(input.judgesAll === true ? gathered.problemsOfOthers : [])];
  const warnings = gathered.entries.flatMap((entry) => spareWarning(entry));
  for (const entry of gathered.entries) {
    if (entry.setting.kind === "root") problems.push(...rootProblems(entry, machine));
    if (entry.setting.kind !== "file" || typeof entry.value !== "string") continue;
    if (input.withoutCredentials === true && isCredentialOfFile(entry)) continue;
    const found = judgeFile(entry, entry.value, machine, input.judgesTokens);
    problems.push(...found.problems);
    warnings.push(...found.warnings);
  }
  const bad = new Set(problems.map((problem) => problem.key));
  problems.push(
    ...checkTogether(
      program,
      gathered.entries.filter((entry) => !bad.has(entry.setting.key)),
    ),
  );
  if (problems.length > 0) throw new ConfigError(problems);
  return build(program, gathered.entries, warnings) as ConfigByProgram[P];
}

function judgeFile(
  entry: ConfigEntry,
  path: string,
  machine: Machine,
  judgesTokens: boolean = false,
): { readonly problems: readonly ConfigProblem[]; readonly warnings: readonly string[] } {
  const { source, setting } = entry;
  const { key, secret } = setting;
  try {
    const mode = machine.fileMode(path);
    const octal = mode.toString(8).padStart(3, "0");
    const warning = `${key} (from ${source}): ${path} is accessible to other users (mode ${octal}); run chmod 600 on it.`;
    // Kubernetes makes a Secret 440 in a pod with fsGroup, and nobody can change that.
    const isOpen = (mode & 0o077) !== 0 && mode !== 0o440;
    const token = judgesTokens ? judgeToken(entry, path, machine) : { problems: [], warnings: [] };
    return { ...token, warnings: [...(secret && isOpen ? [warning] : []), ...token.warnings] };
  } catch (error) {
    // The system's message repeats the path, which may be a secret given by mistake.
    const why = secret ? "failed to read" : `failed to read (${errorText(error)})`;
    const problem = `${why}; expected the path to a readable file`;
    const shown = secret
      ? ({ value: "****", kind: "unreadable_secret" } as const)
      : ({ value: path, kind: "unusable_file" } as const);
    return { problems: [{ key, source, problem, ...shown }], warnings: [] };
  }
}

function isCredentialOfFile({ setting, source }: ConfigEntry): boolean {
  const isOfFile = source !== setting.env && source !== `--${setting.flag}`;
  return isOfFile && (setting.secret === true || setting.key === "meshTlsCertFile");
}

function spareWarning({ setting, source, value }: ConfigEntry): string[] {
  if (setting.key !== "dataDir" || source !== "default" || !/\/ringrift-\d+[^/]*$/.test(String(value)))
    return [];
  return [
    `No writable home directory; storing data in ${value}. Set RINGRIFT_DATA_DIR to persist data across reboots.`,
  ];
}

/** Without the host's proc no check could say anything. */
function rootProblems({ setting, value, source }: ConfigEntry, machine: Machine): ConfigProblem[] {
  if (typeof value !== "string" || value === "/") return [];
  let why = "directory is empty";
  try {
    if (machine.countEntries(join(value, "proc")) > 0) return [];
  } catch (error) {
    why = `failed to read (${errorText(error)})`;
  }
  const problem = `${join(value, "proc")}: ${why}; in a container, mount the host's root file system recursively (docker run --volume /:${value}:ro,rslave); otherwise, remove this setting`;
  return [{ key: setting.key, source, value, problem }];
}

function build(
  program: ProgramId,
  entries: readonly ConfigEntry[],
  warnings: readonly string[],
): ConfigByProgram[ProgramId] {
  const values = Object.fromEntries(
    entries.map((entry) => [entry.setting.property ?? entry.setting.key, givenValue(entry)]),
  );
  const file = (property: string): string | null => (values[property] as string | undefined) ?? null;
  const tls = (prefix: string): CliConfig["tlsFiles"] => ({
    caFile: file(`${prefix}CaFile`),
    certFile: file(`${prefix}CertFile`),
    keyFile: file(`${prefix}KeyFile`),
  });
  const tlsFiles = tls("meshTls");
  const config = {
    ...values,
    program,
    entries,
    warnings,
    thresholds: thresholdValues(entries),
    tlsFiles,
    meshTls: Object.values(tlsFiles).includes(null) ? null : tlsFiles,
    etcdAccess: {
      username: file("etcdUsername"),
      passwordFile: file("etcdPasswordFile"),
      tls: tls("etcd"),
    },
  };
  // The table of settings gives the names and the types of the values.
  return config as unknown as ConfigByProgram[ProgramId];
}

/** The value as a program uses it: what is printed as text may be a list, a map or a flag. */
function givenValue({ setting, value }: ConfigEntry): unknown {
  switch (setting.kind) {
    case "flag":
      return value === "true";
    case "list":
      return value ?? [];
    case "labels":
      // A value may hold no `=`, so the first one is the only one.
      return Object.fromEntries(((value ?? []) as readonly string[]).map((label) => label.split("=")));
    default:
      return value;
  }
}

function thresholdValues(entries: readonly ConfigEntry[]): ThresholdValues {
  const values: Record<ThresholdName, number> = { ...HealthThresholds };
  for (const { setting, value } of entries) {
    if (setting.threshold !== undefined && typeof value === "number") values[setting.threshold] = value;
  }
  return values;
}
