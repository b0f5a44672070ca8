import { accessSync, constants } from "node:fs";
import { type CliConfig, ConfigError, loadConfig } from "@ringrift/config";
import { learntServers } from "@ringrift/config/internal";
import { HttpClient, loadClientTls } from "@ringrift/http-client";
import { readServerAddress } from "@ringrift/protocol/internal";

type Values = Readonly<Record<string, string | undefined>>;

const userFile = `${process.env.HOME}/.config/ringrift/ringrift.yaml`;
/** Where `ringrift up` puts the settings: of a user without root, else of the host. */
const hostFile = isReadable(userFile) ? userFile : "/etc/ringrift/ringrift.yaml";
const variables = [
  "RINGRIFT_CONFIG",
  "RINGRIFT_SERVERS",
  "RINGRIFT_DATA_DIR",
  "XDG_STATE_HOME",
  "RINGRIFT_MESH_TLS_CA_FILE",
  "RINGRIFT_MESH_TLS_CERT_FILE",
  "RINGRIFT_MESH_TLS_KEY_FILE",
];
const only = [
  "servers",
  "dataDir",
  "meshTlsCaFile",
  "meshTlsCertFile",
  "meshTlsKeyFile",
  "apiTokenFile",
  "viewerTokenFile",
  "meshKeyFile",
  "nodeId",
];

/** All that it takes to ask the servers. */
export interface AskingSettings {
  readonly http: HttpClient;
  /** A CA is configured, so addresses without a scheme use HTTPS. */
  readonly isSecure: boolean;
  /** Those that the services of this host have learnt, then the rest of the settings. */
  readonly servers: readonly string[];
  /** The one that the YAML file names. This user may have no right to read it. */
  readonly tokenFile: string | null;
  /** Sources of a read-only token, for hosts without the API token. */
  readonly readOnly: Pick<CliConfig, "viewerTokenFile" | "meshKeyFile" | "nodeId">;
}

/** The YAML file: the one that is named, else that of this host where this user may read it. */
export function configFile(
  named: string | undefined,
  env: Values = process.env,
  ofHost: string = hostFile,
): string | undefined {
  return named ?? (env.RINGRIFT_CONFIG === undefined && isReadable(ofHost) ? ofHost : undefined);
}

/**
 * Reads only the settings for asking: the others may be wrong, or name files that the caller may not read.
 *
 * @param notice Hears that the file of this host is passed over. Nobody named it, so it stops nobody.
 * @throws ConfigError on a bad setting; RingRiftError `BAD_TLS` on a file that is no certificate
 */
export function askingSettings(
  flags: Values,
  notice: (text: string) => void,
  given: Values = process.env,
  ofHost: string = hostFile,
): AskingSettings {
  const env = Object.fromEntries(variables.map((name) => [name, given[name]]));
  const load = (config: string | undefined): CliConfig =>
    loadConfig("cli", { flags: { ...flags, config }, env, only, withoutCredentials: true });
  const file = configFile(flags.config, env, ofHost);
  let config: CliConfig;
  try {
    config = load(file);
  } catch (error) {
    if (!(error instanceof ConfigError) || file === flags.config) throw error;
    config = load(undefined);
    notice(`Ignoring invalid configuration file ${file}. For details, run: ringrift config check`);
  }
  const { tlsFiles, apiTokenFile } = config;
  const servers = [
    ...new Set(
      [...learntServers(config), ...config.servers].flatMap((entry) => readServerAddress(entry)?.base ?? []),
    ),
  ];
  // The node's own certificate is for its services. People need only the authority.
  const hasOwn = [tlsFiles.certFile, tlsFiles.keyFile].every((path) => path === null || isReadable(path));
  const tls = loadClientTls(hasOwn ? tlsFiles : { ...tlsFiles, certFile: null, keyFile: null });
  return {
    http: new HttpClient(tls),
    isSecure: tlsFiles.caFile !== null,
    servers,
    tokenFile: apiTokenFile,
    readOnly: config,
  };
}

function isReadable(path: string): boolean {
  try {
    accessSync(path, constants.R_OK);
    return true;
  } catch {
    return false;
  }
}
