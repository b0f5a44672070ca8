// core: pure
import type { ServerList } from "@ringrift/protocol";
import type { ListChange } from "./list-change.ts";
import { maxServers, names } from "./server-list.ts";

type Entry = ServerList["servers"][number];

/** Where the list is to go. */
export interface ListGoal {
  readonly add: readonly Entry[];
  readonly remove: readonly string[];
}

/**
 * The next step towards the goal: one server more or less, or a new address. Null where the goal is reached, or no server that is
 * to come is ready. A server that no longer answers goes before the new one comes, so that fewer are needed for a majority. One
 * that answers goes after.
 *
 * @param isReady whether a server holds the list and the decisions
 */
export function nextList(
  list: ServerList,
  { add, remove }: ListGoal,
  isReady: (voter: string) => boolean,
): ListChange | null {
  const { servers, moved = [] } = list;
  const coming = add.filter(({ voter }) => !names(list, voter));
  const going = remove.filter((id) => names(list, id) && !add.some(({ voter }) => voter === id));
  const next = coming.find(({ voter }) => isReady(voter));
  if (coming.length > 0 && next === undefined) return null;
  const dead = going.find((id) => !isReady(id));
  const gone = dead ?? (next === undefined || servers.length === maxServers ? going[0] : undefined);
  if (gone !== undefined && (servers.length > 1 || next === undefined))
    return {
      servers: servers.filter(({ voter }) => voter !== gone),
      moved: moved.filter((id) => id !== gone),
    };
  if (next !== undefined) return servers.length < maxServers ? { servers: [...servers, next] } : null;
  const changed = add.find(({ voter, url }) => servers.some((old) => old.voter === voter && old.url !== url));
  if (changed === undefined) return null;
  return {
    servers: servers.map((old) => (old.voter === changed.voter ? changed : old)),
    moved: [...new Set([...moved, changed.voter])],
  };
}
