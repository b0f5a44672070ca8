import { readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { ConfigError, settings } from "@ringrift/config";
import { RingRiftError } from "@ringrift/protocol";
import type { InstallPaths } from "../host/install-paths.ts";
import type { SettingValues, valuesIn } from "../plan/settings-text.ts";

export interface EtcdOptions {
  /** Comma-separated endpoints. */
  readonly etcd?: string | undefined;
  readonly noEtcd?: boolean | undefined;
  readonly etcdUsername?: string | undefined;
  readonly etcdPasswordFile?: string | undefined;
  readonly etcdCaFile?: string | undefined;
  readonly etcdCertFile?: string | undefined;
  readonly etcdKeyFile?: string | undefined;
}

interface EtcdDraft {
  readonly values: SettingValues;
  /** Contents by destination. All are private, because a certificate file may include its key. */
  readonly files: ReadonlyMap<string, string>;
}

/** File names in the configuration directory, by setting. */
export const etcdCopies: Readonly<Record<string, string>> = {
  etcdPasswordFile: "etcd.password",
  etcdCaFile: "etcd-ca.pem",
  etcdCertFile: "etcd-cert.pem",
  etcdKeyFile: "etcd-key.pem",
};
export const etcdKeys: readonly string[] = ["etcdEndpoints", "etcdUsername", ...Object.keys(etcdCopies)];

const maxFileBytes = 1024 * 1024;

/**
 * The settings and files that the etcd options stand for. Files are copied into the configuration directory, where the sandboxed
 * server can read them and from where they reach additional servers. An omitted option keeps its setting.
 *
 * @param set The values of `--set`.
 * @throws ConfigError
 */
export function etcdDraft(
  options: EtcdOptions,
  present: ReturnType<typeof valuesIn>,
  set: SettingValues,
  paths: InstallPaths,
): EtcdDraft {
  const values = backendValues(options, present);
  const files = new Map<string, string>();
  for (const [key, value] of givenOptions(options)) {
    if (value.trim() === "") throw invalid(key, "must not be empty");
    if ((values.elector ?? set.elector ?? present.elector) !== "etcd") throw invalid(key, "requires --etcd");
    const name = etcdCopies[key];
    values[key] = name === undefined ? value : join(paths.configDirectory, name);
    if (name !== undefined) files.set(values[key], readSource(key, value));
  }
  const key = Object.keys(values).find((each) => (set[each] ?? values[each]) !== values[each]);
  if (key !== undefined)
    throw new ConfigError([
      {
        key,
        source: "--set",
        value: null,
        problem: "conflicts with an etcd option; specify only one of them",
      },
    ]);
  return { values, files };
}

/** @throws RingRiftError if any option configures etcd */
export function rejectEtcdOnNode(options: EtcdOptions): void {
  const [key] = givenOptions(options).keys();
  if (key !== undefined)
    throw new RingRiftError(`${flagOf(key)} applies only to servers, and this host does not run one.`, {
      code: "HOST_IS_NODE",
      nextStep:
        "Agents do not connect to etcd. To make this host an additional server, copy /etc/ringrift from an existing server and add --address.",
    });
}

/** Attributes problems to the options, because the configuration file is not written yet. */
export function withEtcdSource(error: unknown, options: EtcdOptions): unknown {
  const given = givenOptions(options);
  if (!(error instanceof ConfigError) || given.size === 0) return error;
  return new ConfigError(
    error.problems.map((each) =>
      given.has(each.key)
        ? { ...each, source: flagOf(each.key), problem: withFlagNames(each.problem) }
        : each,
    ),
  );
}

/** Replaces the names of etcd environment variables, which `up` ignores, with its options. */
export function withFlagNames(text: string): string {
  return settings
    .filter(({ key }) => etcdKeys.includes(key))
    .reduce((result, { key, env }) => result.replaceAll(env, flagOf(key)), text);
}

function backendValues(
  { etcd, noEtcd }: EtcdOptions,
  present: ReturnType<typeof valuesIn>,
): Record<string, string> {
  if (noEtcd !== true) return etcd === undefined ? {} : { elector: "etcd" };
  const removed = [...(present.elector === "etcd" ? ["elector"] : []), ...etcdKeys];
  return Object.fromEntries(removed.filter((key) => key in present).map((key) => [key, ""]));
}

/** Option values by setting. */
function givenOptions(options: EtcdOptions): ReadonlyMap<string, string> {
  return new Map(
    Object.entries({ etcdEndpoints: options.etcd, ...options }).flatMap(([key, value]) =>
      etcdKeys.includes(key) && typeof value === "string" ? [[key, value]] : [],
    ),
  );
}

function readSource(key: string, path: string): string {
  let cause: string;
  try {
    const stat = statSync(path);
    if (stat.isFile() && stat.size <= maxFileBytes) return readFileSync(path, "utf8");
    cause = stat.isFile() ? "larger than 1 MiB" : "not a regular file";
  } catch (error) {
    // The message would repeat the path, which may be a password given by mistake.
    cause = String((error as NodeJS.ErrnoException).code);
  }
  throw invalid(key, `failed to read (${cause}); expected the path to a readable file`);
}

function flagOf(key: string): string {
  return key === "etcdEndpoints" ? "--etcd" : `--${settings.find((each) => each.key === key)?.flag}`;
}

function invalid(key: string, problem: string): ConfigError {
  return new ConfigError([{ key, source: flagOf(key), value: null, problem }]);
}
