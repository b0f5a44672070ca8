import { startList } from "@ringrift/consensus/internal";
import { expect, it } from "vitest";
import { withOwnAddresses } from "./own-addresses.ts";
import { parseServers } from "./servers.ts";

it.each([
  ["uses TLS on the same port with a CA", "ws://a:1,ws://b", "wss://c:2", true, "wss://a:1/,wss://b:80/"],
  ["follows a switch to TLS without a CA", "ws://a:1,ws://b:2", "wss://a:1", false, "wss://a:1/,wss://b:2/"],
  ["follows a switch back", "ws://a:1,wss://b:1", "ws://a:1", false, "ws://a:1/,ws://b:1/"],
  ["keeps plain servers behind a TLS proxy", "ws://a:1", "wss://proxy:1", false, "ws://a:1/"],
  ["keeps listed TLS proxies", "wss://b,wss://c:8443", "ws://a", false, "wss://b/,wss://c:8443/"],
])("%s", (_, stored, configured, requiresTls, expected) => {
  const addresses = withOwnAddresses(startList(parseServers(stored)), parseServers(configured), requiresTls);
  expect(addresses.map(({ url }) => url).join()).toBe(expected);
});
