import { join } from "node:path";
import type { HealthServerConfig, NodeAgentConfig } from "@ringrift/config";
import { loadCredentials, parseKeyring, verifyCredentials } from "@ringrift/mesh";
import { isLoopbackAddress, RingRiftError } from "@ringrift/protocol";
import { type EtcdOptions, etcdDraft, rejectEtcdOnNode } from "../etcd/etcd-options.ts";
import { fileExists, textOf } from "../host/changes.ts";
import type { Places } from "../host/install-paths.ts";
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
  keyringIn,
  ownEntry,
  type ServiceConfig,
  type Variables,
} from "./service-config.ts";
import { givenSettings, readSettingsText, valuesIn, withSettings } from "./settings-text.ts";

export interface Wishes extends EtcdOptions, SecureOptions {
  readonly join?: string | undefined;
  readonly token?: string | undefined;
  readonly address?: string | undefined;
  readonly set?: readonly string[] | undefined;
}

/** How the host is to be. To make it changes nothing. */
export interface Plan extends Draft {
  /** The settings of those that are to run here; null for one that is not. */
  readonly server: HealthServerConfig | null;
  readonly agent: NodeAgentConfig | null;
  readonly wasSetUp: boolean;
  readonly hasServerRun: boolean;
  /** How to reach the server before this run; null if it was not configured. */
  readonly previousServer: HealthServerConfig | null;
}

const both = ["health-server", "node-agent"] as const;

/**
 * A host keeps the part that it has. One without any becomes a server, or with `join` a node.
 *
 * @param enabled What systemd starts here, with the variables that people have added to its unit.
 * @throws RingRiftError; ConfigError where this version does not accept the settings
 */
export async function makePlan(
  wishes: Wishes,
  places: Places,
  enabled: ReadonlyMap<App, Variables>,
): Promise<Plan> {
  const old = readSettingsText(places.settings);
  if (old === null && fileExists(places.settings))
    throw new RingRiftError(`Failed to read ${places.settings}: permission denied.`, {
      code: "SERVER_DENIED",
      nextStep: "Use sudo.",
    });
  const set = givenSettings(wishes.set ?? []);
  const etcd = etcdDraft(wishes, valuesIn(old), set, places);
  const given = { ...set, ...etcd.values };
  const settings = old === null && Object.keys(given).length === 0 ? null : withSettings(old, given);
  const hasServers = valuesIn(old).servers !== undefined;
  const byList = hasServers ? appsByList(settings ?? "", places, wishes.address) : null;
  // The data of a server on a node are those of a trial with `ringrift start`.
  const ran = both.filter((app) =>
    enabled.size > 0
      ? enabled.has(app)
      : hasServers && fileExists(join(places.data, app)) && !(app === "health-server" && hasOwnKey(old)),
  );
  const apps = appsOf(wishes, ran, byList);
  if (!apps.includes("health-server")) rejectEtcdOnNode(wishes);

  const needsDraft = ran.length === 0 || wishes.address !== undefined || given.healthServerPort !== undefined;
  let draft: Draft = { settings: settings ?? "", secrets: new Map(), notes: [] };
  if (wishes.join !== undefined) draft = await nodeDraft(settings, wishes.join, wishes, places);
  else if (needsDraft && apps.includes("health-server"))
    draft = await serverDraft(settings, wishes.address, given, places, ran.includes("health-server"));
  draft = { ...draft, secrets: new Map([...draft.secrets, ...etcd.files]) };
  draft = await secureDraft(draft, wishes, { places, set, isServer: apps.includes("health-server") });

  const config = <Program extends App>(app: Program) =>
    apps.includes(app) ? configOf(app, draft, places, { variables: enabled.get(app) }) : null;
  const plan = {
    ...draft,
    server: config("health-server"),
    agent: config("node-agent"),
    wasSetUp: hasServers || enabled.size > 0,
    hasServerRun: ran.includes("health-server"),
    previousServer: previousServer(old, places, enabled.get("health-server")),
  };
  needToStart(plan);
  return { ...plan, notes: [...plan.notes, ...warningsOf(plan)] };
}

function previousServer(
  settings: string | null,
  places: Places,
  variables: Variables | undefined,
): HealthServerConfig | null {
  if (settings === null) return null;
  // This run may replace a file that has been deleted.
  const { meshTlsCaFile, tlsCaKeyFile, tlsCertFile, tlsKeyFile } = valuesIn(settings);
  const secrets = new Map(
    [meshTlsCaFile, tlsCaKeyFile, tlsCertFile, tlsKeyFile].map((path) => [path ?? "", ""]),
  );
  try {
    return configOf("health-server", { settings, secrets }, places, { variables });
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

/** Null where no host can join here with a token. */
export function invitingServer({ server }: Plan): HealthServerConfig | null {
  return server === null || server.meshKeyFile === null || server.meshTls !== null || isAlone(server)
    ? null
    : server;
}

/** Whether this run turns the server's TLS on or off, or replaces its CA. */
export function switchesTls({ server, previousServer, ca }: Plan): boolean {
  if (server === null || previousServer === null) return false;
  return ca !== undefined || server.meshTlsCaFile !== previousServer.meshTlsCaFile;
}

export function isAlone({ host }: Pick<HealthServerConfig, "host">): boolean {
  return isLoopbackAddress(host) || host === "localhost";
}

/**
 * @param ran What systemd starts here, else what has left data here.
 * @param byList What the settings say; null without a list of servers.
 */
function appsOf(
  { join, address }: Wishes,
  ran: readonly App[],
  byList: readonly App[] | null,
): readonly App[] {
  const had = ran.length > 0 ? ran : byList;
  if (join !== undefined) {
    if (!had?.includes("health-server")) return ["node-agent"];
    throw new RingRiftError("This host is a server and cannot join as a node.", {
      code: "HOST_IS_SERVER",
      nextStep:
        "To convert it, remove the server and all its data, then join again: sudo ringrift down --data",
    });
  }
  if (had === null) return both;
  if (address === undefined || had.includes("health-server")) return had;
  // A node that was given the servers' files.
  if (byList?.includes("health-server")) return byList;
  throw new RingRiftError("This host is already a cluster node and does not run a server.", {
    code: "HOST_IS_NODE",
    nextStep:
      "To make it an additional server, first copy /etc/ringrift from an existing server. To start a new cluster, first run: sudo ringrift down --data",
  });
}

/**
 * A host is a server where it has a key of the whole cluster, and the list names it or it gets an
 * address at which the servers can reach it.
 */
function appsByList(settings: string, places: Places, address: string | undefined): readonly App[] {
  if (hasOwnKey(settings)) return ["node-agent"];
  const config = configOf("health-server", { settings }, places, {
    only: ["servers", "healthServerPort", "nodeId"],
  });
  const isReachable = address !== undefined && !isAlone({ host: address });
  if (!isReachable && !isInList({ ...config, host: "0.0.0.0" })) return ["node-agent"];
  // A certificate is that of one program.
  return valuesIn(settings).meshTlsCertFile === undefined ? both : ["health-server"];
}

function hasOwnKey(settings: string | null): boolean {
  return keyringIn(valuesIn(settings).meshKeyFile)?.keys[0]?.kid.includes("/") === true;
}

/** What would stop a program at its start, beyond its settings. */
function needToStart(plan: Plan): void {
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
    // A dry run may be that of a user who cannot read them.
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

function isInList(server: HealthServerConfig): boolean {
  try {
    return ownEntry(server) !== null;
  } catch {
    return false;
  }
}
