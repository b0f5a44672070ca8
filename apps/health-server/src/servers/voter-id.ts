import { existsSync } from "node:fs";
import { join } from "node:path";
import { findSelf, type SelfFacts, type ServerAddress } from "@ringrift/mesh";
import { registeredAddress } from "@ringrift/mesh/internal";

/**
 * The id under which this server votes: that of its entry in the settings, else its node id. A
 * server that has voted under its node id keeps it, also when the settings get an entry for it.
 * So does a server that has registered in etcd.
 *
 * @throws MeshError `SELF_NOT_IN_SERVERS` where several entries may be this server
 */
export function voterId(servers: readonly ServerAddress[], facts: SelfFacts, dataDir: string): string {
  const registered = registeredAddress(dataDir);
  if (registered !== undefined && isOwnEntry(registered, facts)) return registered.voter;
  if (!servers.some((server) => isOwnEntry(server, facts))) return facts.nodeId;
  const listed = findSelf(servers, facts);
  const hasVoted = (voter: string): boolean =>
    existsSync(join(dataDir, `vote-${encodeURIComponent(voter)}.json`));
  return hasVoted(facts.nodeId) && !hasVoted(listed) ? facts.nodeId : listed;
}

export function isOwnEntry(server: ServerAddress, facts: SelfFacts): boolean {
  try {
    return findSelf([server], facts) === server.voter;
  } catch {
    return false;
  }
}
