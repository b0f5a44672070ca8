import { errorText, nearestName } from "@ringrift/protocol/internal";
import type { ConfigEntry } from "./config.ts";
import type { ConfigProblem } from "./config-error.ts";
import { readConfigText } from "./config-file.ts";
import type { Machine } from "./machine.ts";
import { parseValue } from "./parse-value.ts";
import type { ProgramId, Setting, SettingValue } from "./setting.ts";
import { configFileEnv, settings, settingsOf } from "./settings.ts";

type Values = Readonly<Record<string, string | undefined>>;

interface Given {
  readonly text: string;
  readonly source: string;
}

export interface Gathered {
  /** One per setting of the program; those with a problem carry null. */
  readonly entries: readonly ConfigEntry[];
  readonly problems: readonly ConfigProblem[];
  /** With settings that the program does not use. */
  readonly problemsOfOthers: readonly ConfigProblem[];
}

/** Collects every value from flags, environment, file and defaults, and refuses unknown ones. */
export function gatherValues(
  program: ProgramId,
  flags: Values,
  env: Values,
  machine: Machine,
  only?: readonly string[],
): Gathered {
  const isNeeded = (key: string): boolean => only?.includes(key) ?? true;
  const known = settingsOf(program);
  const problems: ConfigProblem[] = [...unknownFlags(known, flags), ...unknownVariables(env)];
  const file = readFile(flags, env, machine);
  const keys = settings.map(({ key }) => key);
  // A mistyped key counts for the setting that it may mean.
  problems.push(
    ...file.problems.filter(
      ({ key, kind }) =>
        (kind !== "unknown_key" && kind !== "invalid_shape") || isNeeded(nearestName(key, keys) ?? key),
    ),
  );

  const shared = (setting: Setting): readonly Given[] => {
    const variable = env[setting.env];
    const line = file.given.get(setting.key);
    return [
      ...(variable === undefined ? [] : [{ text: variable, source: setting.env }]),
      ...(line === undefined ? [] : [line]),
    ];
  };
  const isAnySet = (...files: readonly string[]): boolean =>
    settings.some(
      (each) => files.includes(each.key) && (flags[each.flag] !== undefined || shared(each).length > 0),
    );
  const usesTls = ({ kind }: Setting): boolean =>
    kind === "endpoints" ? isAnySet("etcdCaFile", "etcdCertFile") : isAnySet("meshTlsCaFile", "tlsCertFile");
  const entries = known.map((setting): ConfigEntry => {
    const flag = flags[setting.flag];
    const given = [
      ...(flag === undefined ? [] : [{ text: flag, source: `--${setting.flag}` }]),
      ...(isNeeded(setting.key) ? shared(setting) : []),
    ];
    // Checks also a value that another one overrides: it counts when the other one is removed.
    problems.push(...given.flatMap((one) => problemIn(setting, one, usesTls(setting))));
    const { text, source } = given[0] ?? { text: setting.default, source: "default" };
    const result = text === null ? null : parseValue(setting, text, usesTls(setting));
    const value = result?.ok === true ? result.value : null;
    // With mutual TLS, a ws:// address is an error instead.
    const isUpgraded = setting.key === "servers" && usesTls(setting) && !isAnySet("meshTlsCertFile");
    return { setting, value: isUpgraded && Array.isArray(value) ? value.map(tlsEntry) : value, source };
  });
  const problemsOfOthers = settings
    .filter((setting) => !known.includes(setting))
    .flatMap((setting) => shared(setting).flatMap((one) => problemIn(setting, one, usesTls(setting))));
  const values = new Map(entries.map(({ setting, value }) => [setting.key, value]));
  const get = (key: string): SettingValue => values.get(key) ?? null;
  const complete = entries.map((entry): ConfigEntry => {
    const { setting, source } = entry;
    if (source !== "default" || setting.defaultOf === undefined || !isNeeded(setting.key)) return entry;
    const value = setting.defaultOf({ program, machine, env, get });
    values.set(setting.key, value);
    return { setting, value, source };
  });
  const nodeId = complete.find(({ setting, source }) => setting.key === "nodeId" && source === "default");
  if (nodeId !== undefined && isNeeded("nodeId") && !parseValue(nodeId.setting, String(nodeId.value)).ok) {
    const problem = "the hostname is not a valid node ID; set nodeId explicitly";
    problems.push({ key: "nodeId", source: "default", value: String(nodeId.value), problem });
  }
  return { entries: complete, problems, problemsOfOthers };
}

function problemIn(setting: Setting, { text, source }: Given, isSecure: boolean): ConfigProblem[] {
  const result = parseValue(setting, text, isSecure);
  return result.ok
    ? []
    : [{ key: setting.key, source, value: shown(setting, text), problem: result.problem }];
}

/** The value as a message may show it: secrets and passwords within URLs are masked. */
function shown(setting: Setting, text: string): string {
  if (setting.secret) return "****";
  const cut = text.length > 200 ? `${text.slice(0, 199)}…` : text;
  return cut.replace(/(\/\/|(?:^|,)(?=[^/@,]*:))[^/@,]*@/g, "$1****@");
}

function readFile(
  flags: Values,
  env: Values,
  machine: Machine,
): { readonly given: ReadonlyMap<string, Given>; readonly problems: readonly ConfigProblem[] } {
  const path = flags.config ?? env[configFileEnv];
  if (path === undefined) return { given: new Map(), problems: [] };
  const source = flags.config === undefined ? configFileEnv : "--config";
  let text: string;
  try {
    text = machine.readFile(path);
  } catch (error) {
    const problem = `failed to read (${errorText(error)}); expected the path to a readable YAML file`;
    return { given: new Map(), problems: [{ key: "config", source, value: path, problem }] };
  }
  const maps = settings.filter(({ kind }) => kind === "labels").map(({ key }) => key);
  const reading = readConfigText(path, text, maps);
  const keys = settings.map((setting) => setting.key);
  const unknown = reading.entries
    .filter((entry) => !keys.includes(entry.key))
    .map(
      (entry): ConfigProblem => ({
        kind: "unknown_key",
        key: entry.key,
        source: entry.source,
        value: null,
        problem: unknownText(entry.key, keys, ""),
      }),
    );
  const given = reading.entries.map((entry): [string, Given] => [entry.key, entry]);
  return { given: new Map(given), problems: [...reading.problems, ...unknown] };
}

function unknownFlags(known: readonly Setting[], flags: Values): ConfigProblem[] {
  const names = [...known.map((setting) => setting.flag), "config"];
  return Object.keys(flags)
    .filter((name) => flags[name] !== undefined && !names.includes(name))
    .map((name) => ({
      key: `--${name}`,
      source: "flags",
      value: null,
      problem: unknownText(name, names, "--"),
    }));
}

function unknownVariables(env: Values): ConfigProblem[] {
  // The last one is for jobs, whose owners may export it in their shells.
  const names = [...settings.map((setting) => setting.env), configFileEnv, "RINGRIFT_ALLOW_NCCL_RAS"];
  return Object.keys(env)
    .filter((name) => name.startsWith("RINGRIFT_") && env[name] !== undefined && !names.includes(name))
    .sort()
    .map((name) => ({
      key: name,
      source: "environment",
      value: null,
      problem: unknownText(name, names, ""),
    }));
}

function unknownText(name: string, known: readonly string[], prefix: string): string {
  const near = nearestName(name, known);
  const hint = near === null ? "see `--help` for valid settings" : `did you mean ${prefix}${near}?`;
  return `unknown setting; ${hint}`;
}

/** A canonical `servers` entry with `wss://`. It keeps its port, which is part of the voter ID. */
function tlsEntry(entry: string): string {
  return entry.replace(
    /(?<=^|=)ws:\/\/([^/]+)/,
    (_, host) => `wss://${host}${/:\d+$/.test(host) ? "" : ":80"}`,
  );
}
