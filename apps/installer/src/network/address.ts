import { BlockList, isIP, isIPv6 } from "node:net";
import { RingRiftError } from "@ringrift/protocol";
import { isLoopbackAddress } from "@ringrift/protocol/internal";

export interface HostNetwork {
  /** All addresses of this host. */
  readonly addresses: readonly { readonly device: string; readonly address: string }[];
  /** The device of the default route; null without one. */
  readonly mainDevice: string | null;
}

export interface ServerAddress {
  /** The IP address or hostname that other hosts connect to. */
  readonly advertised: string;
  readonly listensOn: string;
  /** The internet may reach it. */
  readonly isPublic: boolean;
}

/** Bridges and tunnels of containers and virtual machines, and the link to a server's own BMC: no other host reaches them. */
const hostOnlyDevice =
  /^(?:docker|br-[\da-f]{12}|veth|cni|flannel|cali|cilium|kube-|nodelocaldns|tunl|vxlan|weave|virbr|lx[cd]br|incusbr|podman|usb|idrac)/;

const privateRanges = ranges("10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "100.64.0.0/10", "fc00::/7");
const linkRanges = ranges("169.254.0.0/16", "fe80::/10");

/**
 * Chooses a server's advertised and listen addresses. By default, it never listens on a public address.
 *
 * @param given The value of `--address`, and the addresses that it resolves to.
 * @throws RingRiftError if this host has no private address and none is specified
 */
export function chooseAddress(
  network: HostNetwork,
  given?: { readonly name: string; readonly addresses: readonly string[] },
): ServerAddress {
  const all = network.addresses.map(({ address }) => address);
  const advertised = given?.name ?? privateAddress(network);
  // Debian resolves its own hostname to 127.0.1.1, unlike other hosts.
  const resolved = (given?.addresses ?? [advertised]).filter((each) => !isLoopbackAddress(each));
  if (isLoopbackAddress(advertised) || advertised === "localhost")
    return { advertised, listensOn: advertised, isPublic: false };
  const local = resolved.find((each) => all.includes(each));
  if (local === undefined && isIP(advertised) !== 0 && !isPublic(advertised))
    throw new RingRiftError(`${advertised} is not a local address.`, {
      code: "ADDRESS_NOT_HERE",
      nextStep: `Local addresses: ${routableAddresses(network).join(", ") || "unknown"}.`,
    });
  const wildcard = resolved.length > 0 && resolved.every((each) => isIPv6(each)) ? "::" : "0.0.0.0";
  const hasPublic = publicAddress(network, wildcard) !== undefined;
  // A wildcard address also covers loopback and the host's other networks.
  const listensOn = local !== undefined && (hasPublic || isIPv6(local)) ? local : wildcard;
  return {
    advertised,
    listensOn,
    isPublic: resolved.some(isPublic) || (listensOn === wildcard && hasPublic),
  };
}

/** An address at which a process that listens on a wildcard address is open to the internet. */
export function publicAddress({ addresses }: HostNetwork, listensOn: string): string | undefined {
  const isCovered = (address: string): boolean =>
    listensOn === "::" || (listensOn === "0.0.0.0" && !isIPv6(address));
  return addresses.find(({ address }) => isCovered(address) && isPublic(address))?.address;
}

function privateAddress(network: HostNetwork): string {
  const routable = routableAddresses(network);
  const found = routable.find((each) => !isPublic(each));
  if (found !== undefined) return found;
  const [first] = routable;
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

/** In order of preference: IPv4, then the device of the default route. */
function routableAddresses({ addresses, mainDevice }: HostNetwork): readonly string[] {
  const rank = ({ device, address }: HostNetwork["addresses"][number]): number =>
    (isIPv6(address) ? 2 : 0) + (device === mainDevice ? 0 : 1);
  return addresses
    .filter(({ device }) => device === mainDevice || !hostOnlyDevice.test(device))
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
