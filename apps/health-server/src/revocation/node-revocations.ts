import type { ClusterState } from "@ringrift/cluster-state/internal";
import type { Credentials } from "@ringrift/mesh";
import { caFingerprints, fingerprint, keyType, type ServerMesh } from "@ringrift/mesh/internal";
import { RingRiftError } from "@ringrift/protocol";
import type { Revocation, Revocations } from "@ringrift/protocol/internal";
import { propose } from "../decisions/proposals.ts";

export interface RevocationParts {
  readonly mesh: Pick<ServerMesh, "propose" | "status">;
  readonly cluster: Pick<ClusterState, "orchestrator" | "onMeshEvent" | "operatorDecisions" | "wallSeconds">;
  readonly credentials: () => Credentials;
}

/** Reads and changes the revocations in the replicated state. The mesh enforces them. */
export class NodeRevocations {
  readonly #parts: RevocationParts;

  constructor(parts: RevocationParts) {
    this.#parts = parts;
  }

  all(): Revocations {
    return this.#parts.cluster.operatorDecisions().revocations ?? new Map();
  }

  /** @param force Accept a name that is not in the node list. */
  async revoke(node: string, force: boolean): Promise<void> {
    const { mesh, cluster } = this.#parts;
    if (!/^[\w.:@[\]-]{1,128}$/.test(node))
      throw new RingRiftError("Invalid node ID: expected 1 to 128 letters, digits or . : @ [ ] _ -", {
        code: "PROPOSAL_INVALID",
      });
    const role = cluster.orchestrator.getNodeHealth(node)?.role;
    if (
      role === "server" ||
      mesh.status().servers?.some(({ name, voter }) => name === node || voter === node)
    )
      throw new RingRiftError(`${node} is a server, and only agents can be revoked.`, {
        code: "NODE_IS_SERVER",
        nextStep:
          "Remove it with `ringrift servers remove`, then rotate the cluster key or the CA. See `ringrift manual node-keys`.",
      });
    if (role === undefined && !force && !this.all().has(node))
      throw new RingRiftError(`Node ${node} was not found.`, {
        code: "NODE_UNKNOWN",
        nextStep: "Check the name with `ringrift nodes`. To revoke a forgotten node, add --force.",
      });
    await propose(this.#parts, {
      type: "revoke",
      node,
      at: Math.floor(cluster.wallSeconds()),
      sources: this.#sources(),
      credential: this.#credentialOf(node),
      mayPrune: true,
    });
  }

  /** Unblocks the name. The revoked node key or certificate stays invalid. */
  async readmit(node: string): Promise<void> {
    const at = this.all().get(node)?.at ?? 0;
    await propose(this.#parts, { type: "readmit", node, at, sources: this.#sources() });
  }

  /** Makes the revoked credentials valid again. */
  async undo(node: string): Promise<void> {
    await propose(this.#parts, { type: "unrevoke", node });
  }

  #sources(): string[] {
    const { keyring, tls } = this.#parts.credentials();
    return [
      ...(keyring?.keys ?? []).map(({ secret }) => fingerprint(secret)),
      ...caFingerprints(tls?.ca ?? ""),
    ];
  }

  #credentialOf(node: string): Revocation["credential"] {
    const { keyring, tls } = this.#parts.credentials();
    if (tls !== null) return "certificate";
    if (keyring === null) return "none";
    const kid = this.#parts.mesh.status().members.find(({ id }) => id === node)?.kid;
    return kid === undefined ? "unknown" : keyType(kid);
  }
}
