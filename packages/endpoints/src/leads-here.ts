import { lookup, lookupService } from "node:dns/promises";
import { readFile } from "node:fs/promises";
import { hostname, networkInterfaces } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import { isLoopbackAddress } from "@ringrift/protocol/internal";
import { fullServiceName, isOfSite, listedNames, ownNames, plainName } from "./host-names.ts";

const lookupMs = 2000;
const mostLookups = 8;

/** What this host knows of names. */
export interface NameSources {
  hostName(): string;
  addresses(): readonly string[];
  /** Empty for a file that cannot be read. */
  read(path: string): Promise<string>;
  addressesOf(name: string): Promise<readonly string[]>;
  namesOf(address: string): Promise<readonly string[]>;
}

/**
 * Whether a name is one of this host: by the system, by `/etc/hosts`, as the name of the address that was called, as an
 * alias at this site, or as a Service in the namespace of this pod.
 */
export async function leadsHere(
  name: string,
  calledAt: string | undefined,
  sources: NameSources = thisHost,
): Promise<boolean> {
  const [resolvConf, hosts] = await Promise.all([
    sources.read("/etc/resolv.conf"),
    sources.read("/etc/hosts"),
  ]);
  const addresses = sources.addresses();
  const isOwn = (address: string): boolean => isLoopbackAddress(address) || addresses.includes(address);
  const own = new Set(ownNames(sources.hostName(), resolvConf));
  const listed = listedNames(hosts, isOwn);
  if (own.has(name) || listed.includes(name)) return true;
  // A stranger may own the public name NAME.NAMESPACE. A browser comes by port-forward, on loopback; a Service never does.
  const service = isLoopbackAddress(calledAt) ? null : fullServiceName(name, resolvConf);
  // With the dot at its end no search domain is tried, so only the cluster answers.
  if (service !== null && (await sources.addressesOf(`${service}.`)).length > 0) return true;
  const [short = ""] = plainName(sources.hostName()).split(".");
  const reverse = calledAt === undefined ? [] : await sources.namesOf(calledAt.replace(/^::ffff:/, ""));
  for (const each of [...reverse.map(plainName), ...listed.filter((one) => one.startsWith(`${short}.`))])
    own.add(each);
  return own.has(name) || (isOfSite(name, own, resolvConf) && (await sources.addressesOf(name)).some(isOwn));
}

let lookups = 0;

/** Anybody can send unknown names, and a name server may hang. */
async function bounded(ask: () => Promise<readonly string[]>): Promise<readonly string[]> {
  if (lookups >= mostLookups) return [];
  lookups += 1;
  const asked = ask()
    .catch(() => [])
    .finally(() => {
      lookups -= 1;
    });
  return await Promise.race([asked, sleep(lookupMs, [], { ref: false })]);
}

const thisHost: NameSources = {
  hostName: hostname,
  addresses: () =>
    Object.values(networkInterfaces()).flatMap((all = []) => all.map(({ address }) => address)),
  read: (path) => readFile(path, "utf8").catch(() => ""),
  addressesOf: (name) =>
    bounded(async () => (await lookup(name, { all: true })).map(({ address }) => address)),
  namesOf: (address) => bounded(async () => [(await lookupService(address, 0)).hostname]),
};
