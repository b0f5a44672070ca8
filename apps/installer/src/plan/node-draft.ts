import { isLoopbackAddress, RingRiftError } from "@ringrift/protocol";
import { shellWord } from "@ringrift/protocol/internal";
import type { Places } from "../host/install-paths.ts";
import { callServer, serverUrl, type Welcome } from "../join/join-request.ts";
import { joinTarget } from "../secure/ca-pin.ts";
import { entriesOf, presentServers, withScheme } from "./server-list.ts";
import { configOf, type Draft, keyringIn } from "./service-config.ts";
import { valuesIn, withSettings } from "./settings-text.ts";

const keepsKey = "This host has already joined and keeps its existing key.";

/** Asks a server for the settings and the key of this node. @throws as `callServer` */
export async function nodeDraft(
  settings: string | null,
  address: string,
  { token, caHash }: { readonly token?: string | undefined; readonly caHash?: string | undefined },
  places: Places,
): Promise<Draft> {
  const present = valuesIn(settings);
  const { server, ca } = await joinTarget(address, caHash, present.meshTlsCaFile);
  const nodeId = nameOf(settings, places);
  const keyring = keyringIn(present.meshKeyFile);
  const oldServers =
    keyring === undefined
      ? []
      : [...presentServers(settings, places), ...entriesOf(present)].map((each) => serverUrl(each).host);
  const isMember = oldServers.includes(server.host);
  if (token === undefined && !isMember)
    throw new RingRiftError("--join requires --token.", {
      code: "TOKEN_NEEDED",
      nextStep: "Run `sudo ringrift up` on a server to print the full join command.",
    });
  const pinned = (draft: Draft): Draft =>
    caHash === undefined || ca === null ? draft : withPinnedCa(draft, ca, places);
  let welcome: Welcome;
  try {
    welcome = await callServer(server, nodeId, { token, keyring }, ca);
  } catch (error) {
    // A container starts again with the same line, also while its server is away.
    if (!isMember || !(error instanceof RingRiftError) || error.code !== "SERVER_UNREACHABLE") throw error;
    return pinned({ settings: settings ?? "", secrets: new Map(), notes: [`${error.message} ${keepsKey}`] });
  }

  const { keys, clusterId, isRetired } = welcome;
  const servers = serversOf(welcome, server).map((entry) => (ca === null ? entry : withScheme(entry, "wss")));
  const values = {
    servers,
    clusterId: clusterId === "ringrift" && present.clusterId === undefined ? "" : clusterId,
    // The key is for this name, also when the host gets another.
    nodeId,
    ...(keys === null ? {} : { meshKeyFile: places.keys }),
  };
  const hasMoved =
    oldServers.length > 0 && !servers.some((each) => oldServers.includes(serverUrl(each).host));
  const oldToken =
    present.apiTokenFile === undefined ? "" : ` Also remove apiTokenFile from ${places.settings}.`;
  const notes = [
    ...(keys === null && token !== undefined
      ? [`The join token has expired (valid for 1 hour). ${keepsKey}`]
      : []),
    ...(isRetired
      ? [
          `${nodeId} is retired. To resume monitoring, run on a server: sudo ringrift unretire ${shellWord(nodeId)}`,
        ]
      : []),
    ...(hasMoved
      ? [
          `This host previously used server ${oldServers[0]}. If that server belongs to another cluster, run \`sudo ringrift forget ${shellWord(nodeId)}\` on it.${oldToken}`,
        ]
      : []),
  ];
  return pinned({
    settings: withSettings(settings, values),
    secrets: new Map(keys === null ? [] : [[places.keys, keys]]),
    notes,
  });
}

function withPinnedCa(draft: Draft, ca: string, places: Places): Draft {
  const { tokenToRead = "true" } = valuesIn(draft.settings);
  return { ...draft, ca, settings: withSettings(draft.settings, { meshTlsCaFile: places.ca, tokenToRead }) };
}

/** A lone server may know itself by an address that is of no use here. */
function serversOf({ servers }: Welcome, asked: URL): readonly string[] {
  const isLone = servers.length === 1 || servers.some((each) => isLoopbackAddress(serverUrl(each).hostname));
  return isLone ? [`${asked.origin.replace(/^http/, "ws")}${asked.pathname}mesh`] : servers;
}

function nameOf(settings: string | null, places: Places): string {
  const { nodeId } = configOf("node-agent", { settings: settings ?? "" }, places, { only: ["nodeId"] });
  if (!/^localhost\b/.test(nodeId)) return nodeId;
  throw new RingRiftError(`Hostname ${nodeId} is too generic to use as a node ID.`, {
    code: "NAME_NEEDED",
    nextStep: "Set a unique ID with --set nodeId=NAME",
  });
}
