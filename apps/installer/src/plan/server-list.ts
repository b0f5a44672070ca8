import { learntServers } from "@ringrift/config/internal";
import { parseServers } from "@ringrift/mesh";
import { findSelf, type SelfFacts } from "@ringrift/mesh/internal";
import { readServerAddress } from "@ringrift/protocol/internal";
import type { InstallPaths } from "../host/install-paths.ts";
import { serverUrl } from "../join/join-request.ts";
import { hostNetwork } from "../network/host-network.ts";
import { valuesIn } from "./settings-text.ts";

const maxServers = 7;

/** The server list that a service on this host has learned from the cluster, or else the configured one. */
export function knownServers(settings: string | null, { data }: InstallPaths): readonly string[] {
  return learntServers({ dataDir: data, servers: entriesOf(valuesIn(settings)) });
}

/** The `servers` setting in the canonical form that the services use. */
export function entriesOf({ servers = "", meshTlsCaFile }: ReturnType<typeof valuesIn>): readonly string[] {
  return servers
    .split(",")
    .map((text) => readServerAddress(text, { isSecure: meshTlsCaFile !== undefined })?.entry ?? text.trim())
    .filter((entry) => entry !== "")
    .map((entry) => (meshTlsCaFile === undefined ? entry : withScheme(entry, "wss")));
}

/** Whether a server on this host would recognize this entry as its own. */
export function isOwnEntry(entry: string, server: Omit<SelfFacts, "localAddresses">): boolean {
  const localAddresses = hostNetwork().addresses.map(({ address }) => address);
  try {
    return findSelf(parseServers(entry), { ...server, localAddresses }) !== "";
  } catch {
    return false;
  }
}

/**
 * Adds this server's entry, replacing any with the same name or address. The other entries let it find the cluster, and
 * keep it from leading alone.
 */
export function withOwnEntry(entries: readonly string[], own: string, nodeId: string): readonly string[] {
  const isOwn = (entry: string): boolean =>
    entry.startsWith(`${nodeId}=`) || serverUrl(entry).host === serverUrl(own).host;
  const others = entries.filter((entry) => !isOwn(entry));
  return [...others.slice(0, maxServers - 1), own];
}

/** Changes the scheme of an entry and keeps its port, which is part of the voter ID. */
export function withScheme(entry: string, scheme: "ws" | "wss"): string {
  return entry.replace(/(wss?):\/\/([^/]+)/, (_, old: string, host: string) => {
    const defaultPort = old === "ws" ? 80 : 443;
    return `${scheme}://${old === scheme || /:\d+$/.test(host) ? host : `${host}:${defaultPort}`}`;
  });
}
