import { randomBytes } from "node:crypto";
import { hostAndPort, readBoolean } from "@ringrift/protocol/internal";
import { fileExists } from "../host/changes.ts";
import type { Places } from "../host/install-paths.ts";
import { serverUrl } from "../join/join-request.ts";
import { hostNetwork, serverAddress } from "../network/host-network.ts";
import { entriesOf, isOwnEntry, presentServers, withOwnEntry } from "./server-list.ts";
import { configOf, type Draft } from "./service-config.ts";
import { type SettingValues, valuesIn, withSettings } from "./settings-text.ts";

const publicNote = "This server may be reachable from the internet, so read access requires the API token.";

/**
 * Adds to the settings of a server what they lack: where it is, and its secrets.
 *
 * @param address Where people want it to be from now on.
 * @param given What they set in this run. It wins over all else.
 * @param hasRun False where the settings may be copied from another server.
 */
export async function serverDraft(
  settings: string | null,
  address: string | undefined,
  given: SettingValues,
  places: Places,
  hasRun: boolean,
): Promise<Draft> {
  const present = valuesIn(settings);
  const hasCertificate = present.meshTlsCertFile !== undefined;
  const isOneOfSeveral = present.servers?.includes(",") === true;
  const before =
    present.servers === undefined || isOneOfSeveral ? undefined : serverUrl(present.servers).hostname;
  const { called, listensOn, isPublic } = await serverAddress(address ?? before);
  const isMoved = address !== undefined || given.healthServerPort !== undefined;
  const canMove = address !== undefined || !isOneOfSeveral;
  const servers =
    present.servers === undefined || (isMoved && canMove)
      ? serversWith({ called, listensOn, hasRun, isGiven: given.servers !== undefined }, settings, places)
      : null;

  // Several servers share their secrets. Only the first may make them.
  const isFirst = given.servers !== undefined && present.meshKeyFile === undefined && !hasCertificate;
  const isLone = servers === null ? !isOneOfSeveral : servers.length === 1;
  const wanted = isLone || isFirst ? secretsOf(present, places) : [];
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

interface NewPlace {
  readonly called: string;
  readonly listensOn: string;
  readonly hasRun: boolean;
  /** The list of the settings was set in this run. */
  readonly isGiven: boolean;
}

/** The setting `servers` of a server that is new or has moved. Null where it stays as it is. */
function serversWith(
  { called, listensOn, hasRun, isGiven }: NewPlace,
  settings: string | null,
  places: Places,
): readonly string[] | null {
  const present = valuesIn(settings);
  const only = ["nodeId", "healthServerPort"];
  const { nodeId, port } = configOf("health-server", { settings: settings ?? "" }, places, { only });
  const own = entryOf(called, nodeId, present);
  const written = entriesOf(present);
  const isNamed = written.some((entry) => isOwnEntry(entry, { host: listensOn, port, nodeId }));
  const hasSecrets = present.meshKeyFile !== undefined || present.meshTlsCertFile !== undefined;
  if (isGiven) return isNamed || !hasSecrets ? null : withOwnEntry(written, own, nodeId);
  // The settings of the first server name it alone, also after others were added.
  const known = presentServers(settings, places);
  if (known.length > 1) return isNamed && written.length > 1 ? null : withOwnEntry(known, own, nodeId);
  const isOfOtherHost = (entry: string): boolean =>
    !isOwnEntry(entry, { host: "0.0.0.0", port: Number(serverUrl(entry).port), nodeId });
  // A server that has run alone here moves. One that was removed from a cluster does not begin its own.
  const isOfOthers = hasRun ? known.join() !== written.join() || written.length > 1 : hasSecrets;
  return isOfOthers && known.every(isOfOtherHost) ? withOwnEntry(known, own, nodeId) : [own];
}

/** Those that the settings do not have in another place, each with a new text. */
function secretsOf(present: ReturnType<typeof valuesIn>, { keys, apiToken }: Places) {
  const meshKey = { key: "meshKeyFile", path: keys, text: `k1:${randomBytes(32).toString("base64")}\n` };
  const token = { key: "apiTokenFile", path: apiToken, text: `${randomBytes(32).toString("hex")}\n` };
  const needed = present.meshTlsCertFile === undefined ? [meshKey, token] : [token];
  return needed.filter(({ key, path }) => (present[key] ?? path) === path);
}

/** This server in a list of servers. By its address alone, it finds itself there only where that is one of this host. */
function entryOf(called: string, nodeId: string, present: ReturnType<typeof valuesIn>): string {
  const { meshTlsCaFile, healthServerPort = 8790 } = present;
  const url = `${meshTlsCaFile === undefined ? "ws" : "wss"}://${hostAndPort(called, healthServerPort)}/mesh`;
  if (hostNetwork().addresses.some(({ address }) => address === called)) return url;
  return `${nodeId}=${url}`;
}
