import { randomBytes } from "node:crypto";
import { existsSync } from "node:fs";
import { hostAndPort } from "./address.ts";
import { configOf, type Draft } from "./configs.ts";
import { hostNetwork, serverAddress } from "./host-network.ts";
import { serverUrl } from "./join-call.ts";
import type { Places } from "./places.ts";
import { type SettingValues, valuesIn, withSettings } from "./settings-text.ts";

const publicNote =
  "The internet may reach this server, so reading needs the API token. Nothing that it sends is encrypted: docs/mutual-tls.md.";

/**
 * Adds to the settings of a server what they lack: where it is, and its secrets.
 *
 * @param address Where people want it to be from now on.
 * @param given What they set in this run. It wins over all else.
 */
export async function serverDraft(
  settings: string | null,
  address: string | undefined,
  given: SettingValues,
  places: Places,
): Promise<Draft> {
  const present = valuesIn(settings);
  const hasCertificate = present.meshTlsCertFile !== undefined;
  const isOneOfSeveral = present.servers?.includes(",") === true;
  const before =
    present.servers === undefined || isOneOfSeveral ? undefined : serverUrl(present.servers).hostname;
  const { called, listensOn, isPublic } = await serverAddress(address ?? before);
  const isMoved = address !== undefined || given.healthServerPort !== undefined;

  // Several servers share their secrets. Only the first may make them.
  const isFirst = given.servers !== undefined && present.meshKeyFile === undefined && !hasCertificate;
  const wanted = !isOneOfSeveral || isFirst ? secretsOf(present, places) : [];
  const secrets = new Map(
    wanted.filter(({ path }) => !existsSync(path)).map(({ path, text }) => [path, text]),
  );
  const isOpen = isPublic && !hasCertificate;
  const values = {
    ...(present.servers === undefined || (isMoved && !isOneOfSeveral)
      ? { servers: [entryOf(called, settings, places)] }
      : {}),
    healthServerHost: address === undefined ? (present.healthServerHost ?? listensOn) : listensOn,
    ...Object.fromEntries(wanted.map(({ key, path }) => [key, path])),
    ...(isOpen && present.tokenToRead === undefined ? { tokenToRead: "true" } : {}),
  };
  const notes = isOpen && present.tokenToRead !== "false" ? [publicNote] : [];
  return { settings: withSettings(settings, { ...values, ...given }), secrets, notes };
}

/** Those that the settings do not have in another place, each with a new text. */
function secretsOf(present: ReturnType<typeof valuesIn>, { keys, apiToken }: Places) {
  const meshKey = { key: "meshKeyFile", path: keys, text: `k1:${randomBytes(32).toString("base64")}\n` };
  const token = { key: "apiTokenFile", path: apiToken, text: `${randomBytes(32).toString("hex")}\n` };
  const needed = present.meshTlsCertFile === undefined ? [meshKey, token] : [token];
  return needed.filter(({ key, path }) => (present[key] ?? path) === path);
}

/** This server in a list of servers. By its address alone, it finds itself there only where that is one of this host. */
function entryOf(called: string, settings: string | null, places: Places): string {
  const { meshTlsCertFile, healthServerPort = 8790 } = valuesIn(settings);
  const url = `${meshTlsCertFile === undefined ? "ws" : "wss"}://${hostAndPort(called, healthServerPort)}/mesh`;
  if (hostNetwork().addresses.some(({ address }) => address === called)) return url;
  return `${configOf("health-server", { settings: settings ?? "" }, places, { only: ["nodeId"] }).nodeId}=${url}`;
}
