// core: pure

import type { ClusterStore } from "@ringrift/cluster-state/internal";
import type { MeshStatus } from "@ringrift/mesh";
import type { SetupNote } from "@ringrift/protocol/internal";

/** A rejected agent retries at least every 30 s. */
const recentSeconds = 60;
const maxNamed = 3;

const causes: Readonly<Record<string, string>> = {
  key: "missing, unknown or expired key",
  refused_by_peer: "key or CA mismatch",
  certificate: "invalid certificate",
  revoked: "revoked credentials",
  cluster: "wrong cluster ID",
  version: "incompatible version: upgrade agents before 0.4.0 to 0.4.0 first",
};

/** The unknown nodes that a server rejected recently. Anyone can claim a name, so this is never a fault. */
export function refusedNote(
  { refusedPeers, servers }: Pick<MeshStatus, "refusedPeers" | "servers">,
  { orchestrator, operators }: Pick<ClusterStore, "orchestrator" | "operators">,
): SetupNote | undefined {
  if (servers === undefined) return undefined;
  const isKnown = (id: string): boolean =>
    orchestrator.getNodeHealth(id) !== null || operators.decisions.revocations?.get(id)?.isBlocked === true;
  const claims = new Map<string, string>();
  for (const { nodeId, address, reason, ageSeconds } of refusedPeers) {
    const cause = causes[reason];
    const isOutbound = address.includes("://");
    if (nodeId === null || cause === undefined || isOutbound || ageSeconds > recentSeconds) continue;
    if (claims.has(nodeId) || isKnown(nodeId) || servers.some(({ name }) => name === nodeId)) continue;
    claims.set(nodeId, `${nodeId} from ${address} (${cause})`);
  }
  if (claims.size === 0) return undefined;
  const named = [...claims.values()].sort().slice(0, maxNamed).join(", ");
  return {
    title: claims.size === 1 ? "A new node was rejected" : "New nodes were rejected",
    text: `${named}${claims.size > maxNamed ? " and others" : ""}. Names are unverified. If you expect a node to join, run \`ringrift doctor\` on it.`,
  };
}
