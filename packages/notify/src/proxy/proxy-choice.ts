import { BlockList, isIP } from "node:net";

export type ProxyVariables = Readonly<Record<string, string | undefined>>;

/** The proxy for a URL, by the variables that curl reads; null where the request goes directly. */
export function proxyFor(url: URL, env: ProxyVariables): URL | null {
  const variable = (name: string): string => (env[name] || env[name.toUpperCase()] || "").trim();
  const text = variable(`${url.protocol.slice(0, -1)}_proxy`) || variable("all_proxy");
  const proxy = URL.parse(text.includes("://") ? text : `http://${text}`);
  if (proxy === null || !/^https?:$/.test(proxy.protocol)) return null;
  // On another host, "localhost" is another receiver.
  if (isLoopback(url) && !isLoopback(proxy)) return null;
  const exceptions = variable("no_proxy")
    .toLowerCase()
    .split(/[\s,]+/);
  return exceptions.some((exception) => isExcepted(url, exception)) ? null : proxy;
}

/** Without the brackets of an IPv6 address. */
function hostOf({ hostname }: URL): string {
  return hostname.replace(/^\[|\]$/g, "");
}

export function portOf({ port, protocol }: URL): number {
  return Number(port || (protocol === "https:" ? 443 : 80));
}

function isLoopback(url: URL): boolean {
  return /^(?:localhost|127\.[\d.]+|::1)$/.test(hostOf(url));
}

/** @param exception `*`, a name with all below it, an address, either with a port, or a network such as `10.0.0.0/8`. */
function isExcepted(url: URL, exception: string): boolean {
  const host = hostOf(url);
  if (exception === "*" || exception === host) return true;
  const [, network = "", bits] = /^(.+)\/(\d{1,3})$/.exec(exception) ?? [];
  if (bits !== undefined) return isInNetwork(host, network, Number(bits));
  const [, name = "", port] = /^\*?\.?\[?(.+?)\]?(?::(\d+))?$/.exec(exception) ?? [];
  const isNamed = name !== "" && (host === name || host.endsWith(`.${name}`));
  return isNamed && (port === undefined || Number(port) === portOf(url));
}

function isInNetwork(host: string, network: string, bits: number): boolean {
  const version = isIP(network);
  if (version === 0 || isIP(host) !== version || bits > (version === 4 ? 32 : 128)) return false;
  const family = version === 4 ? "ipv4" : "ipv6";
  const list = new BlockList();
  list.addSubnet(network, bits, family);
  return list.check(host, family);
}
