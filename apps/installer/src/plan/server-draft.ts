import { randomBytes } from "node:crypto";
import { hostAndPort, readBoolean } from "@ringrift/protocol/internal";
import { fileExists } from "../host/changes.ts";
import type { InstallPaths } from "../host/install-paths.ts";
import { serverUrl } from "../join/join-request.ts";
import { hostNetwork, serverAddress } from "../network/host-network.ts";
import { entriesOf, isOwnEntry, knownServers, withOwnEntry } from "./server-list.ts";
import { configOf, type Draft } from "./service-config.ts";
import { type SettingValues, valuesIn, withSettings } from "./settings-text.ts";

const publicNote = "This server may be reachable from the internet, so read access requires the API token.";

/**
 * Adds the missing address and secrets to a server's configuration.
 *
 * @param address The value of `--address`.
 * @param given The settings specified in this run, which take precedence.
 * @param hasRun False if the configuration may have been copied from another server.
 */
export async function serverDraft(
  settings: string | null,
  address: string | undefined,
  given: SettingValues,
  paths: InstallPaths,
  hasRun: boolean,
): Promise<Draft> {
  const present = valuesIn(settings);
  const hasCertificate = present.meshTlsCertFile !== undefined;
  const isOneOfSeveral = present.servers?.includes(",") === true;
  const before =
    present.servers === undefined || isOneOfSeveral ? undefined : serverUrl(present.servers).hostname;
  const { advertised, listensOn, isPublic } = await serverAddress(address ?? before);
  const isMoved = address !== undefined || given.healthServerPort !== undefined;
  const canMove = address !== undefined || !isOneOfSeveral;
  const servers =
    present.servers === undefined || (isMoved && canMove)
      ? serversWith({ advertised, listensOn, hasRun, isGiven: given.servers !== undefined }, settings, paths)
      : null;

  // Servers share their secrets, so only the first may generate them.
  const isFirst = given.servers !== undefined && present.meshKeyFile === undefined && !hasCertificate;
  const isSingleServer = servers === null ? !isOneOfSeveral : servers.length === 1;
  const wanted = isSingleServer || isFirst ? secretsOf(present, paths) : [];
  const secrets = new Map(
    wanted.filter(({ path }) => !fileExists(path)).map(({ path, text }) => [path, text]),
  );
  const isOpen = isPublic && !hasCertificate;
  const values = {
    healthServerHost: address === undefined ? (present.healthServerHost ?? listensOn) : listensOn,
    ...Object.fromEntries(wanted.map(({ key, path }) => [key, path])),
    ...(isOpen && present.tokenToRead === undefined ? { tokenToRead: "true" } : {}),
    ...Object.fromEntries(Object.entries(given).filter(([key]) => key !== "servers")),
  };
  const listed = servers === null ? settings : withSettings(settings, { servers });
  const notes = isOpen && readBoolean(String(present.tokenToRead)) !== false ? [publicNote] : [];
  return { settings: withSettings(listed, values), secrets, notes };
}

interface NewAddress {
  readonly advertised: string;
  readonly listensOn: string;
  readonly hasRun: boolean;
  /** The server list was specified in this run. */
  readonly isGiven: boolean;
}

/** The `servers` setting of a new or moved server. Null if it is unchanged. */
function serversWith(
  { advertised, listensOn, hasRun, isGiven }: NewAddress,
  settings: string | null,
  paths: InstallPaths,
): readonly string[] | null {
  const present = valuesIn(settings);
  const only = ["nodeId", "healthServerPort"];
  const { nodeId, port } = configOf("health-server", { settings: settings ?? "" }, paths, { only });
  const own = entryOf(advertised, nodeId, present);
  const written = entriesOf(present);
  const isNamed = written.some((entry) => isOwnEntry(entry, { host: listensOn, port, nodeId }));
  const hasSecrets = present.meshKeyFile !== undefined || present.meshTlsCertFile !== undefined;
  if (isGiven) return isNamed || !hasSecrets ? null : withOwnEntry(written, own, nodeId);
  // The first server's configuration lists only itself, even after others were added.
  const known = knownServers(settings, paths);
  if (known.length > 1) return isNamed && written.length > 1 ? null : withOwnEntry(known, own, nodeId);
  const isRemote = (entry: string): boolean =>
    !isOwnEntry(entry, { host: "0.0.0.0", port: Number(serverUrl(entry).port), nodeId });
  // A single server moves. One that was removed from a cluster must not start its own.
  const belongsToCluster = hasRun ? known.join() !== written.join() || written.length > 1 : hasSecrets;
  return belongsToCluster && known.every(isRemote) ? withOwnEntry(known, own, nodeId) : [own];
}

/** Generates the secrets that are not configured at another path. */
function secretsOf(present: ReturnType<typeof valuesIn>, { keys, apiToken }: InstallPaths) {
  const meshKey = { key: "meshKeyFile", path: keys, text: `k1:${randomBytes(32).toString("base64")}\n` };
  const token = { key: "apiTokenFile", path: apiToken, text: `${randomBytes(32).toString("hex")}\n` };
  const needed = present.meshTlsCertFile === undefined ? [meshKey, token] : [token];
  return needed.filter(({ key, path }) => (present[key] ?? path) === path);
}

/** This server's entry in the server list. With a non-local address, it needs the node ID to recognize the entry. */
function entryOf(advertised: string, nodeId: string, present: ReturnType<typeof valuesIn>): string {
  const { meshTlsCaFile, healthServerPort = 8790 } = present;
  const url = `${meshTlsCaFile === undefined ? "ws" : "wss"}://${hostAndPort(advertised, healthServerPort)}/mesh`;
  if (hostNetwork().addresses.some(({ address }) => address === advertised)) return url;
  return `${nodeId}=${url}`;
}
