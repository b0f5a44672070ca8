// core: pure

interface ServerAddress {
  /** HTTP(S) base URL, including any sub-path, without a trailing slash. */
  readonly base: string;
  /** WebSocket URL of the mesh. */
  readonly mesh: string;
  /** Canonical entry for the `servers` setting: `mesh`, with its `name=` prefix if it had one. */
  readonly entry: string;
  /** False if the address has credentials, a query or a fragment. */
  readonly isPlain: boolean;
}

/** Defaults for an address without a scheme. A full URL follows the usual URL rules. */
interface AddressDefaults {
  readonly isSecure?: boolean;
  readonly port?: number;
}

/** Parses `[name=]host[:port][/path]`, an IPv6 address, or an HTTP or WebSocket URL; null if invalid. */
export function readServerAddress(text: string, defaults: AddressDefaults = {}): ServerAddress | null {
  const [, name = "", address = ""] = /^([a-z\d][\w.-]{0,99}=)?([^\s,]+)$/i.exec(text.trim()) ?? [];
  const url = address.includes("://") ? URL.parse(address) : completeUrl(address, defaults);
  if (url === null || !/^(http|ws)s?:$/.test(url.protocol)) return null;
  const isPlain = url.username + url.password + url.search + url.hash === "";
  const root = new URL("/", url).href.slice(0, -1);
  // No proxy is expected on our own ports: there, a path such as /status was copied along with the address.
  const isDirect = ["8790", "8791"].includes(url.port) && !url.pathname.endsWith("/mesh");
  const prefix = isDirect ? "" : url.pathname.replace(/(\/mesh)?\/?$/, "");
  // A proxy may publish the mesh under any path, which then implies nothing about the HTTP API.
  const isCustomMesh =
    url.protocol.startsWith("ws") && url.pathname !== "/" && !url.pathname.endsWith("/mesh");
  const mesh = root.replace(/^http/, "ws") + (isCustomMesh ? url.pathname : `${prefix}/mesh`);
  return {
    base: root.replace(/^ws/, "http") + (isCustomMesh ? "" : prefix),
    mesh,
    entry: name + mesh,
    isPlain,
  };
}

function completeUrl(address: string, { isSecure = false, port = 8790 }: AddressDefaults): URL | null {
  const bracketed = URL.canParse(`http://[${address}]`) ? `[${address}]` : address;
  const [, host, ownPort = port, path = ""] =
    /^(\[[^\]]+\]|\w[\w.-]*)(?::([1-9]\d*))?(\/(?!\/).*)?$/.exec(bracketed) ?? [];
  if (host === undefined) return null;
  const url = URL.parse(`${isSecure ? "https" : "http"}://${host}:${ownPort}${path}`);
  // The URL standard turns `8790`, `10.0.1` and `010.0.0.1` into IPv4 addresses that nobody meant.
  return host.startsWith("[") || url?.hostname === host.toLowerCase() ? url : null;
}
