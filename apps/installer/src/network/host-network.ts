import { lookup } from "node:dns/promises";
import { isIP } from "node:net";
import { networkInterfaces } from "node:os";
import { RingRiftError } from "@ringrift/protocol";
import { textOf } from "../host/changes.ts";
import { chooseAddress, type HostNetwork, type ServerAddress } from "./address.ts";

export function hostNetwork(): HostNetwork {
  return {
    addresses: Object.entries(networkInterfaces()).flatMap(([device, list = []]) =>
      list.map(({ address }) => ({ device, address })),
    ),
    mainDevice:
      /^(\S+)\t00000000\t/m.exec(textOf("/proc/net/route") ?? "")?.[1] ??
      /^0{32} 00 .* (?!lo$)(\S+)$/m.exec(textOf("/proc/net/ipv6_route") ?? "")?.[1] ??
      null,
  };
}

/** @throws RingRiftError if `given` is neither an IP address nor a resolvable name, and as {@link chooseAddress} */
export async function serverAddress(given: string | undefined): Promise<ServerAddress> {
  if (given === undefined) return chooseAddress(hostNetwork());
  const name = given.replace(/^\[(.*)\]$/, "$1");
  const isValid = (isIP(name) !== 0 || /^[a-z][\w.-]*$/i.test(name)) && !["0.0.0.0", "::"].includes(name);
  const found = isValid ? await lookup(name, { all: true }).catch(() => []) : [];
  if (found.length === 0)
    throw new RingRiftError(`Address "${given}" is not reachable from other hosts.`, {
      code: "ADDRESS_NOT_REACHABLE",
      nextStep:
        "Specify this host's IP address or resolvable hostname, such as 10.0.0.5. To change the port, add: --set healthServerPort=PORT",
    });
  return chooseAddress(hostNetwork(), { name, addresses: found.map(({ address }) => address) });
}
