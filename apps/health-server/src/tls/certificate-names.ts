import { hostname, networkInterfaces } from "node:os";
import type { HealthServerConfig } from "@ringrift/config";

/** A Kubernetes node in IPVS mode has an address for every Service. */
const maxInterfaceAddresses = 64;

/**
 * The subject alternative names of a generated certificate. They cover every listed server, because a server
 * cannot always recognize its own DNS name. The mesh handshake verifies which server responded.
 */
export function certificateNames(
  { host, nodeId, publicUrl, tlsNames }: HealthServerConfig,
  servers: readonly { readonly url: string }[],
): readonly string[] {
  const urls = [...servers.map(({ url }) => url), ...(publicUrl === null ? [] : [publicUrl])];
  const addresses = Object.values(networkInterfaces())
    .flatMap((list) => list ?? [])
    .flatMap(({ address, scopeid }) => (scopeid ? [] : address));
  const names = [
    ...["localhost", "127.0.0.1", "::1", host, nodeId, hostname(), hostname().replace(/\..*/, "")],
    ...urls.map((url) => new URL(url).hostname.replace(/^\[|\]$/g, "")),
    ...tlsNames,
    ...addresses.slice(0, maxInterfaceAddresses),
  ].map((name) => name.toLowerCase().replace(/\.$/, ""));
  return [...new Set(names)].filter((name) => /^[\w*:.-]+$/.test(name));
}
