import { isIPv4 } from "node:net";
import type { SelfFacts } from "@ringrift/mesh/internal";
import { isLoopbackAddress } from "@ringrift/protocol/internal";

export function isWildcard(host: string): boolean {
  return ["0.0.0.0", "::", "[::]"].includes(host);
}

/**
 * The address to register for a server without an entry in `servers`: its listen address, or else the interface address that
 * has the longest prefix in common with another server or with etcd.
 */
export function advertisedHost({ host, localAddresses }: SelfFacts, peerUrls: readonly string[]): string {
  if (!isWildcard(host)) return host;
  const peers = peerUrls.map((url) => new URL(url).hostname.replace(/^\[|\]$/g, ""));
  const closeness = (address: string): number =>
    Math.max(0, ...peers.map((peer) => commonGroups(address, peer))) + (isIPv4(address) ? 0.5 : 0);
  const [best = "127.0.0.1"] = localAddresses
    .filter((address) => !isLoopbackAddress(address) && !/^(fe80:|169\.254\.)/.test(address))
    .filter((address) => host !== "0.0.0.0" || isIPv4(address))
    .toSorted((a, b) => closeness(b) - closeness(a));
  return best;
}

function commonGroups(a: string, b: string): number {
  const [own, other] = [a.split(/[.:]/), b.split(/[.:]/)];
  const first = own.findIndex((group, index) => group !== other[index]);
  return first === -1 ? own.length : first;
}
