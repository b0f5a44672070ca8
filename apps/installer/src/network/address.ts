import { BlockList, isIP, isIPv6 } from "node:net";
import { isLoopbackAddress, RingRiftError } from "@ringrift/protocol";

export interface HostNetwork {
  /** All addresses of this host. */
  readonly addresses: readonly { readonly device: string; readonly address: string }[];
  /** The device of the default route; null without one. */
  readonly mainDevice: string | null;
}

export interface ServerAddress {
  /** What other hosts call: an address or a name. */
  readonly called: string;
  readonly listensOn: string;
  /** The internet may reach it. */
  readonly isPublic: boolean;
}

/** Bridges and tunnels of containers and virtual machines, and the link to a server's own BMC: no other host reaches them. */
const innerDevice =
  /^(?:docker|br-[\da-f]{12}|veth|cni|flannel|cali|cilium|kube-|nodelocaldns|tunl|vxlan|weave|virbr|lx[cd]br|incusbr|podman|usb|idrac)/;

const privateRanges = ranges("10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "100.64.0.0/10", "fc00::/7");
const linkRanges = ranges("169.254.0.0/16", "fe80::/10");

/**
 * Where a server is called and listens. By itself, it never listens where the internet may reach it.
 *
 * @param given The address or name that a person gave, and the addresses that it stands for.
 * @throws RingRiftError where this host has no private address, and none is given
 */
export function chooseAddress(
  network: HostNetwork,
  given?: { readonly name: string; readonly addresses: readonly string[] },
): ServerAddress {
  const all = network.addresses.map(({ address }) => address);
  const called = given?.name ?? privateAddress(network);
  // Debian gives the name of a host the address 127.0.1.1, which is not what other hosts find.
  const meant = (given?.addresses ?? [called]).filter((each) => !isLoopbackAddress(each));
  if (isLoopbackAddress(called) || called === "localhost")
    return { called, listensOn: called, isPublic: false };
  const own = meant.find((each) => all.includes(each));
  if (own === undefined && isIP(called) !== 0 && !isPublic(called))
    throw new RingRiftError(`${called} is not a local address.`, {
      code: "ADDRESS_NOT_HERE",
      nextStep: `Local addresses: ${outerAddresses(network).join(", ") || "unknown"}.`,
    });
  const wildcard = meant.length > 0 && meant.every((each) => isIPv6(each)) ? "::" : "0.0.0.0";
  const hasPublic = publicAddress(network, wildcard) !== undefined;
  // On all addresses, it also answers on loopback and in the host's other networks.
  const listensOn = own !== undefined && (hasPublic || isIPv6(own)) ? own : wildcard;
  return { called, listensOn, isPublic: meant.some(isPublic) || (listensOn === wildcard && hasPublic) };
}

/** An address at which a process that listens on a wildcard address is open to the internet. */
export function publicAddress({ addresses }: HostNetwork, listensOn: string): string | undefined {
  const isCovered = (address: string): boolean =>
    listensOn === "::" || (listensOn === "0.0.0.0" && !isIPv6(address));
  return addresses.find(({ address }) => isCovered(address) && isPublic(address))?.address;
}

function privateAddress(network: HostNetwork): string {
  const outer = outerAddresses(network);
  const found = outer.find((each) => !isPublic(each));
  if (found !== undefined) return found;
  const [first] = outer;
  throw new RingRiftError(
    first === undefined
      ? "This host has no network address."
      : `This host has only public addresses, such as ${first}.`,
    {
      code: "ADDRESS_NEEDED",
      nextStep: `To monitor only this host, add: --address 127.0.0.1${first === undefined ? "" : `\nTo let other hosts join over the internet, add: --address ${first}`}`,
    },
  );
}

/** The best first: IPv4, and that of the default route. */
function outerAddresses({ addresses, mainDevice }: HostNetwork): readonly string[] {
  const rank = ({ device, address }: HostNetwork["addresses"][number]): number =>
    (isIPv6(address) ? 2 : 0) + (device === mainDevice ? 0 : 1);
  return addresses
    .filter(({ device }) => device === mainDevice || !innerDevice.test(device))
    .filter(({ address }) => !isLoopbackAddress(address) && !isIn(linkRanges, address))
    .toSorted((one, other) => rank(one) - rank(other))
    .map(({ address }) => address);
}

function isPublic(address: string): boolean {
  return !isLoopbackAddress(address) && !isIn(privateRanges, address) && !isIn(linkRanges, address);
}

function isIn(list: BlockList, address: string): boolean {
  return list.check(address, isIPv6(address) ? "ipv6" : "ipv4");
}

function ranges(...texts: readonly string[]): BlockList {
  const list = new BlockList();
  for (const [first = "", length] of texts.map((text) => text.split("/")))
    list.addSubnet(first, Number(length), isIPv6(first) ? "ipv6" : "ipv4");
  return list;
}
