// core: pure
import type { ServerList } from "@ringrift/protocol";
import type { ServerAddress } from "./servers.ts";

/** An address in the settings of a node wins, since nodes may reach a server by different ways. */
export function withOwnAddresses(
  { servers, moved = [] }: ServerList,
  own: readonly ServerAddress[],
): ServerAddress[] {
  return servers.map((entry) =>
    moved.includes(entry.voter) ? entry : (own.find(({ voter }) => voter === entry.voter) ?? entry),
  );
}
