import type { MemberView, MeshStatus } from "@ringrift/mesh";

/** The status of a mesh in which nothing is amiss; `fields` say what matters. */
export function quietMesh(
  fields: Pick<MeshStatus, "leaderId" | "isLeader" | "members"> & Partial<MeshStatus>,
): MeshStatus {
  return {
    term: 1,
    epoch: "0.1",
    quorum: { configured: true, held: true, have: 1, need: 1, voters: [] },
    elector: null,
    statusAgeSeconds: 0,
    leaseAgeMs: 0,
    agreed: null,
    gate: null,
    massFailure: null,
    links: [],
    refused: {},
    refusedPeers: [],
    leadership: { availability: 1, windowSeconds: 3600, changes: 1 },
    warnings: [],
    proof: { kid: null, keyExpiresAt: null, keyringExpiresAt: null, certificateExpiresAt: null },
    dropped: {},
    ...fields,
  };
}

export function quietMember(id: string, role: MemberView["role"], isAlive = true): MemberView {
  return {
    id,
    role,
    link: isAlive ? "alive" : "down",
    lastSeenSeconds: isAlive ? 0 : 5,
    reason: "",
    unreachableFrom: [],
    version: "test",
  };
}
