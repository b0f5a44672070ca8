import { join } from "node:path";
import type { HealthServerConfig, NodeAgentConfig } from "@ringrift/config";
import { loadCredentials } from "@ringrift/mesh";
import { parseKeyring, verifyCredentials } from "@ringrift/mesh/internal";
import { RingRiftError } from "@ringrift/protocol";
import { isLoopbackAddress } from "@ringrift/protocol/internal";
import { type EtcdOptions, etcdDraft, rejectEtcdOnNode } from "../etcd/etcd-options.ts";
import { fileExists, textOf } from "../host/changes.ts";
import type { InstallPaths } from "../host/install-paths.ts";
import { publicAddress } from "../network/address.ts";
import { hostNetwork } from "../network/host-network.ts";
import type { SecureOptions } from "../secure/options.ts";
import { secureDraft } from "../secure/secure-draft.ts";
import { nodeDraft } from "./node-draft.ts";
import { serverDraft } from "./server-draft.ts";
import {
  type App,
  configOf,
  type Draft,
  isInList,
  keyringIn,
  type ServiceConfig,
  type Variables,
} from "./service-config.ts";
import { givenSettings, readSettingsText, valuesIn, withSettings } from "./settings-text.ts";

export interface PlanOptions extends EtcdOptions, SecureOptions {
  readonly join?: string | undefined;
  readonly token?: string | undefined;
  readonly address?: string | undefined;
  readonly set?: readonly string[] | undefined;
}

/** The desired state of the host. Creating a plan changes nothing. */
export interface Plan extends Draft {
  /** The configuration of each service; null if it does not run on this host. */
  readonly server: HealthServerConfig | null;
  readonly agent: NodeAgentConfig | null;
  readonly wasSetUp: boolean;
  readonly hasServerRun: boolean;
  /** How to reach the server before this run; null if it was not configured. */
  readonly previousServer: HealthServerConfig | null;
}

const allApps = ["health-server", "node-agent"] as const;

/**
 * A host keeps its role. A new host becomes a server, or a node with `join`.
 *
 * @param enabled The enabled services, with the environment variables of their drop-ins.
 * @throws RingRiftError; ConfigError if this version rejects the configuration
 */
export async function makePlan(
  options: PlanOptions,
  paths: InstallPaths,
  enabled: ReadonlyMap<App, Variables>,
): Promise<Plan> {
  const old = readSettingsText(paths.settings);
  if (old === null && fileExists(paths.settings))
    throw new RingRiftError(`Failed to read ${paths.settings}: permission denied.`, {
      code: "SERVER_DENIED",
      nextStep: "Use sudo.",
    });
  const set = givenSettings(options.set ?? []);
  const etcd = etcdDraft(options, valuesIn(old), set, paths);
  const given = { ...set, ...etcd.values };
  const settings = old === null && Object.keys(given).length === 0 ? null : withSettings(old, given);
  const hasServers = valuesIn(old).servers !== undefined;
  const byList = hasServers ? appsByList(settings ?? "", paths, options.address) : null;
  // Server data on a node is left from a trial with `ringrift start`.
  const ran = allApps.filter((app) =>
    enabled.size > 0
      ? enabled.has(app)
      : hasServers && fileExists(join(paths.data, app)) && !(app === "health-server" && hasNodeKey(old)),
  );
  const apps = appsOf(options, ran, byList);
  if (!apps.includes("health-server")) rejectEtcdOnNode(options);

  const needsDraft =
    ran.length === 0 || options.address !== undefined || given.healthServerPort !== undefined;
  let draft: Draft = { settings: settings ?? "", secrets: new Map(), notes: [] };
  if (options.join !== undefined) draft = await nodeDraft(settings, options.join, options, paths);
  else if (needsDraft && apps.includes("health-server"))
    draft = await serverDraft(settings, options.address, given, paths, ran.includes("health-server"));
  draft = { ...draft, secrets: new Map([...draft.secrets, ...etcd.files]) };
  draft = await secureDraft(draft, options, { paths, set, isServer: apps.includes("health-server") });

  const config = <Name extends App>(app: Name) =>
    apps.includes(app) ? configOf(app, draft, paths, { variables: enabled.get(app) }) : null;
  const plan = {
    ...draft,
    server: config("health-server"),
    agent: config("node-agent"),
    wasSetUp: hasServers || enabled.size > 0,
    hasServerRun: ran.includes("health-server"),
    previousServer: previousServer(old, paths, enabled.get("health-server")),
  };
  assertStartable(plan);
  return { ...plan, notes: [...plan.notes, ...warningsOf(plan)] };
}

function previousServer(
  settings: string | null,
  paths: InstallPaths,
  variables: Variables | undefined,
): HealthServerConfig | null {
  if (settings === null) return null;
  // This run may replace a file that has been deleted.
  const { meshTlsCaFile, tlsCaKeyFile, tlsCertFile, tlsKeyFile } = valuesIn(settings);
  const secrets = new Map(
    [meshTlsCaFile, tlsCaKeyFile, tlsCertFile, tlsKeyFile].map((path) => [path ?? "", ""]),
  );
  try {
    return configOf("health-server", { settings, secrets }, paths, { variables });
  } catch {
    return null;
  }
}

function warningsOf({ server, settings }: Plan): readonly string[] {
  const isOpen = server !== null && server.meshTls === null && valuesIn(settings).tokenToRead === undefined;
  const address = isOpen ? publicAddress(hostNetwork(), server.host) : undefined;
  return [
    ...(address === undefined
      ? []
      : [
          `The server also listens on public address ${address}, which allows unauthenticated read access. To prevent this, rerun with a private --address.`,
        ]),
    ...(valuesIn(settings).dataDir === undefined
      ? []
      : [
          "`ringrift up` ignores dataDir in the configuration file. To use another disk, mount it at the data directory.",
        ]),
  ];
}

/** The server first. */
export function configsOf({ server, agent }: Plan): readonly ServiceConfig[] {
  return [server, agent].filter((config) => config !== null);
}

/** Null if hosts cannot join this one with a token. */
export function invitingServer({ server }: Plan): HealthServerConfig | null {
  return server === null || server.meshKeyFile === null || server.meshTls !== null || isLoopbackOnly(server)
    ? null
    : server;
}

/** Whether this run turns the server's TLS on or off, or replaces its CA. */
export function switchesTls({ server, previousServer, ca }: Plan): boolean {
  if (server === null || previousServer === null) return false;
  return ca !== undefined || server.meshTlsCaFile !== previousServer.meshTlsCaFile;
}

export function isLoopbackOnly({ host }: Pick<HealthServerConfig, "host">): boolean {
  return isLoopbackAddress(host) || host === "localhost";
}

/**
 * @param ran The enabled services, or else those that have data on this host.
 * @param byList The services that the server list implies; null without a list.
 */
function appsOf(
  { join, address }: PlanOptions,
  ran: readonly App[],
  byList: readonly App[] | null,
): readonly App[] {
  const previous = ran.length > 0 ? ran : byList;
  if (join !== undefined) {
    if (!previous?.includes("health-server")) return ["node-agent"];
    throw new RingRiftError("This host is a server and cannot join as a node.", {
      code: "HOST_IS_SERVER",
      nextStep:
        "To convert it, remove the server and all its data, then join again: sudo ringrift down --data",
    });
  }
  if (previous === null) return allApps;
  if (address === undefined || previous.includes("health-server")) return previous;
  // A node that was given the servers' files.
  if (byList?.includes("health-server")) return byList;
  throw new RingRiftError("This host is already a cluster node and does not run a server.", {
    code: "HOST_IS_NODE",
    nextStep:
      "To make it an additional server, first copy /etc/ringrift from an existing server. To start a new cluster, first run: sudo ringrift down --data",
  });
}

/** A host is a server if it has a cluster key, and is either in the server list or given a reachable address. */
function appsByList(settings: string, paths: InstallPaths, address: string | undefined): readonly App[] {
  if (hasNodeKey(settings)) return ["node-agent"];
  const config = configOf("health-server", { settings }, paths, {
    only: ["servers", "healthServerPort", "nodeId"],
  });
  const isReachable = address !== undefined && !isLoopbackOnly({ host: address });
  if (!isReachable && !isInList({ ...config, host: "0.0.0.0" })) return ["node-agent"];
  // A mutual TLS certificate identifies only one service.
  return valuesIn(settings).meshTlsCertFile === undefined ? allApps : ["health-server"];
}

function hasNodeKey(settings: string | null): boolean {
  return keyringIn(valuesIn(settings).meshKeyFile)?.keys[0]?.kid.includes("/") === true;
}

/** Checks for startup errors that configuration validation does not cover. */
function assertStartable(plan: Plan): void {
  const { server, agent, secrets } = plan;
  if (server !== null && !isInList(server))
    throw new RingRiftError(
      `Listen address ${server.host} does not match any entry in the server list: ${server.servers.join(", ")}.`,
      {
        code: "SELF_NOT_IN_SERVERS",
        nextStep: "Specify the advertised address with --address ADDRESS",
      },
    );
  if (server !== null && server.nodeId === agent?.nodeId)
    throw new RingRiftError(
      "Setting nodeId would assign the same ID to the server and the agent on this host.",
      {
        code: "NAME_TWICE",
        nextStep: "Remove nodeId. Both IDs are derived from the hostname.",
      },
    );
  for (const { program, clusterId, nodeId, meshKeyFile, meshTls } of configsOf(plan)) {
    // In a dry run, the user may lack permission to read the keys.
    const keys = meshKeyFile === null ? null : (secrets.get(meshKeyFile) ?? textOf(meshKeyFile));
    const { tls } = loadCredentials(
      { keyFile: null, tls: textOf(meshTls?.keyFile ?? "") === null ? null : meshTls },
      "taken",
    );
    const keyring = keys === null ? null : parseKeyring(keys, meshKeyFile ?? "");
    verifyCredentials(
      { clusterId, nodeId, role: program === "node-agent" ? "agent" : "server" },
      { keyring, tls },
    );
  }
}
