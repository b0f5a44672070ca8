import { lookup } from "node:dns/promises";
import { networkInterfaces } from "node:os";
import { isLoopbackAddress } from "@ringrift/protocol/internal";

/** Whether this address leads to the host on which the command runs. */
export async function isOfThisHost(address: string): Promise<boolean> {
  const name = new URL(address).hostname.replace(/^\[|\]$/g, "");
  const found = await lookup(name, { all: true }).catch(() => []);
  const own = Object.values(networkInterfaces()).flatMap((list = []) => list.map((each) => each.address));
  return found.some((each) => isLoopbackAddress(each.address) || own.includes(each.address));
}
