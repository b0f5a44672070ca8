// core: pure
/**
 * Whether a call with this `Host` header asked for this program. A foreign web page can point its own host name at our
 * address and then read our answers (DNS rebinding), but it cannot do so with an address or with a name of ours.
 */
export function isKnownHost(host: string, names: ReadonlySet<string>): boolean {
  const [, name = ""] = /^(\[[\da-f:.]+\]|[\w.-]+)(?::\d+)?$/i.exec(host) ?? [];
  const plain = plainName(name);
  const isAddress = plain.startsWith("[") || /^\d{1,3}(\.\d{1,3}){3}$/.test(plain);
  return isAddress || names.has(plain);
}

/** The names of this host: as the system has it, without its domain, and with each search domain of `/etc/resolv.conf`. */
export function ownNames(hostName: string, resolvConf: string): readonly string[] {
  const [short = ""] = hostName.split(".");
  return [hostName, short, ...searchDomains(resolvConf).map((domain) => `${short}.${domain}`)].map(plainName);
}

function searchDomains(resolvConf: string): readonly string[] {
  const lines = [...resolvConf.matchAll(/^[ \t]*(?:search|domain)[ \t]+(.+)$/gm)];
  return lines.flatMap(([, list = ""]) => list.trim().split(/\s+/)).map(plainName);
}

/**
 * The full name that this one stands for, if it were a Service in the namespace of this pod: `NAME`, `NAME.NAMESPACE` and
 * `NAME.NAMESPACE.svc` are `NAME.NAMESPACE.svc.DOMAIN`. Null for other names, and outside Kubernetes.
 */
export function fullServiceName(name: string, resolvConf: string): string | null {
  const domains = searchDomains(resolvConf);
  for (const domain of domains) {
    const [, namespace, ofCluster = ""] = /^([^.]+)\.(svc\..+)$/.exec(domain) ?? [];
    if (!domains.includes(ofCluster) || namespace === undefined) continue;
    if (!name.includes(".")) return `${name}.${domain}`;
    const ending = [domain, `${namespace}.svc`, namespace].find((each) => name.endsWith(`.${each}`));
    return ending === undefined ? null : name.slice(0, -ending.length) + domain;
  }
  return null;
}

/** The names that `/etc/hosts` gives to addresses of this host. */
export function listedNames(hosts: string, isOwn: (address: string) => boolean): readonly string[] {
  return hosts.split("\n").flatMap((line) => {
    const [address = "", ...names] = line.replace(/#.*/, "").trim().split(/\s+/);
    return isOwn(address) ? names.map(plainName) : [];
  });
}

/**
 * True for a name that only this site can give: one without a domain, in a domain of this host, or in one that the internet
 * does not have. Any other one may be a stranger's, wherever it leads.
 */
export function isOfSite(name: string, own: Iterable<string>, resolvConf: string): boolean {
  const ofHost = [...own]
    .map((each) => each.slice(each.indexOf(".") + 1))
    .filter((domain) => domain.includes("."));
  const domains = [
    "local",
    "localhost",
    "localdomain",
    "internal",
    "home.arpa",
    ...searchDomains(resolvConf),
    ...ofHost,
  ];
  return !name.includes(".") || domains.some((domain) => domain !== "" && name.endsWith(`.${domain}`));
}

/** The host name within a URL, in the form in which names are compared. */
export function nameInUrl(url: string): string {
  return plainName(new URL(url).hostname);
}

/** A host name in the form in which names are compared. */
export function plainName(name: string): string {
  return name.toLowerCase().replace(/\.+$/, "");
}
