import { BlockList, isIP } from "node:net";
import { NotifyError } from "../notify-error.ts";

export type ProxyVariables = Readonly<Record<string, string | undefined>>;

/** The proxy for a URL, by the variables that curl reads; null for a direct connection. @throws NotifyError if its URL is invalid */
export function proxyFor(url: URL, env: ProxyVariables): URL | null {
  const variable = (name: string): string => (env[name] || env[name.toUpperCase()] || "").trim();
  const text = variable(`${url.protocol.slice(0, -1)}_proxy`) || variable("all_proxy");
  const exceptions = variable("no_proxy")
    .toLowerCase()
    .split(/[\s,]+/);
  if (text === "" || /^socks\w*:\/\//i.test(text) || exceptions.some((each) => isExcepted(url, each)))
    return null;
  const proxy = URL.parse(text.includes("://") ? text : `http://${text}`);
  // On another host, "localhost" is another receiver.
  if (isLoopback(url) && (proxy === null || !isLoopback(proxy))) return null;
  // An unescaped password can pass for a port and a path.
  if (proxy !== null && /^https?:$/.test(proxy.protocol) && !/[/?#].*@/.test(proxy.href.slice(8)))
    return proxy;
  const nextStep = "Use http://HOST:PORT, and percent-encode /, ? and # in a password.";
  throw new NotifyError("Invalid proxy URL in the server's environment.", { code: "NOT_REACHED", nextStep });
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
