import { randomBytes } from "node:crypto";
import { existsSync } from "node:fs";
import { join } from "node:path";
import {
  type HealthServerConfig,
  loadConfig,
  type Machine,
  type NodeAgentConfig,
  thisMachine,
} from "@ringrift/config";
import { findSelf, type Keyring, parseKeyring, parseServers } from "@ringrift/mesh";
import { isLoopbackAddress, RingRiftError } from "@ringrift/protocol";
import { hostAndPort } from "./address.ts";
import { textOf } from "./changes.ts";
import { hostNetwork, serverAddress } from "./host-network.ts";
import { callServer, serverUrl } from "./join-call.ts";
import type { Places } from "./places.ts";
import { givenSettings, type SettingValues, valuesIn, withSettings } from "./settings-text.ts";

export type App = "health-server" | "node-agent";

export type ServiceConfig = HealthServerConfig | NodeAgentConfig;

export interface Wishes {
  readonly join?: string | undefined;
  readonly token?: string | undefined;
  readonly address?: string | undefined;
  readonly set?: readonly string[] | undefined;
}

/** How the host is to be. To make it changes nothing. */
export interface Plan {
  readonly settings: string;
  /** New keys and tokens, by path. */
  readonly secrets: ReadonlyMap<string, string>;
  /** The settings of those that are to run here; null for one that is not. */
  readonly server: HealthServerConfig | null;
  readonly agent: NodeAgentConfig | null;
  readonly notes: readonly string[];
  readonly wasSetUp: boolean;
}

interface Draft extends Pick<Plan, "settings" | "secrets" | "notes"> {
  readonly apps: readonly App[];
}

/**
 * A host keeps the part that it has. One without any becomes a server, or with `join` a node.
 *
 * @param enabled What systemd starts here.
 * @throws RingRiftError; ConfigError where this version does not accept the settings
 */
export async function makePlan(wishes: Wishes, places: Places, enabled: readonly App[]): Promise<Plan> {
  const old = textOf(places.settings);
  if (old === null && existsSync(places.settings))
    throw new RingRiftError(`This user may not read ${places.settings}.`, {
      code: "SERVER_DENIED",
      nextStep: "Use sudo.",
    });
  const given = givenSettings(wishes.set ?? []);
  const settings = old === null && Object.keys(given).length === 0 ? null : withSettings(old, given);
  const isSetUp = enabled.length > 0 || valuesIn(old).servers !== undefined;
  const had = isSetUp ? appsOf(settings ?? "", places, enabled) : [];
  const draft =
    wishes.join === undefined
      ? await ownDraft(settings, had, wishes, given, places)
      : await joinedDraft(settings, had, wishes.join, wishes.token, places);
  const config = <Program extends App>(app: Program) =>
    draft.apps.includes(app) ? configOf(app, draft.settings, places, draft.secrets) : null;
  const [server, agent] = [config("health-server"), config("node-agent")];
  if (server !== null) ownEntry(server);
  if (server !== null && server.nodeId === agent?.nodeId)
    throw new RingRiftError(
      "With nodeId in the settings, the server and the agent of this host would have one name.",
      {
        code: "NAME_TWICE",
        nextStep: "Leave it out. They take their names from the name of the host.",
      },
    );
  return { ...draft, server, agent, wasSetUp: isSetUp };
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

export function isAlone({ host }: HealthServerConfig): boolean {
  return isLoopbackAddress(host) || host === "localhost";
}

/** The address of this server's pages, as other hosts have it in their list. @throws MeshError where it is not in the list */
export function ownEntry({ servers, host, port, nodeId }: HealthServerConfig): URL {
  const list = parseServers(servers.join(","));
  const localAddresses = hostNetwork().addresses.map(({ address }) => address);
  const self = findSelf(list, { host, port, nodeId, localAddresses });
  return serverUrl(list.find(({ voter }) => voter === self)?.url ?? "");
}

/** Undefined where there are none that this user may read. */
export function keyringIn(path: string | null | undefined): Keyring | undefined {
  try {
    return parseKeyring(textOf(path ?? "") ?? "", "");
  } catch {
    return undefined;
  }
}

/** What runs on a host that has settings: what systemd starts, else what ran here before, else what the list of servers says. */
function appsOf(settings: string, places: Places, enabled: readonly App[]): readonly App[] {
  if (enabled.length > 0) return enabled;
  const both = ["health-server", "node-agent"] as const;
  const ran = both.filter((app) => existsSync(join(places.data, app)));
  if (ran.length > 0) return ran;
  const config = configOf("health-server", settings, places, new Map(), ["servers", "healthServerPort"]);
  const hasOwnKey = keyringIn(valuesIn(settings).meshKeyFile)?.keys[0]?.kid.includes("/") === true;
  try {
    ownEntry({ ...config, host: "0.0.0.0" });
    return hasOwnKey ? ["node-agent"] : both;
  } catch {
    return ["node-agent"];
  }
}

async function ownDraft(
  settings: string | null,
  had: readonly App[],
  { address }: Wishes,
  given: SettingValues,
  places: Places,
): Promise<Draft> {
  const apps = had.length > 0 ? had : (["health-server", "node-agent"] as const);
  if (had.length > 0 && address === undefined && given.healthServerPort === undefined)
    return { settings: settings ?? "", secrets: new Map(), notes: [], apps };
  if (!apps.includes("health-server"))
    throw new RingRiftError("This host is a node of a cluster, and runs no server.", {
      code: "HOST_IS_NODE",
      nextStep: "To begin a cluster of its own here, first run: sudo ringrift down --data",
    });
  const present = valuesIn(settings);
  const isOneOfSeveral = present.servers?.includes(",") === true;
  const before =
    present.servers === undefined || isOneOfSeveral ? undefined : serverUrl(present.servers).hostname;
  const { called, listensOn, isPublic } = await serverAddress(address ?? before);
  const url = `ws://${hostAndPort(called, present.healthServerPort ?? 8790)}/mesh`;
  // By its address alone, a server finds itself in the list only where that is one of this host.
  const isOwn = hostNetwork().addresses.some((each) => each.address === called);
  const secrets = new Map<string, string>();
  const secret = (key: string, path: string, text: string): SettingValues => {
    if (present[key] !== undefined) return {};
    if (!existsSync(path)) secrets.set(path, text);
    return { [key]: path };
  };
  const hasCertificate = present.meshTlsCertFile !== undefined;
  const values = {
    ...(isOneOfSeveral || hasCertificate
      ? {}
      : { servers: [isOwn ? url : `${present.nodeId ?? serverName(places)}=${url}`] }),
    healthServerHost: address === undefined ? (present.healthServerHost ?? listensOn) : listensOn,
    ...(hasCertificate
      ? {}
      : secret("meshKeyFile", places.keys, `k1:${randomBytes(32).toString("base64")}\n`)),
    ...secret("apiTokenFile", places.apiToken, `${randomBytes(32).toString("hex")}\n`),
    ...(isPublic && present.tokenToRead === undefined ? { tokenToRead: "true" } : {}),
  };
  const notes = isPublic
    ? [
        "The internet may reach this server, so only who has the API token may look. Nothing that it sends is encrypted: docs/mutual-tls.md.",
      ]
    : [];
  return { settings: withSettings(settings, { ...values, ...given }), secrets, notes, apps };
}

async function joinedDraft(
  settings: string | null,
  had: readonly App[],
  address: string,
  token: string | undefined,
  places: Places,
): Promise<Draft> {
  if (had.includes("health-server"))
    throw new RingRiftError("This host is a server, so it does not join as a node.", {
      code: "HOST_IS_SERVER",
      nextStep:
        "If that was a mistake, remove the server and all that it knows, then join again: sudo ringrift down --data",
    });
  const server = serverUrl(address);
  const present = valuesIn(settings);
  const { nodeId } = configOf("node-agent", settings ?? "", places, new Map(), ["nodeId"]);
  const keyring = keyringIn(present.meshKeyFile);
  const isMember =
    keyring !== undefined && present.servers?.split(",").some((each) => serverUrl(each).host === server.host);
  const apps = ["node-agent"] as const;
  if (token === undefined && !isMember)
    throw new RingRiftError("--join needs --token.", {
      code: "TOKEN_NEEDED",
      nextStep: "On a server, `sudo ringrift up` prints the whole line.",
    });
  try {
    const { keys, clusterId, servers, isRetired } = await callServer(server, nodeId, { token, keyring });
    // A lone server may know itself by an address that is of no use here.
    const isLone =
      servers.length === 1 || servers.some((each) => isLoopbackAddress(serverUrl(each).hostname));
    const values = {
      servers: isLone ? [`${server.origin.replace(/^http/, "ws")}/mesh`] : servers,
      clusterId: clusterId === "ringrift" && present.clusterId === undefined ? "" : clusterId,
      // The key is for this name, also when the host gets another.
      nodeId,
      ...(keys === null ? {} : { meshKeyFile: places.keys }),
    };
    const notes = [
      ...(keys === null && token !== undefined
        ? ["The token is older than an hour. This host has joined before, and keeps its key."]
        : []),
      ...(isRetired
        ? [`${nodeId} is retired. To count it again, run on a server: sudo ringrift unretire ${nodeId}`]
        : []),
    ];
    return {
      settings: withSettings(settings, values),
      secrets: new Map(keys === null ? [] : [[places.keys, keys]]),
      notes,
      apps,
    };
  } catch (error) {
    // A container starts again with the same line, also while its server is away.
    if (!isMember || !(error instanceof RingRiftError) || error.code !== "SERVER_UNREACHABLE") throw error;
    return {
      settings: settings ?? "",
      secrets: new Map(),
      notes: [`${error.message} This host has joined before, and keeps its key.`],
      apps,
    };
  }
}

function serverName(places: Places): string {
  return configOf("health-server", "", places, new Map(), ["nodeId"]).nodeId;
}

/** The settings as a service will read them, once these files are written. */
function configOf<Program extends App>(
  app: Program,
  settings: string,
  places: Places,
  secrets: ReadonlyMap<string, string>,
  only?: readonly string[],
) {
  const real = thisMachine();
  const machine: Machine = {
    ...real,
    readFile: (path) => (path === places.settings ? settings : real.readFile(path)),
    // A dry run may be that of a user who cannot read them.
    fileMode: (path) =>
      secrets.has(path) || (existsSync(path) && textOf(path) === null) ? 0o600 : real.fileMode(path),
  };
  const input = { flags: { config: places.settings }, env: { RINGRIFT_DATA_DIR: places.data }, machine };
  return loadConfig(app, only === undefined ? { ...input, judgesAll: true } : { ...input, only });
}
