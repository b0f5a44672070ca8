import type { ServerList } from "@ringrift/protocol";

export function serversOf(voters: readonly string[]): ServerList["servers"] {
  return voters.map((voter) => ({ voter, url: `ws://${voter}` }));
}

/** A list of the cluster that `a` began in term 1. Each letter is a voter. */
export function listOf(voters: string, term: number, version: number): ServerList {
  return { origin: "a 1", born: 1, term, version, servers: serversOf([...voters]) };
}
