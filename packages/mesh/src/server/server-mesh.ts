import { MeshError } from "@ringrift/mesh-link";
import type { Revocations, UsageMessage } from "@ringrift/protocol/internal";
import type { Mesh, MeshStatus } from "../mesh.ts";

/** Which servers could lead instead of this one, by node ID. */
export interface Succession {
  /** The other listed servers that are connected. */
  readonly peers: readonly string[];
  /** Those of them that `yieldTo` accepts. */
  readonly eligible: readonly string[];
  /** Null unless the servers vote. */
  readonly votesNeeded: number | null;
  /** Whether this server takes part in elections. */
  readonly isParticipating: boolean;
}

/** The internal operations that only a server's mesh has. */
export interface ServerMesh extends Mesh {
  succession(): Succession;
  /** A leader hands over to this server. With etcd, the followers must call it first, so that they do not compete. */
  yieldTo(nodeId: string): void;
  /** The status without the members, links and warnings of agents, which are expensive to list in a large cluster. */
  statusOfServers(): MeshStatus;
  /** Without `to`, sends it to all other servers. */
  sendUsage(message: UsageMessage, to?: string): void;
  /** Disconnects, rejects and forgets revoked agents. Call it before `start`. `read` must return the same map until it changes. */
  enforceRevocations(read: () => Revocations): void;
  /** The node ID in a valid `nodeToken`. Null for any other text, and once the key is removed or the node is revoked. */
  verifyNodeToken(token: string): string | null;
}

/** @throws MeshError `NOT_A_SERVER` */
export function asServerMesh(mesh: Mesh): ServerMesh {
  if ("verifyNodeToken" in mesh) return mesh as ServerMesh;
  throw new MeshError("This operation is available only on servers.", { code: "NOT_A_SERVER" });
}
