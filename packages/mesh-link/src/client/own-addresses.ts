// core: pure
import type { ServerList } from "@ringrift/protocol";
import type { ServerAddress } from "./servers.ts";

/**
 * An address in the settings of a node wins, since nodes may reach a server by different ways.
 *
 * @param requiresTls Whether the node has a CA, and therefore never connects without TLS
 */
export function withOwnAddresses(
  { servers, moved = [] }: ServerList,
  own: readonly ServerAddress[],
  requiresTls: boolean = false,
): ServerAddress[] {
  return (requiresTls ? withTls(servers) : withOwnScheme(servers, own)).map((entry) =>
    moved.includes(entry.voter) ? entry : (own.find(({ voter }) => voter === entry.voter) ?? entry),
  );
}

export function withTls(servers: readonly ServerAddress[]): readonly ServerAddress[] {
  return servers.map(({ voter, url }) => ({ voter, url: tlsUrl(url) }));
}

/** The same host and port with `wss://`. */
export function tlsUrl(url: string): string {
  if (isTls(url)) return url;
  const { hostname, port, pathname, search } = new URL(url);
  return new URL(`wss://${hostname}:${port || 80}${pathname}${search}`).href;
}

/**
 * A stored list keeps its URLs when TLS is turned on or off. The switch shows as a listed address that the settings
 * have with the other scheme. Any other difference may be a TLS proxy, and is preserved.
 */
function withOwnScheme(
  servers: readonly ServerAddress[],
  own: readonly ServerAddress[],
): readonly ServerAddress[] {
  const isConfigured = (url: string, part: "host" | "port"): boolean =>
    new URL(url).port !== "" && own.some((each) => new URL(each.url)[part] === new URL(url)[part]);
  if (own.every(({ url }) => isTls(url)))
    return servers.some(({ url }) => !isTls(url) && isConfigured(url, "host")) ? withTls(servers) : servers;
  const wasTurnedOff =
    !own.some(({ url }) => isTls(url)) && servers.some(({ url }) => isTls(url) && isConfigured(url, "port"));
  if (!wasTurnedOff) return servers;
  return servers.map(({ voter, url }) => ({
    voter,
    url: new URL(url).port === "" ? url : url.replace(/^wss:/, "ws:"),
  }));
}

function isTls(url: string): boolean {
  return url.startsWith("wss:");
}
