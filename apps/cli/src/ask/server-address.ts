import { lookup } from "node:dns/promises";
import { isIPv6 } from "node:net";
import { networkInterfaces } from "node:os";
import { isLoopbackAddress } from "@ringrift/protocol";

/**
 * The address of a server's mesh, from `10.0.0.2`, `name:9000`, that of its page or that of its
 * mesh. Null for a text that is none of these.
 *
 * @param isSecure Whether the cluster uses `wss://`.
 */
export function meshAddress(text: string, isSecure: boolean): string | null {
  const given = text.trim().replace(/^[\w.-]+=/, "");
  const [, host = "", path = ""] = /^([^/]*)(.*)$/s.exec(isIPv6(given) ? `[${given}]` : given) ?? [];
  const full = given.includes("://")
    ? given.replace(/^http/i, "ws")
    : `${isSecure ? "wss" : "ws"}://${/:\d+$/.test(host) ? host : `${host}:8790`}${path}`;
  if (!/^wss?:/i.test(full) || !URL.canParse(full)) return null;
  const url = new URL(full);
  if (url.pathname === "/") url.pathname = "/mesh";
  return url.href;
}

/** Whether this address leads to the host on which the command runs. */
export async function isOfThisHost(address: string): Promise<boolean> {
  const name = new URL(address).hostname.replace(/^\[|\]$/g, "");
  const found = await lookup(name, { all: true }).catch(() => []);
  const own = Object.values(networkInterfaces()).flatMap((list = []) => list.map((each) => each.address));
  return found.some((each) => isLoopbackAddress(each.address) || own.includes(each.address));
}
