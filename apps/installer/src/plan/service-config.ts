import { existsSync } from "node:fs";
import {
  type ConfigByProgram,
  type HealthServerConfig,
  loadConfig,
  type Machine,
  type NodeAgentConfig,
} from "@ringrift/config";
import { thisMachine } from "@ringrift/config/internal";
import { type Keyring, parseServers } from "@ringrift/mesh";
import { findSelf, parseKeyring } from "@ringrift/mesh/internal";
import { textOf } from "../host/changes.ts";
import type { InstallPaths } from "../host/install-paths.ts";
import { serverUrl } from "../join/join-request.ts";
import { hostNetwork } from "../network/host-network.ts";
import { caBundle, readPem } from "../secure/certificates.ts";
import { valuesIn } from "./settings-text.ts";

export type App = "health-server" | "node-agent";
export type ServiceConfig = HealthServerConfig | NodeAgentConfig;
export type Variables = Readonly<Record<string, string>>;

/** Files that are not written yet. */
export interface Draft {
  readonly settings: string;
  /** New keys and tokens, by path. */
  readonly secrets: ReadonlyMap<string, string>;
  /** New contents of `InstallPaths.ca`. */
  readonly ca?: string | undefined;
  readonly notes: readonly string[];
}

/**
 * The settings as a service will read them, once these files are written.
 *
 * @throws ConfigError
 */
export function configOf<Name extends App>(
  app: Name,
  { settings, secrets, ca }: Pick<Draft, "settings"> & Partial<Draft>,
  paths: InstallPaths,
  { only, variables }: { readonly only?: readonly string[]; readonly variables?: Variables | undefined },
): ConfigByProgram[Name] {
  const real = thisMachine();
  const machine: Machine = {
    ...real,
    readFile: (path) => (path === paths.settings ? settings : real.readFile(path)),
    // In a dry run, the user may lack permission to read the files.
    fileMode: (path) =>
      secrets?.has(path) ||
      (ca !== undefined && path === paths.ca) ||
      (existsSync(path) && textOf(path) === null)
        ? 0o600
        : real.fileMode(path),
  };
  const name = app === "health-server" && valuesIn(settings).nodeId === undefined ? savedNodeId(paths) : {};
  const input = {
    flags: { config: paths.settings },
    env: { RINGRIFT_DATA_DIR: paths.data, ...name, ...variables },
    machine,
  };
  return loadConfig(app, only === undefined ? { ...input, judgesAll: true } : { ...input, only });
}

/** The saved node ID of this host's server, as an environment variable. */
function savedNodeId({ serverName }: InstallPaths): Variables {
  const name = /^RINGRIFT_NODE_ID=(.+)$/m.exec(textOf(serverName) ?? "")?.[1];
  return name === undefined ? {} : { RINGRIFT_NODE_ID: name };
}

/** This server's base URL according to the server list. @throws MeshError if it is not in the list */
export function advertisedUrl({ servers, host, port, nodeId }: HealthServerConfig): URL {
  const list = parseServers(servers.join(","));
  const localAddresses = hostNetwork().addresses.map(({ address }) => address);
  const self = findSelf(list, { host, port, nodeId, localAddresses });
  return serverUrl(list.find(({ voter }) => voter === self)?.url ?? "");
}

export function isInList(server: HealthServerConfig): boolean {
  try {
    return advertisedUrl(server) !== null;
  } catch {
    return false;
  }
}

/** A publicly trusted certificate needs no CA file. */
export function usesTls({ meshTlsCaFile, tlsCertFile }: HealthServerConfig): boolean {
  return meshTlsCaFile !== null || tlsCertFile !== null;
}

/** The installed CA bundle; null without TLS. @throws RingRiftError `BAD_TLS` */
export function caOf({ meshTlsCaFile }: ServiceConfig): string | null {
  return meshTlsCaFile === null ? null : caBundle(readPem(meshTlsCaFile), meshTlsCaFile);
}

/** Undefined if the file is missing, unreadable or invalid. */
export function keyringIn(path: string | null | undefined): Keyring | undefined {
  const text = textOf(path ?? "") ?? "";
  try {
    return parseKeyring(text, "");
  } catch {
    return undefined;
  }
}
