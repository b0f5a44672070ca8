import { join } from "node:path";
import { pathExists } from "@ringrift/files";
import type { ServerAddress } from "@ringrift/mesh";
import { findSelf, registeredAddress, type SelfFacts } from "@ringrift/mesh/internal";

export interface VoterIdentity {
  readonly self: string;
  /** Present if the data directory was unreadable. Throws until it confirms `self`. */
  readonly confirmSelf?: () => void;
}

/**
 * This server's voter ID: that of its configured entry, or else its node ID. A server that has already voted under its
 * node ID, or registered in etcd, keeps that ID when an entry is added.
 *
 * @throws MeshError `SELF_NOT_IN_SERVERS` if several entries match this server
 */
export function voterId(servers: readonly ServerAddress[], facts: SelfFacts, dataDir: string): VoterIdentity {
  try {
    return { self: storedVoter(servers, facts, dataDir) };
  } catch {
    // The server still monitors, but a vote under a guessed ID could be its second one.
    const self = servers.some((server) => isOwnEntry(server, facts))
      ? findSelf(servers, facts)
      : facts.nodeId;
    const confirmSelf = (): void => {
      const stored = storedVoter(servers, facts, dataDir);
      if (stored !== self)
        throw new Error(`its voter ID ${stored} was unreadable at startup; restart the server`);
    };
    return { self, confirmSelf };
  }
}

function storedVoter(servers: readonly ServerAddress[], facts: SelfFacts, dataDir: string): string {
  const registered = registeredAddress(dataDir);
  if (registered !== undefined && isOwnEntry(registered, facts)) return registered.voter;
  if (!servers.some((server) => isOwnEntry(server, facts))) return facts.nodeId;
  const listed = findSelf(servers, facts);
  const hasVoted = (voter: string): boolean =>
    pathExists(join(dataDir, `vote-${encodeURIComponent(voter)}.json`));
  return hasVoted(facts.nodeId) && !hasVoted(listed) ? facts.nodeId : listed;
}

export function isOwnEntry(server: ServerAddress, facts: SelfFacts): boolean {
  try {
    return findSelf([server], facts) === server.voter;
  } catch {
    return false;
  }
}
