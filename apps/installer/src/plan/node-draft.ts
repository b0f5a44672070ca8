import { RingRiftError } from "@ringrift/protocol";
import { isLoopbackAddress, shellWord } from "@ringrift/protocol/internal";
import type { InstallPaths } from "../host/install-paths.ts";
import { type JoinResponse, requestJoin, serverUrl } from "../join/join-request.ts";
import { joinTarget } from "../secure/ca-pin.ts";
import { entriesOf, knownServers, withScheme } from "./server-list.ts";
import { configOf, type Draft, keyringIn } from "./service-config.ts";
import { valuesIn, withSettings } from "./settings-text.ts";

const keepsKey = "This host has already joined and keeps its existing key.";

/** Requests this node's settings and key from a server. @throws as `requestJoin` */
export async function nodeDraft(
  settings: string | null,
  address: string,
  { token, caHash }: { readonly token?: string | undefined; readonly caHash?: string | undefined },
  paths: InstallPaths,
): Promise<Draft> {
  const present = valuesIn(settings);
  const { server, ca } = await joinTarget(address, caHash, present.meshTlsCaFile);
  const nodeId = nameOf(settings, paths);
  const keyring = keyringIn(present.meshKeyFile);
  const oldServers =
    keyring === undefined
      ? []
      : [...knownServers(settings, paths), ...entriesOf(present)].map((each) => serverUrl(each).host);
  const isMember = oldServers.includes(server.host);
  if (token === undefined && !isMember)
    throw new RingRiftError("--join requires --token.", {
      code: "TOKEN_NEEDED",
      nextStep: "Run `sudo ringrift up` on a server to print the full join command.",
    });
  const pinned = (draft: Draft): Draft =>
    caHash === undefined || ca === null ? draft : withPinnedCa(draft, ca, paths);
  let response: JoinResponse;
  try {
    response = await requestJoin(server, nodeId, { token, keyring }, ca);
  } catch (error) {
    // A container restarts with the same command, even while its server is unreachable.
    if (!isMember || !(error instanceof RingRiftError) || error.code !== "SERVER_UNREACHABLE") throw error;
    return pinned({ settings: settings ?? "", secrets: new Map(), notes: [`${error.message} ${keepsKey}`] });
  }

  const { keys, clusterId, isRetired } = response;
  const servers = serversOf(response, server).map((entry) =>
    ca === null ? entry : withScheme(entry, "wss"),
  );
  const values = {
    servers,
    clusterId: clusterId === "ringrift" && present.clusterId === undefined ? "" : clusterId,
    // The key is bound to this ID, even if the hostname changes.
    nodeId,
    ...(keys === null ? {} : { meshKeyFile: paths.keys }),
  };
  const hasMoved =
    oldServers.length > 0 && !servers.some((each) => oldServers.includes(serverUrl(each).host));
  const oldToken =
    present.apiTokenFile === undefined ? "" : ` Also remove apiTokenFile from ${paths.settings}.`;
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
    secrets: new Map(keys === null ? [] : [[paths.keys, keys]]),
    notes,
  });
}

function withPinnedCa(draft: Draft, ca: string, paths: InstallPaths): Draft {
  const { tokenToRead = "true" } = valuesIn(draft.settings);
  return { ...draft, ca, settings: withSettings(draft.settings, { meshTlsCaFile: paths.ca, tokenToRead }) };
}

/** A single server may advertise an address that this host cannot reach. */
function serversOf({ servers }: JoinResponse, contacted: URL): readonly string[] {
  const isSingleServer =
    servers.length === 1 || servers.some((each) => isLoopbackAddress(serverUrl(each).hostname));
  return isSingleServer ? [`${contacted.origin.replace(/^http/, "ws")}${contacted.pathname}mesh`] : servers;
}

function nameOf(settings: string | null, paths: InstallPaths): string {
  const { nodeId } = configOf("node-agent", { settings: settings ?? "" }, paths, { only: ["nodeId"] });
  if (!/^localhost\b/.test(nodeId)) return nodeId;
  throw new RingRiftError(`Hostname ${nodeId} is too generic to use as a node ID.`, {
    code: "NAME_NEEDED",
    nextStep: "Set a unique ID with --set nodeId=NAME",
  });
}
